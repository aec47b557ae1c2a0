using System.Diagnostics.CodeAnalysis;
using MailProxy.Proxy.SessionList;

namespace MailProxy.Hosting.Draining;

/// <summary>
/// Takes a node out of service, and puts it back into service. In a drain, the node first says that it is not ready, and then accepts no more sessions. The
/// node ends its open sessions at a steady rate, and cuts off those that are left at the deadline. A new drain replaces a running one, and continues at the
/// stage that the old drain had reached.
/// </summary>
[SuppressMessage("Design", "CA1001", Justification = "The token source holds no timer, and may still be cancelled after the node has stopped.")]
internal sealed class NodeDrain(LiveSessions sessions, NodeListeners listeners, TimeProvider time, ILogger logger)
{
    // Every 100 ms, the drain ends some more sessions. One pass over 100,000 sessions takes a few milliseconds.
    private static readonly TimeSpan Step = TimeSpan.FromMilliseconds(100);

    // How long a drain waits for logins in progress; most logins take less time. The wait must be short, because with systemd's socket activation, new clients
    // are kept waiting during it.
    private static readonly TimeSpan LoginTime = TimeSpan.FromSeconds(2);

    private readonly Lock _gate = new();
    private CancellationTokenSource _stop = new();
    private Task _running = Task.CompletedTask;
    private DrainPlan? _plan;
    private long _startedAt;
    private long _refusingSince;
    private volatile DrainState _state;

    public DrainState State => _state;

    /// <summary>Time until the last sessions are cut; null if no drain is running.</summary>
    public TimeSpan? Left
    {
        get
        {
            lock (_gate)
            {
                return _plan is null || _state == DrainState.Drained ? null : Max(_plan.Deadline - time.GetElapsedTime(_startedAt), TimeSpan.Zero);
            }
        }
    }

    /// <summary>Begins a drain. The task completes when no session is left, or when the drain is cancelled or replaced by another.</summary>
    public Task Begin(DrainPlan plan)
    {
        lock (_gate)
        {
            _stop.Cancel();
            _stop = new CancellationTokenSource();
            (_plan, _startedAt) = (plan, time.GetTimestamp());
            var isFirst = _state == DrainState.Serving;
            if (isFirst)
            {
                // The state changes at once, because the caller may ask next whether the node is ready.
                _state = DrainState.Refusing;
                _refusingSince = _startedAt;
            }

            return _running = RunAsync(_running, plan, isFirst, _stop.Token);
        }
    }

    /// <summary>Cancels a drain: the listeners open again. Sessions that were not yet told to end stay open.</summary>
    public async Task EndAsync(CancellationToken cancellationToken)
    {
        Task running;
        lock (_gate)
        {
            _stop.Cancel();
            running = _running;
        }

        await running;
        await listeners.OpenAsync(cancellationToken);
        lock (_gate)
        {
            _plan = null;
            _state = DrainState.Serving;
        }

        logger.LogInformation("This node serves again");
    }

    private static TimeSpan Max(TimeSpan left, TimeSpan right) => left > right ? left : right;

    private async Task RunAsync(Task before, DrainPlan plan, bool isFirst, CancellationToken stop)
    {
        await before;
        var since = time.GetTimestamp();
        try
        {
            if (isFirst)
            {
                logger.LogInformation(
                    "Draining: not ready for {Grace} s, then ending all sessions within {Deadline} s", plan.Grace.TotalSeconds, plan.Deadline.TotalSeconds);
            }

            // If this drain replaces another one, it waits only for the rest of the grace time.
            if (_state == DrainState.Refusing && plan.Grace - time.GetElapsedTime(_refusingSince) is var left && left > TimeSpan.Zero)
            {
                await Task.Delay(left, time, stop);
            }

            await listeners.CloseAsync();
            _state = DrainState.Ending;
            await WaitForLoginsAsync(plan, since, stop);
            var asked = await PaceAsync(plan, since, stop);

            // All sessions have been told to end, so the drain cannot be cancelled after this line.
            stop.ThrowIfCancellationRequested();
            await listeners.EndAsync(plan.Patience);
            _state = DrainState.Drained;
            logger.LogInformation(
                "Drained: {Count} sessions were ended, and none is left after {Seconds} s", asked, time.GetElapsedTime(since).TotalSeconds);
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            logger.LogDebug("This drain was ended or replaced after {Seconds} s", time.GetElapsedTime(since).TotalSeconds);
        }
    }

    // Waits for logins in progress. A mail program shows an error if its login is interrupted, but just reconnects if an established session ends.
    private async Task WaitForLoginsAsync(DrainPlan plan, long since, CancellationToken stop)
    {
        var end = time.GetElapsedTime(since) + LoginTime;
        while (listeners.Count > sessions.LoggedIn && time.GetElapsedTime(since) is var now && now < end && now < plan.Deadline - plan.Patience)
        {
            await Task.Delay(Step, time, stop);
        }
    }

    private async Task<int> PaceAsync(DrainPlan plan, long since, CancellationToken stop)
    {
        var pace = new CloseRate(plan.LeastRate);
        using var timer = new PeriodicTimer(Step, time);
        var closing = sessions.BeginClosing();
        var (asked, count) = (0, 0);
        while (true)
        {
            var left = closing.EndSome(count, plan.Reason);
            asked += count;
            var remaining = plan.Deadline - plan.Patience - time.GetElapsedTime(since);
            if (listeners.Count == 0 || (left == 0 && remaining <= TimeSpan.Zero))
            {
                return asked;
            }

            count = pace.Next(left, Step, remaining);
            if (remaining > TimeSpan.Zero)
            {
                await timer.WaitForNextTickAsync(stop);
            }
        }
    }
}

/// <param name="Grace">The time between saying that the node is not ready and closing its listeners. Load balancers need this time to take the node out of
/// use.</param>
/// <param name="Deadline">Time from the beginning of the drain, grace included, until all sessions have ended.</param>
/// <param name="Patience">The time that a session may take to end after it was told to end. The deadline includes this time.</param>
/// <param name="LeastRate">Minimum number of sessions to end per second. With 0, sessions end as slowly as the deadline allows.</param>
/// <param name="Reason">The reason in the log lines of the ended sessions.</param>
internal sealed record DrainPlan(TimeSpan Grace, TimeSpan Deadline, TimeSpan Patience, int LeastRate, string Reason);

internal enum DrainState
{
    Serving,

    /// <summary>The node says that it is not ready. It still accepts connections, because load balancers need some time to react.</summary>
    Refusing,

    /// <summary>The node accepts no connections, and is ending its sessions.</summary>
    Ending,

    Drained,
}
