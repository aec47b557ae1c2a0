using MailProxy.Routing.Consul;
using MailProxy.Routing.Consul.Client;
using MailProxy.Routing.Consul.Client.Model;
using MailProxy.Routing.Consul.Watch;

namespace MailProxy.Routing.Tests.Watch;

/// <summary>A watch of the prefix <c>p/</c>, with a scripted server and a clock that only the test moves.</summary>
internal sealed class WatchRig : IWatchSource<IReadOnlyList<KvPair>>, IAsyncDisposable
{
    private readonly CancellationTokenSource _stop = new();
    private readonly ConsulClient _consul;
    private readonly Task _running;

    public WatchRig()
    {
        _consul = new ConsulClient(new ConsulOptions { Address = "consul.test:8500" }, Server, Time);
        Watch = new BlockingWatch<IReadOnlyList<KvPair>>(this, Options, Time, new Random(1), Log);
        _running = Watch.RunAsync(_stop.Token);
    }

    public static WatchOptions Options { get; } = new() { Wait = TimeSpan.FromSeconds(30) };

    public ScriptedHandler Server { get; } = new();

    public PauseWatchingTime Time { get; } = new();

    public RecordingLogger Log { get; } = new();

    public BlockingWatch<IReadOnlyList<KvPair>> Watch { get; }

    /// <summary>The Consul indexes of the answers that the watch has passed on.</summary>
    public List<ulong> Taken { get; } = [];

    public WatchVerdict Verdict { get; set; } = WatchVerdict.Believed;

    public string Name => "rig";

    public Task<ConsulAnswer<IReadOnlyList<KvPair>>> ReadAsync(ConsulQuery query, CancellationToken cancellationToken) =>
        _consul.Kv.ListAsync("p/", query, cancellationToken);

    public ValueTask<WatchVerdict> TakeAsync(ConsulAnswer<IReadOnlyList<KvPair>> answer, CancellationToken cancellationToken)
    {
        Taken.Add(answer.Index);
        return ValueTask.FromResult(Verdict);
    }

    /// <summary>Skips the watch's pause, and returns its next request.</summary>
    public async Task<string> NextAfterPauseAsync()
    {
        await Time.PassPauseAsync();
        return await Server.NextAsync();
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _running.WaitAsync(TimeSpan.FromSeconds(20));
        _consul.Dispose();
        _stop.Dispose();
    }
}
