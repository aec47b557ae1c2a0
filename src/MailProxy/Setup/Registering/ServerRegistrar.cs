using MailProxy.Routing.Consul.Client;
using MailProxy.Routing.Consul.Client.Model;
using MailProxy.Routing.Consul.Setup;
using MailProxy.Setup.Connections;

namespace MailProxy.Setup.Registering;

/// <summary><c>mailproxy stores add</c> and <c>stores remove</c>. A refusal is an <see cref="OperationException"/>.</summary>
internal sealed class ServerRegistrar : IDisposable
{
    private static readonly TimeSpan Look = TimeSpan.FromMilliseconds(200);

    private readonly ClusterView _cluster;
    private readonly TextWriter _output;
    private readonly IConsulClient _consul;
    private readonly IConsulClient? _agent;
    private readonly StoreCatalog _catalog;
    private readonly RemainingUses _uses;

    /// <param name="agent">The address of the Consul agent on the mail server; null if it has none.</param>
    public ServerRegistrar(ClusterView cluster, string? agent, TextWriter output)
    {
        if (cluster.Settings.Routing.Mode == RoutingMode.Static)
        {
            throw new OperationException($"Routing:Mode is static, so the stores are listed in Routing:Stores of {cluster.File.Path}.");
        }

        var options = cluster.Settings.Consul;
        (_cluster, _output, _uses) = (cluster, output, new(cluster, output));
        _agent = agent is null ? null : ConsulClients.Create(options.WithAddress(agent), cluster.Time);
        _consul = ConsulClients.Create(options, cluster.Time);
        _catalog = new(_consul, options.StoreServiceName);
    }

    /// <summary>True if the operator asks by the admin API, and so need not have this machine's secrets.</summary>
    public bool IsRemote { get; init; }

    public static string Explain(ClusterView cluster, Exception failure) =>
        $"{cluster.Explain(failure.Message, failure)}\nTo see what must come first, run: mailproxy check --connect";

    /// <summary>Returns the registration.</summary>
    public async Task<ServiceHealth> AddAsync(NewServer server, bool mayReplace, ProxyConfig config, CancellationToken stop)
    {
        // Wrong words and a missing Consul are found before the ports take their time.
        server.ToStore();
        var registered = await _catalog.ListAsync(stop);
        await server.RequireAddressAsync(stop);
        server = await PortSearch.CompleteAsync(WithLogin(server, config.Stores), config.Limits.StoreConnect, stop);
        var earlier = RegistrationRules.EarlierOf(server, registered);
        if (RegistrationRules.Refusal(server, registered, earlier, mayReplace) is { } refusal)
        {
            throw new OperationException(refusal);
        }

        var store = server.ToStore();
        if (FixedOf(server, config.Stores)?.ProblemOf(store.Address, store.Tls, store.Login) is { } problem)
        {
            throw new OperationException($"Nothing was registered, because {problem}. Change that on all nodes first (docs/stores.md).");
        }

        if (IsRemote && !IsVouchedFor(store, config.Stores))
        {
            throw new OperationException(
                "Nothing was registered, because the server would get the proxies' passwords. By the admin API, it needs TLS with a CA of your own "
                + "in Stores:Tls:Authorities, or its address in Stores:Access. Otherwise run the command on the node, without --api.");
        }

        using var trials = new StoreTrials(config, _cluster.File.Path, new(_output, stop));
        if (store.Ports.Count == 0 || !await trials.TryPortsAsync(store))
        {
            var known = config.Stores.Access.ConvertAll(access => access.Store);
            var hint = known.Count == 0 || known.Contains(store.Id) ? "" : $" Stores:Access knows {string.Join(", ", known)}, but not {store.Id}.";
            throw new OperationException($"Nothing was registered.{hint} Correct that, or name only the ports that work, such as imap=143 lmtp=24.");
        }

        var registration = (server with { Node = earlier?.Node.Node ?? server.Node }).ToRegistration();
        await RequireRightWayAsync(registration, earlier, stop);
        if (_agent is null)
        {
            await _catalog.RegisterAsync(registration, stop);
        }
        else
        {
            await _agent.Agent.RegisterServiceAsync(WithCheck(registration.Service, store), stop);
        }

        _output.WriteLine($"Registered: {NewServer.WordsOf(registration)}");
        await AdviseAsync(store, stop);
        return registration;
    }

    /// <param name="name">The name or address of the server; null if the store has only one.</param>
    /// <param name="users">The file of <c>--users</c>, or null.</param>
    public async Task RemoveAsync(string id, string? name, string? users, bool isForced, CancellationToken stop)
    {
        var all = (await _catalog.ListAsync(stop)).Where(one => one.Service.Id == id).ToList();
        if (all.Count == 0)
        {
            throw new OperationException($"Consul has no store '{PrintableText.Of(id)}'. To list all: mailproxy stores");
        }

        if (all.FindAll(one => name is null || one.Node.Node == name || StoreCatalog.AddressOf(one) == name) is not [var server])
        {
            throw new OperationException($"Name one server of {id} after its id: {string.Join(", ", all.Select(one => one.Node.Node))}.");
        }

        // The comparison may take hours, so it comes last.
        var removesItself = !isForced && _agent is null && await _uses.IsReferenceStoreAsync(id, stop);
        if (!removesItself)
        {
            await RequireRightWayAsync(server, server, stop);
        }

        if (!isForced && await (all.Count == 1 ? _uses.OfStoreAsync(id, users, stop) : _uses.OfServerAsync(id, server.Node.Node, stop)) is { } use)
        {
            throw new OperationException($"{use} To remove it although users may then not reach their mail, add --force.");
        }

        if (removesItself)
        {
            _output.WriteLine($"{id} is not needed any more. Stop it now: a reference store then removes itself from Consul.");
            return;
        }

        await (_agent is null ? _catalog.RemoveAsync(server, stop) : _agent.Agent.DeregisterServiceAsync(id, stop));
        await RequireGoneAsync(server, stop);
        var way = _agent is null ? $"--server {MoveApi.ShellWord.Of(server.Node.Node)}" : $"--agent {_agent.Address}";
        _output.WriteLine($"{StoreCatalog.AddressOf(server)} is not registered for {id} any more. Its mail was not touched. To undo this:");
        _output.WriteLine($"  mailproxy stores add {NewServer.WordsOf(server)} {way}");
    }

    public void Dispose()
    {
        _consul.Dispose();
        _agent?.Dispose();
    }

    private static FixedStore? FixedOf(NewServer server, StoresOptions stores) => stores.FixedStores().FirstOrDefault(store => store.Id == server.Id);

    // Anybody can get a public CA's certificate for a server of their own.
    private static bool IsVouchedFor(StoreNode store, StoresOptions stores)
    {
        var access = stores.Access.Find(one => one.Store == store.Id);
        var hasOwnAuthority = stores.Tls.Authorities.Length > 0 || access is { Authorities.Length: > 0 };
        return access is { Addresses.Count: > 0 } || (hasOwnAuthority && store.Tls != StoreTlsMode.None);
    }

    // A proxy that logs in at reference stores by its certificate has an account only for other servers.
    private static NewServer WithLogin(NewServer server, StoresOptions stores)
    {
        var meta = server.Meta.ToDictionary();
        if (FixedOf(server, stores)?.Login is { } method)
        {
            meta.TryAdd("login", method);
        }
        else if (stores.Login == StoreLoginMethod.External && CredentialFiles.MasterAccount(stores, server.Id) is not null)
        {
            meta.TryAdd("login", "master");
        }

        return server with { Meta = meta };
    }

    // One port is checked, because a critical check takes all services of a server out. It is IMAP's, if there is one.
    private ServiceDefinition WithCheck(AgentService service, StoreNode store) => new()
    {
        Id = service.Id,
        Name = _cluster.Settings.Consul.StoreServiceName,
        Address = service.Address,
        Meta = service.Meta!,
        Weights = service.Weights,
        Check = new()
        {
            Tcp = $"{new UriBuilder { Host = store.Address }.Host}:{store.Ports[store.Ports.Keys.Min()]}",
            Interval = "10s",
            Timeout = "2s",
            Status = HealthStatus.Passing,
        },
    };

    // An agent undoes changes to its node in the catalog, and has only one service with each id.
    private async Task RequireRightWayAsync(ServiceHealth server, ServiceHealth? earlier, CancellationToken stop)
    {
        if (_agent is null)
        {
            if (StoreCatalog.HasAgent(earlier?.Checks ?? []) || await _catalog.HasAgentAsync(server.Node.Node, stop))
            {
                throw new OperationException(
                    $"{server.Node.Node} has a Consul agent, which would undo this. Name its address by --agent. "
                    + "A reference store removes itself when it stops.");
            }

            return;
        }

        var there = await _agent.Agent.ServiceAsync(server.Service.Id, stop);
        if (there is null && earlier is not null && !StoreCatalog.HasAgent(earlier.Checks))
        {
            throw new OperationException($"This server is registered on the node {earlier.Node.Node}, where no agent runs. Leave --agent out.");
        }

        if (there is not null && there.Address != earlier?.Service.Address)
        {
            throw new OperationException(
                $"That agent has another server of {there.Id}, {there.Address}. Each server needs an agent of its own, or none.");
        }
    }

    // An older agent tells the catalog with the token of the registration, and only logs that this token has ended.
    private async Task RequireGoneAsync(ServiceHealth server, CancellationToken stop)
    {
        var began = _cluster.Time.GetTimestamp();
        while ((await _catalog.ListAsync(stop)).Any(one => one.Node.Node == server.Node.Node && one.Service.Id == server.Service.Id))
        {
            if (_cluster.Time.GetElapsedTime(began) > _cluster.Settings.Consul.RequestTimeout)
            {
                throw new OperationException(
                    $"Consul still lists {server.Service.Id} on {server.Node.Node}. If the token with which it was registered has ended, "
                    + "repeat 'stores add', and then this command. Otherwise check --agent, or stop the reference store.");
            }

            await Task.Delay(Look, _cluster.Time, stop);
        }
    }

    private async Task AdviseAsync(StoreNode store, CancellationToken stop)
    {
        _output.WriteLine(_agent is null
            ? "No Consul agent checks this server. The proxies notice by themselves when it fails."
            : "The agent checks it every 10 s.");
        if (!store.Ports.ContainsKey(StoreService.Lmtp) && !store.HasQueue)
        {
            _output.WriteLine("Warning: it has no port lmtp or smtp, so the proxies cannot deliver mail for its users.");
        }

        if (await _uses.IsSetOfflineAsync(store.Id, stop))
        {
            _output.WriteLine($"Warning: it is set offline. To let it serve: mailproxy stores online {store.Id}");
        }

        _output.WriteLine("No route was changed, and no login was tried. When it has users, run: mailproxy check --connect");
    }
}
