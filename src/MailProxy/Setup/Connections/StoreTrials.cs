using System.Collections.Concurrent;
using MailProxy.Moves.ForeignStores;
using MailProxy.Moves.ForeignStores.Clients;
using MailProxy.Moves.ForeignStores.Targets;
using MailProxy.Moves.Stores;
using MailProxy.Routing.Health;
using MailProxy.Transport.Portable;

namespace MailProxy.Setup.Connections;

/// <summary>Tries a store with the certificates and accounts of a proxy's configuration.</summary>
internal sealed class StoreTrials : IDisposable
{
    private readonly ProxyConfig _config;
    private readonly TrialReport _report;
    private readonly StoreReach _reach;
    private readonly StoreApiClients _clients;

    public StoreTrials(ProxyConfig config, string file, TrialReport report)
    {
        var cluster = ClusterConfiguration.Of(config, file);
        (_config, _report, _reach) = (config, report, cluster.LoadStoreReach());
        _clients = new(_reach);
        var settings = cluster.LoadProxySettings() with { Relay = config.Relay, RelayAccess = CredentialFiles.Load(config.Relay) };
        Peers = new(settings, new PortableTransport(TimeProvider.System), TimeProvider.System);
    }

    public PeerTrials Peers { get; }

    /// <summary>Tries each port of each server. Returns true if all work.</summary>
    public async Task<bool> TryPortsAsync(StoreNode store)
    {
        var before = _report.Failed;
        foreach (var server in store.Servers)
        {
            var services = server.Ports.Keys.Order().ToList();
            var hidden = new ConcurrentDictionary<StoreService, HiddenClients>();
            var problems = await Task.WhenAll(
                services.Select(one => Peers.TryStoreAsync(store, one, server.For(one)!, _report.Stop, why => hidden[one] = why)));
            foreach (var (service, problem) in services.Zip(problems))
            {
                Note(store, service.ToString().ToLowerInvariant(), server.For(service)!, problem);
            }

            // The reference store has no rules about clients' addresses, and an operations node has no clients.
            if (_config.Stores.TellClientAddress && _config.Listeners.Count > 0 && StoreKinds.Of(store) != Moves.Stores.StoreKind.Reference)
            {
                HiddenClientsWarning.Print(_report, store, server, hidden);
            }

            // A node without the password never uses these ports, and a firewall should keep it from them.
            if (_config.Admin.DoveadmPasswordFile.Length > 0)
            {
                await TryUpkeepAsync(store, server);
            }
        }

        return _report.Failed == before;
    }

    /// <param name="user">Null if no user of this store is known.</param>
    public async Task TryLoginAsync(StoreNode store, RoutedUser? user)
    {
        var hasMoveApi = StoreKinds.Of(store) == Moves.Stores.StoreKind.Reference && _reach.ClientCertificate is not null;
        if (hasMoveApi)
        {
            await _report.TryAsync(
                $"store {store.Id}: it trusts this node's certificate",
                "At the store, name the CA of Stores:Tls:ClientCertificate in Tls:ClientAuthorities, and its name in Access:TrustedClients.",
                async limit =>
                {
                    await _clients.AskAsync(store, client => client.TotalsAsync(limit));
                    return null;
                });
        }

        if (hasMoveApi && _config.Admin.ConsulTokenFile.Length > 0)
        {
            await _report.TryAsync(
                $"store {store.Id}: it lets this node move users", "At the store, name Stores:Tls:ClientCertificate in Access:TrustedOperators.",
                async limit =>
                {
                    await _clients.AskAsync(store, client => client.ListUsersAsync("", 1, withSizes: false, limit));
                    return null;
                });
        }

        var what = $"store {store.Id}: a login";
        var method = StoreLoginMethods.ForCommands(store, _config.Stores);
        if (!store.Ports.ContainsKey(StoreService.Imap) && !store.Ports.ContainsKey(StoreService.Imaps))
        {
            _report.Skip(what, "it has no IMAP.");
        }
        else if (method is StoreLoginMethod.Password or StoreLoginMethod.Bearer)
        {
            _report.Skip(what, "it takes only a user's own password or token.");
        }
        else if (user is not null)
        {
            await _report.TryAsync(
                $"{what} as {PrintableText.Of(user.Name)}",
                "Compare the store's 'login' and the account in the section Stores with that server's configuration (docs/stores.md). "
                + "Its log says if allow_real_nets lacks this node's address.",
                async limit =>
                {
                    var logins = ClusterConfiguration.LoginsOf(_config, CredentialFiles.Load(_config.Stores));
                    await using var wire = await logins.LogInAsync(user.Server, MailProtocol.Imap, user.Name, limit);
                    return null;
                });
        }
        else if (!hasMoveApi || method != StoreLoginMethod.External)
        {
            _report.Skip(what, "no user was found whom it serves now. Name one by --login.");
        }
    }

    /// <summary>Tries a recipient, and the path of a move.</summary>
    /// <param name="user">Null if no user of this store is known, which the trial of the login has said.</param>
    public async Task TryMailAsync(RoutedUser? user)
    {
        if (user is null)
        {
            return;
        }

        var (store, server) = (user.Server, user.Server.Candidates[0]);
        var service = store.HasQueue ? StoreService.Smtp : StoreService.Lmtp;
        var takesMail = _config.Listeners.Exists(listener => listener.Protocol is MailProtocol.Mx or MailProtocol.Lmtp or MailProtocol.Submission);

        // Other names need SMTPUTF8, which few stores offer.
        if (takesMail && server.For(service) is { } endpoint && Ascii.IsValid(user.Entry.Mailbox))
        {
            var problem = await Peers.TryRecipientAsync(store, service, endpoint, user.Entry, _report.Stop);
            _report.Add(
                $"store {store.Id}: mail for {PrintableText.Of(user.Entry.Name)}", problem?.Text,
                "Look into that server's log. If Dovecot's 20-lmtp.conf cuts the domain off by auth_username_format, delete that line.");
        }

        if (_config.Admin.DoveadmPasswordFile.Length > 0 && server.Upkeep is { Doveadm: { } port, Dsync: not null })
        {
            await TryDsyncAsync(store, server, DoveadmOf(store, server, port), user);
        }
    }

    public void Dispose() => _clients.Dispose();

    private async Task TryUpkeepAsync(StoreNode store, StoreCandidate server)
    {
        if (server.Upkeep.Dsync is { } dsync)
        {
            // The probe for HTTPS ends after the handshake, so it fits each port with implicit TLS.
            var endpoint = new EndpointHealth(server.Address, dsync);
            var problem = await Peers.TryStoreAsync(store with { Tls = StoreTlsMode.Implicit }, StoreService.Http, endpoint, _report.Stop);
            Note(store, "dsync", endpoint, problem);
        }

        if (server.Upkeep.Doveadm is { } port)
        {
            var address = new UriBuilder(Uri.UriSchemeHttps, server.Address, port).Uri;
            var doveadm = DoveadmOf(store, server, port);
            await _report.TryAsync(
                $"store {store.Id}: doveadm at {address.Authority}", "Give that Dovecot the lines 'For moves' of docs/dovecot.md.",
                async limit =>
                {
                    await doveadm.VersionAsync(limit);
                    return null;
                });
        }
    }

    // The Dovecot calls its own port, because dsync makes a mailbox at a server where the user does not live.
    private async Task TryDsyncAsync(StoreNode store, StoreCandidate server, Doveadm doveadm, RoutedUser user)
    {
        var what = $"store {store.Id}: the path of a move";
        if (ForeignStoreAccess.HasWildcard(user.Name))
        {
            _report.Skip(what, "doveadm takes * and ? for wildcards. Name another user by --login.");
            return;
        }

        await _report.TryAsync(what, "Give that Dovecot the lines 'For moves' of docs/dovecot.md.", async limit =>
        {
            var from = await CopySource.FindAsync(server, null, doveadm, doveadm, limit);
            var problem = await CopyPath.FindProblemAsync(doveadm, user.Name, from, TimeProvider.System, limit);
            return problem is null ? null : $"it does not reach itself ({problem}) by {from.Advice}";
        });
    }

    private Doveadm DoveadmOf(StoreNode store, StoreCandidate server, int port)
    {
        var address = new UriBuilder(Uri.UriSchemeHttps, server.Address, port).Uri;
        var passwords = SecretFile.CurrentPasswords(_config.Admin.DoveadmPasswordFile);
        return new(_clients.ForDoveadm(store.Id, address), store.Id, passwords, new(), TimeProvider.System);
    }

    private void Note(StoreNode store, string service, EndpointHealth endpoint, ProbeProblem? problem) =>
        _report.Add($"store {store.Id}: {service} at {endpoint}", problem?.Text, TrialReport.AdviceFor(problem, endpoint));
}
