namespace MailProxy.Store.Serving;

/// <summary>A reusable timeout for a connection's consecutive waits. All waits share one timer, which saves CPU time for each command.</summary>
internal sealed class WaitLimit(TimeProvider time) : IDisposable
{
    private CancellationTokenSource _source = new(Timeout.InfiniteTimeSpan, time);
    private CancellationTokenRegistration _stop;
    private bool _isRunning;

    /// <summary>The token that the timeout cancels. Read this property again for each wait, because a cancelled token is replaced.</summary>
    public CancellationToken Token => _source.Token;

    /// <summary>Starts the timeout, unless it is already running. <paramref name="stop"/> cancels <see cref="Token"/> too.</summary>
    public void Start(TimeSpan limit, CancellationToken stop = default)
    {
        if (!_isRunning)
        {
            _isRunning = true;
            _source.CancelAfter(limit);
            _stop = stop.UnsafeRegister(static source => ((CancellationTokenSource)source!).Cancel(), _source);
        }
    }

    /// <summary>Stops the timeout. Call this after each wait, even if the wait has failed.</summary>
    public void End()
    {
        if (!_isRunning)
        {
            return;
        }

        _isRunning = false;
        _stop.Dispose();
        _source.CancelAfter(Timeout.InfiniteTimeSpan);
        if (_source.IsCancellationRequested)
        {
            _source = new(Timeout.InfiniteTimeSpan, time);
        }
    }

    public void Dispose() => _source.Dispose();
}
