namespace MailProxy.Store.Serving;

/// <summary>The time limit of a connection's waits, one after the other. They share one timer, which saves CPU time for each command.</summary>
internal sealed class WaitLimit(TimeProvider time) : IDisposable
{
    private CancellationTokenSource _source = new(Timeout.InfiniteTimeSpan, time);
    private CancellationTokenRegistration _stop;
    private bool _isRunning;

    /// <summary>Read this property again for each wait.</summary>
    public CancellationToken Token => _source.Token;

    /// <summary>Starts the time, unless it runs already. <paramref name="stop"/> cancels <see cref="Token"/> too.</summary>
    public void Start(TimeSpan limit, CancellationToken stop = default)
    {
        if (!_isRunning)
        {
            _isRunning = true;
            _source.CancelAfter(limit);
            _stop = stop.UnsafeRegister(static source => ((CancellationTokenSource)source!).Cancel(), _source);
        }
    }

    /// <summary>Call this after each wait, however it has ended.</summary>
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
