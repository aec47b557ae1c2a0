namespace MailProxy.Runtime;

/// <summary>Owns work that runs in the background until its owner is disposed. Disposing cancels <see cref="Token"/> and waits for the work's end.</summary>
public sealed class BackgroundLoop : IAsyncDisposable
{
    private readonly CancellationTokenSource _stop = new();
    private readonly Lock _gate = new();
    private readonly List<Task> _running = [];
    private bool _isDisposed;

    public BackgroundLoop() => Token = _stop.Token;

    /// <summary>Cancelled when the work must end. It can still be read after disposal.</summary>
    public CancellationToken Token { get; }

    public bool IsStopping => Token.IsCancellationRequested;

    /// <summary>
    /// Starts work, which runs on the caller's thread until it first waits. The work may end by throwing <see cref="OperationCanceledException"/> once
    /// <see cref="Token"/> is cancelled. Any other exception is thrown by <see cref="DisposeAsync"/>. After disposal, nothing is started.
    /// </summary>
    public void Start(Func<Task> work)
    {
        // The work is listed before it begins, and begins outside the lock, because it may take its owner's locks.
        var start = new Task<Task>(() => RunAsync(work));
        lock (_gate)
        {
            if (_isDisposed)
            {
                return;
            }

            _running.RemoveAll(task => task.IsCompletedSuccessfully);
            _running.Add(start.Unwrap());
        }

        start.RunSynchronously(TaskScheduler.Default);
    }

    /// <summary>Like <see cref="Start"/>, but the work begins on the thread pool.</summary>
    public void Run(Func<Task> work) => Start(() => Task.Run(work));

    public async ValueTask DisposeAsync()
    {
        bool isFirst;
        lock (_gate)
        {
            (isFirst, _isDisposed) = (!_isDisposed, true);
        }

        if (isFirst)
        {
            await _stop.CancelAsync();
        }

        await Task.WhenAll(_running);
        if (isFirst)
        {
            _stop.Dispose();
        }
    }

    private async Task RunAsync(Func<Task> work)
    {
        try
        {
            await work();
        }
        catch (OperationCanceledException) when (IsStopping)
        {
            // This is how the work ends.
        }
    }
}
