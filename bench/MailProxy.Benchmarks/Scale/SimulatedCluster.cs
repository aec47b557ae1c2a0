using MailProxy.Directory;
using MailProxy.Moves;
using MailProxy.Moves.Bulk;
using MailProxy.Moves.Pins;
using MailProxy.Routing;
using MailProxy.Routing.Consul;
using Microsoft.Extensions.Logging.Abstractions;

namespace MailProxy.Benchmarks.Scale;

/// <summary>
/// The real routing of proxies and the real commands, with a simulated directory and simulated stores. The proxies have no sockets and no sessions.
/// </summary>
/// <param name="forCommands">How the commands reach Consul.</param>
internal sealed class SimulatedCluster(ConsulOptions forCommands) : IPinWitnesses, IUserPresence, IAsyncDisposable
{
    public event Action<string>? Left
    {
        add => _ = value;
        remove => _ = value;
    }

    public Dictionary<string, RoutingService> Proxies { get; } = [];

    public SimulatedDirectory Directory { get; } = new();

    public SimulatedStores Stores { get; } = new();

    public TimeSpan Settle { get; set; } = new Directory.Homes.HomeOptions().Settle;

    /// <summary>Awaited when all proxies have answered about these users' pins.</summary>
    public Func<IEnumerable<string>, Task> Answered { get; set; } = _ => Task.CompletedTask;

    public async Task AddProxiesAsync(int count, ConsulOptions consul)
    {
        foreach (var name in Enumerable.Range(Proxies.Count + 1, count).Select(number => $"proxy-{number}"))
        {
            var proxy = Proxies[name] = new RoutingService(consul, NullLoggerFactory.Instance, TimeProvider.System);
            proxy.TakePart(new MoveParticipation(name, "simulated"), this);
            proxy.Start();
            await proxy.ReadyAsync(CancellationToken.None).WaitAsync(TimeSpan.FromMinutes(1));
        }
    }

    public MoveContext OpenMoves() => new(
        forCommands, _ => Task.FromResult<IDirectoryProvider>(Directory), new StoreReach(null, null, null!, Stores), new MoveCaller("operator", TextWriter.Null),
        TimeProvider.System)
    { PinTools = new(this, Directory, Settle) };

    /// <summary>Runs <c>mailproxy stores drain STORE --parallel 64</c>, and returns true if it is done.</summary>
    /// <param name="finish">Does what the first Ctrl-C does.</param>
    public async Task<bool> DrainAsync(string store, IReadOnlyList<string> to, Action<string> say, CancellationToken finish)
    {
        await using var context = OpenMoves();
        using var lines = new LineWriter(say);
        var request = new BulkMoveRequest { Parallel = 64, To = to, Settings = new(null, false, TimeSpan.FromSeconds(60)) };
        return await new StoreDrain(context, store, request, new(new((text, _) => say(text), lines, lines), TimeProvider.System)).RunAsync(finish, default);
    }

    public async Task<IReadOnlyList<PinTestimony>> AskAsync(IReadOnlyDictionary<string, string> pins, bool isDryRun, CancellationToken stop)
    {
        List<PinTestimony> answers = [.. Proxies.Select(proxy => new PinTestimony(proxy.Key, [.. pins.Keys], Needed(proxy.Value.Pins, pins), null))];
        await Answered(pins.Keys);
        return answers;
    }

    public bool IsPresent(string user) => false;

    public async ValueTask DisposeAsync() => await Task.WhenAll(Proxies.Values.Select(proxy => proxy.DisposeAsync().AsTask()));

    private Dictionary<string, string> Needed(ProxyPins own, IReadOnlyDictionary<string, string> pins) => pins
        .Where(pin => !own.IsPlain(pin.Key, pin.Value) || own.StoreWithoutPin(pin.Key, Directory.Homes.GetValueOrDefault(pin.Key)) != pin.Value)
        .ToDictionary(pin => pin.Key, _ => "it needs the pin");

    private sealed class LineWriter(Action<string> say) : StringWriter(System.Globalization.CultureInfo.InvariantCulture)
    {
        public override void WriteLine(string? value) => say(value ?? "");
    }
}
