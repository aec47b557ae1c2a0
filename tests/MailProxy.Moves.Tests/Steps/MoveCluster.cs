using MailProxy.Moves.Ledger;
using MailProxy.Routing;
using MailProxy.Routing.Tests;
using MailProxy.Routing.Tests.Membership;
using MailProxy.Testing;

namespace MailProxy.Moves.Tests.Steps;

/// <summary>An embedded Consul agent, the records of moves in it, and proxies that confirm the moves.</summary>
internal sealed class MoveCluster : IAsyncDisposable
{
    public const string Alice = "alice@example.org";

    private readonly List<RoutingService> _nodes = [];
    private readonly RunningCluster _cluster;

    private MoveCluster(RunningCluster cluster)
    {
        _cluster = cluster;
        Ledger = new MoveLedger(
            new RetryingConsul(new Routing.Consul.Client.ConsulClient(cluster.Options, null, TimeProvider.System), "mailproxy", TimeProvider.System),
            TimeSpan.Zero);
    }

    public MoveLedger Ledger { get; }

    public RunningCluster Cluster => _cluster;

    public static async Task<MoveCluster> StartAsync() => new(await RunningCluster.StartAsync());

    public static MoveRecord NewMove(string from = "store-1", string to = "store-2", string by = "op@one") =>
        new(Guid.NewGuid().ToString("N"), Alice, from, to, MoveStep.Copying, new DateTimeOffset(2026, 11, 27, 12, 0, 0, TimeSpan.Zero), by);

    /// <summary>Starts a proxy that confirms moves, and waits until its routes are loaded.</summary>
    public async Task<(RoutingService Node, ScriptedPresence Presence)> NodeAsync(string id)
    {
        var presence = new ScriptedPresence();
        var node = new RoutingService(_cluster.Options, _cluster.Log, TimeProvider.System);
        node.TakePart(new MoveParticipation(id, "1.2.3"), presence);
        node.Start();
        _nodes.Add(node);
        await node.ReadyAsync(CancellationToken.None).WaitAsync(TimeSpan.FromSeconds(20));
        return (node, presence);
    }

    /// <summary>Waits until the move lacks confirmations from exactly these proxies.</summary>
    public static async Task WaitForUnconfirmedAsync(IMoveHandle handle, params string[] wanted)
    {
        using var patience = new CancellationTokenSource(TimeSpan.FromSeconds(20));
        await Eventually.TrueAsync(async () => (await handle.UnconfirmedAsync(patience.Token)).SequenceEqual(wanted));
    }

    public async Task<string?> ValueAsync(string key) =>
        (await _cluster.Consul.Kv.GetAsync(key, default, CancellationToken.None)).Value is { } pair ? Encoding.UTF8.GetString(pair.Value ?? []) : null;

    public async Task<string?> SessionOfAsync(string key) => (await _cluster.Consul.Kv.GetAsync(key, default, CancellationToken.None)).Value?.Session;

    /// <summary>Ends the Consul session of the command that runs a move, as if the command had been killed.</summary>
    public async Task KillDriverAsync(string move) =>
        await _cluster.Consul.Session.DestroyAsync((await SessionOfAsync($"mailproxy/moves/{move}"))!, CancellationToken.None);

    public async ValueTask DisposeAsync()
    {
        foreach (var node in _nodes)
        {
            await node.DisposeAsync();
        }

        Ledger.Dispose();
        await _cluster.DisposeAsync();
    }
}
