namespace MailProxy.Warmup;

/// <summary>
/// Warms up a store while it already serves users. The store does not finish the warm-up first, because no other store could serve its users meanwhile. The
/// warm-up ends when many clients connect, or when a large mailbox is loaded. Users then get the whole CPU.
/// </summary>
internal sealed class BackgroundWarmup : IAsyncDisposable
{
    // The first connections may be only health checks and a few early clients, so the warm-up ends only at the 20th connection.
    private const int ManyClients = 20;

    private readonly CancellationTokenSource _end = new();
    private Task _running = Task.CompletedTask;
    private int _sessions;

    public void Start(StoreConfig config, ILogger logger, TimeProvider time) => _running = Task.Run(async () =>
    {
        try
        {
            await WarmupRunner.RunAsync(() => StoreWarmup.OpenAsync(config.Transport, time), config.Rehearsal, logger, time, _end.Token);
        }
        catch (OperationCanceledException)
        {
            logger.LogInformation("The warm-up ended early, because clients connected or the node stops");
        }
    });

    public Func<ConnectionContext, CancellationToken, Task> Count(Func<ConnectionContext, CancellationToken, Task> serve) => (connection, stop) =>
    {
        if (Interlocked.Increment(ref _sessions) == ManyClients)
        {
            End();
        }

        return serve(connection, stop);
    };

    public void End()
    {
        try
        {
            _end.Cancel();
        }
        catch (ObjectDisposedException)
        {
            // The store is stopping, so the warm-up has ended already.
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _end.CancelAsync();
        await _running;
        _end.Dispose();
    }
}
