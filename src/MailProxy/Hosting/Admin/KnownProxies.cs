namespace MailProxy.Hosting.Admin;

/// <summary>Remembers the last list of proxies from Consul. Operators' commands need this list while Consul does not answer.</summary>
internal sealed class KnownProxies : IAsyncDisposable
{
    // A list that is 15 seconds old is good enough for operators. Asking more often would only be a load for Consul.
    private static readonly TimeSpan Every = TimeSpan.FromSeconds(15);

    private readonly CancellationTokenSource _stop = new();
    private readonly ClusterAdmin _consul;
    private readonly TimeProvider _time;
    private Task _running = Task.CompletedTask;
    private volatile IReadOnlyList<ProxyListing> _all = [];

    /// <summary>Creates an empty list. Consul is asked only after <see cref="Start"/> was called.</summary>
    public KnownProxies(ConsulOptions options, TimeProvider time) => (_consul, _time) = (new ClusterAdmin(options, time), time);

    /// <summary>The proxies in Consul's last answer. If Consul answers with an empty list, the previous list is kept.</summary>
    public IReadOnlyList<ProxyListing> All => _all;

    /// <summary>Begins to ask Consul regularly. The method must be called only once.</summary>
    public void Start() => _running = Task.Run(RunAsync);

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _running;
        _consul.Dispose();
        _stop.Dispose();
    }

    private async Task RunAsync()
    {
        try
        {
            while (true)
            {
                await AskAsync();
                await Task.Delay(Every, _time, _stop.Token);
            }
        }
        catch (OperationCanceledException) when (_stop.IsCancellationRequested)
        {
            // The node is stopping, so this is no error.
        }
    }

    private async Task AskAsync()
    {
        try
        {
            if (await _consul.Proxies.ListAsync(_stop.Token) is { Count: > 0 } all)
            {
                _all = all;
            }
        }
        catch (ConsulException)
        {
            // The last list is kept. Nothing needs to be logged here: the code for routing already logs that Consul does not answer.
        }
    }
}
