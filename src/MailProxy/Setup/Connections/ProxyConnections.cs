using MailProxy.Operations.Admin.SingleProxy;
using MailProxy.Routing.Consul.Feeds;
using MailProxy.Routing.Consul.Setup;

namespace MailProxy.Setup.Connections;

/// <summary><c>mailproxy check --connect</c> for a proxy's configuration.</summary>
internal sealed class ProxyConnections(ProxyConfig config, string file, TrialReport report)
{
    private static readonly TimeSpan Look = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan RedisPatience = TimeSpan.FromSeconds(10);

    /// <param name="users">Those as whom the proxy logs in at their stores. If empty, the directory's list gives them.</param>
    public async Task TryAsync(IReadOnlyList<string> users)
    {
        // The routes are read with the node's own token, as the running node does.
        await using var cluster = new ClusterView(
            new(file, IsNamed: true), () => ClusterConfiguration.Of(config, file) with { Consul = config.Consul }, null, TextWriter.Null);
        using var stores = new StoreTrials(config, file, report);
        var hasRoutes = config.Routing.Mode == RoutingMode.Static || await TryConsulAsync(cluster);
        var hasDirectory = await TryDirectoryAsync(cluster);
        if (hasDirectory)
        {
            await WrongPasswordTrial.TryAsync(config, await cluster.DirectoryAsync(report.Stop), users, report);
        }

        if (hasRoutes)
        {
            await TryStoresAsync(cluster, stores, hasDirectory ? users : null);
            await TryRelaysAsync(stores.Peers);
            await TryProxiesAsync(cluster);
        }
        else
        {
            report.Skip("stores, relays and other proxies", "Consul must work first.");
        }

        foreach (var milter in config.Milter.Servers)
        {
            var problem = await stores.Peers.TryMilterAsync(milter);
            report.Add($"milter {milter.Name} at {milter.Address}", problem, "Start it, or correct its Address in Milter:Servers.");
        }

        await TryOthersAsync();
    }

    private async Task<bool> TryConsulAsync(ClusterView cluster)
    {
        var consul = config.Consul;
        if (!await ConsulTrial.ReachesAsync(consul, report))
        {
            return false;
        }

        var rules = ConsulPolicy.OfProxy(consul).Rules.Where(rule => config.Acme.IsOn || rule != ConsulPolicy.ForAcme(consul));
        var mayRead = await ConsulTrial.TryRightsAsync(consul, "Consul:TokenFile", [.. rules], report);
        if (config.Admin.ConsulTokenFile is { Length: > 0 } token)
        {
            var needed = ConsulPolicy.OfOperator(consul).Rules;
            await ConsulTrial.TryRightsAsync(consul.WithTokenFile(token), "Admin:ConsulTokenFile", needed, report);
        }

        return mayRead && await report.TryAsync(
            "the routes in Consul", "Correct that key, registration or right (docs/routing.md).",
            async limit =>
            {
                var routing = (RoutingService)cluster.Routing;
                await routing.ReadyAsync(limit).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                return routing.Router.Unreadiness is null ? null : routing.Detail;
            });
    }

    private Task<bool> TryDirectoryAsync(ClusterView cluster) => report.TryAsync(
        $"the directory ({config.Directory.Provider})", "Start its server, or correct the section Directory (docs/directory.md).",
        async limit =>
        {
            var directory = await cluster.DirectoryAsync(limit);
            var found = await directory.LookUpAfreshAsync($"postmaster@{config.Node.HostName}", limit);
            return found.Outcome == LookupOutcome.TemporarilyUnavailable ? found.Detail : directory.Unreadiness ?? directory.Notice;
        });

    private async Task TryStoresAsync(ClusterView cluster, StoreTrials trials, IReadOnlyList<string>? users)
    {
        var router = cluster.Routing.Router;
        if (router.Stores.Count == 0 && !config.Directory.NamesServers)
        {
            report.Add("stores", "Consul lists none", "Start a reference store, or register a mail server with 'mailproxy stores add'.");
            return;
        }

        WarnOfUnfixed(router);
        WarnOfUnfenced(router);
        var sample = new UserSample(router, report);
        if (users is not null)
        {
            await sample.TakeAsync(await cluster.DirectoryAsync(report.Stop), users);
        }

        foreach (var store in router.Stores.OrderBy(store => store.Id, StringComparer.Ordinal))
        {
            if (store.IsSetOffline)
            {
                report.Skip($"store {store.Id}", "an operator has set it offline.");
            }
            else if (await trials.TryPortsAsync(store))
            {
                await trials.TryLoginAsync(store, sample.At(store.Id));
                await trials.TryMailAsync(sample.At(store.Id));
            }
        }
    }

    // Without any fixed store, the notes of the configuration have said so.
    private void WarnOfUnfixed(IRouter router)
    {
        var fixedIds = config.Stores.FixedStores().Select(store => store.Id).ToList();
        var others = router.Stores.Select(store => store.Id).Except(fixedIds).Order(StringComparer.Ordinal).ToList();
        if (config.Routing.Mode == RoutingMode.Consul && fixedIds.Count > 0 && others.Count > 0)
        {
            report.Warn(
                $"a reference store's Consul token can get the users of {string.Join(", ", others)}",
                "Give each its Addresses and Login in Stores:Access (docs/stores.md).");
        }
    }

    private void WarnOfUnfenced(IRouter router)
    {
        if (config.Routing.Servers is not { Fence.Length: 0, FailoverWithoutFence: false })
        {
            return;
        }

        foreach (var store in router.Stores.Where(store => store.SharesStorage).OrderBy(store => store.Id, StringComparer.Ordinal))
        {
            report.Warn(
                $"there is no fence, so the users of {store.Id} wait for an operator if a server loses its power or its network, or freezes",
                "Set Routing:Servers:Fence (docs/shared-storage.md#fence).");
        }
    }

    private async Task TryRelaysAsync(PeerTrials peers)
    {
        var relays = peers.Smarthosts;
        if (relays is null && config.Relay.PoolService is { Length: > 0 } service)
        {
            await using var pool = new ConsulRelays(service, config.Consul, NullLoggerFactory.Instance, TimeProvider.System);
            pool.Start();
            for (var waited = TimeSpan.Zero; pool.Node is null && waited < config.Consul.RequestTimeout; waited += Look)
            {
                await Task.Delay(Look, report.Stop);
            }

            relays = pool.Node;
            report.Add($"the relays of the service {service}", pool.Notice, "docs/mail-in.md says how to register one.");
        }

        foreach (var relay in relays?.Servers ?? [])
        {
            var kind = relay.Ports.Keys[0];
            HiddenClients? hidden = null;
            var problem = await peers.TryRelayAsync(relays!, kind, relay.For(kind)!, report.Stop, config.Relay.TellClient ? why => hidden = why : null);
            report.Add(
                $"relay {relay.For(kind)}", problem?.Text,
                "Start it, or correct Smarthost, SmarthostTls, Authorities, User and PasswordFile in the section Relay.");
            if (hidden == HiddenClients.NoIPv6)
            {
                report.Warn($"relay {relay.For(kind)} {HiddenClientsWarning.RefusesIPv6}", HiddenClientsWarning.AdviceForIPv6);
            }
        }
    }

    private async Task TryProxiesAsync(ClusterView cluster)
    {
        if (!config.Admin.IsOn || cluster.Proxies.Consul is null)
        {
            return;
        }

        var advice = config.Admin.TrustedOperators.Count == 0
            ? "All proxies need the same Admin:TokenFile, a certificate of the CA in Admin:Authorities, and an open Admin:Port."
            : "All nodes need Admin:TrustedOperators, a certificate for servers and clients of the CA in Admin:Authorities, and an open Admin:Port.";
        foreach (var answer in await cluster.Proxies.AskAsync(null, ProxyRequests.Node.AskAsync, report.Stop))
        {
            report.Add($"the admin API of {answer.Proxy.Node}", answer.Problem, advice);
        }
    }

    private async Task TryOthersAsync()
    {
        await using var redis = RedisCounts.Create(config.Shared, NullLoggerFactory.Instance, TimeProvider.System);
        if (redis is not null)
        {
            // In a program that has just started, the first request can take longer than Shared:Timeout. A node tries again too.
            await redis.StartAsync();
            for (var waited = TimeSpan.Zero; redis.Notice is not null && waited < RedisPatience; waited += Look)
            {
                await Task.Delay(Look, report.Stop);
            }

            report.Add("Redis", redis.Notice, "Start it, or correct the section Shared.");
        }

        foreach (var (setting, text) in new[] { ("Acme:Server", config.Acme.Server), ("Telemetry:Collector", config.Telemetry.Collector) })
        {
            if (Uri.TryCreate(text, UriKind.Absolute, out var url))
            {
                await report.TryPortAsync(setting, url.IdnHost, url.Port);
            }
        }

        await HomesTrial.TryAsync(config, report);
    }
}
