namespace MailProxy.Routing.Consul.Watch;

/// <summary>
/// Restarts the blocking queries when Consul's servers have changed. An agent that has passed a query on to a server whose machine
/// then vanishes waits for it until the query's timeout, and the proxy would miss all changes meanwhile.
/// </summary>
internal sealed class LeaderWatch(IConsulClient consul, TimeProvider time)
{
    // Also the timeout of a request, so a new leader is noticed within twice this time.
    private static readonly TimeSpan Every = TimeSpan.FromSeconds(2);

    private string? _leader;

    /// <summary>Runs until it is cancelled, and then throws.</summary>
    public async Task RunAsync(CancellationToken stop)
    {
        using var timer = new PeriodicTimer(Every, time);
        do
        {
            await CheckAsync(stop);
        }
        while (await timer.WaitForNextTickAsync(stop));
    }

    // The same leader after a failed request counts as a change too: the agent has then found another way to it.
    internal async Task CheckAsync(CancellationToken stop)
    {
        var before = _leader;
        _leader = await AskAsync(stop);
        if (before is not null && _leader.Length > 0 && _leader != before)
        {
            await consul.RestartQueriesAsync();
        }
    }

    // Returns an empty text if there is no leader, or no answer. The watches report that.
    private async Task<string> AskAsync(CancellationToken stop)
    {
        using var timeout = new CancellationTokenSource(Every, time);
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, stop);
        try
        {
            return await consul.Status.LeaderAsync(limit.Token);
        }
        catch (Exception exception) when (exception is ConsulException || (exception is OperationCanceledException && !stop.IsCancellationRequested))
        {
            return "";
        }
    }
}
