using System.Text.Json;
using MailProxy.Routing.Consul.Client.Model;
using MailProxy.Routing.Consul.Membership;
using MailProxy.Routing.Consul.Snapshot;
using MailProxy.Routing.Failover.Coordination;
using MailProxy.Routing.Failover.Places;
using MailProxy.Routing.Tests.Membership;
using MailProxy.Testing;

namespace MailProxy.Routing.Tests.Failover.Coordination;

/// <summary>An embedded Consul agent with a store that has two servers, and proxies that keep each user on one of the servers.</summary>
internal sealed class ServerCluster : IAsyncDisposable
{
    public const string Store = "shared";
    public const string Table = "mailproxy/places/" + Store;

    private readonly List<RoutingService> _proxies = [];

    private ServerCluster(RunningCluster cluster) => Cluster = cluster;

    public RunningCluster Cluster { get; }

    public ScriptedServerProbe Probe { get; } = new();

    /// <summary>The proxies' fence program.</summary>
    public string Fence { get; init; } = "";

    public ClusterAdmin Admin => field ??= new(Cluster.Options, TimeProvider.System);

    /// <param name="servers">The numbers of the servers. The default is 1 and 2.</param>
    public static async Task<ServerCluster> StartAsync(params int[] servers)
    {
        var cluster = new ServerCluster(await RunningCluster.StartAsync());
        await cluster.RegisterAsync(servers is [] ? [1, 2] : servers);
        return cluster;
    }

    /// <summary>Starts proxy-1, and the server mail-1 with the standby mail-2, which has caught up.</summary>
    public static async Task<(ServerCluster Cluster, RoutingService Proxy)> StartWithStandbyAsync(string fence = "")
    {
        var cluster = new ServerCluster(await RunningCluster.StartAsync()) { Fence = fence };
        foreach (var (number, role) in new[] { (1, "serving"), (2, "standby") })
        {
            var service = new { ID = Store, Service = "mail-store", Meta = new { imap = "143", spread = "standby", role } };
            var body = new { Node = $"mail-{number}", Address = $"10.0.0.{number}", Service = service };
            await cluster.TellCatalogAsync("register", JsonSerializer.Serialize(body));
        }

        var proxy = await cluster.ProxyAsync("proxy-1");
        await cluster.TableAsync(table => table.Servers.Count == 2);
        await cluster.Admin.Servers.SetCaughtUpAsync(Store, "mail-2", CancellationToken.None);
        return (cluster, proxy);
    }

    public async Task RegisterAsync(params int[] servers)
    {
        foreach (var number in servers)
        {
            await TellCatalogAsync("register", Registration("mail-store", number));
        }
    }

    /// <summary>Registers a server again, with a critical check of its service.</summary>
    public Task FailCheckAsync(int server) => TellCatalogAsync(
        "register",
        $$$"""{"Node":"mail-{{{server}}}","Address":"10.0.0.{{{server}}}","Service":{"ID":"shared","Service":"mail-store","Meta":{"imap":"143"}},"""
        + """ "Check":{"CheckID":"greets","Name":"greets","Status":"critical","ServiceID":"shared"}}""");

    public Task DeregisterAsync(int server) => TellCatalogAsync("deregister", $$"""{"Node":"mail-{{server}}"}""");

    /// <summary>Waits for a condition for which the router raises no event.</summary>

    /// <summary>Waits until the table in Consul meets a condition, and returns the table.</summary>
    public async Task<PlaceTable> TableAsync(Func<PlaceTable, bool> isWanted)
    {
        PlaceTable? table = null;
        await Eventually.TrueAsync(async () => await ReadAsync(Table) is { } pair && PlaceTableFormat.TryRead(pair.Value, out table, out _) && isWanted(table));
        return table!;
    }

    /// <summary>The request body that registers the store on a server.</summary>
    public static string Registration(string service, int number) => JsonSerializer.Serialize(new
    {
        Node = $"mail-{number}",
        Address = $"10.0.0.{number}",
        Service = new { ID = Store, Service = service, Meta = new { imap = "143" } },
        Check = new { Name = "alive", Status = HealthStatus.Passing },
    });

    public async Task<RoutingService> ProxyAsync(
        string name, ScriptedServerProbe? probe = null, Func<string, IEnumerable<UncountedUse>>? uncounted = null, bool servesUsers = true,
        string savedRoutes = "")
    {
        var proxy = new RoutingService(Cluster.Options, Cluster.Log, TimeProvider.System);
        proxy.TakePart(new MoveParticipation(name, "1") { ServesUsers = () => servesUsers }, new ScriptedPresence());
        var servers = new ServerOptions { PlacesPerSecond = 4096, Fence = Fence, FailoverDelay = TimeSpan.Zero };
        var health = (probe ?? Probe).Monitor(TimeProvider.System);
        proxy.KeepOnOneServer(name, servers, new RoutingSnapshotOptions { File = savedRoutes }, health, uncounted ?? (_ => []));
        proxy.KeepLastGood(new RoutingSnapshotOptions { File = savedRoutes });
        _proxies.Add(proxy);
        proxy.Start();
        await proxy.ReadyAsync(CancellationToken.None).WaitAsync(TimeSpan.FromSeconds(20));
        return proxy;
    }

    /// <summary>Waits until the user has a server, and returns it.</summary>
    public static async Task<string> ServerOfAsync(RoutingService proxy, string user) =>
        (await proxy.Router.WaitForAsync(user, decision => decision.Store?.Server is not null, Store)).Store!.Server!;

    public async Task<KvPair> ReadAsync(string key) => (await Cluster.Consul.Kv.GetAsync(key, default, CancellationToken.None)).Value!;

    public async ValueTask DisposeAsync()
    {
        foreach (var proxy in _proxies)
        {
            await proxy.DisposeAsync();
        }

        Admin.Dispose();
        await Cluster.DisposeAsync();
    }

    private async Task TellCatalogAsync(string what, string body)
    {
        using var http = new HttpClient();
        using var content = new StringContent(body);
        using var answer = await http.PutAsync(new Uri($"{Cluster.Options.Address}/v1/catalog/{what}"), content);
        answer.EnsureSuccessStatusCode();
    }
}
