namespace MailProxy.Moves.Ledger;

/// <summary>Lets moves that poll Consul for the same data share one read. A caller always gets a read that began after its call.</summary>
internal sealed class SharedRead<T>(Func<Task<T>> read, TimeProvider time)
{
    // The pause after a read that several callers have shared: twice its duration, within these limits.
    private static readonly TimeSpan ShortestPause = TimeSpan.FromMilliseconds(40);
    private static readonly TimeSpan LongestPause = TimeSpan.FromMilliseconds(250);

    private readonly Lock _gate = new();
    private Task _running = Task.CompletedTask;
    private TaskCompletionSource<T>? _next;
    private int _callers;

    public Task<T> ReadAsync(CancellationToken cancellationToken)
    {
        lock (_gate)
        {
            _callers++;
            if (_next is null)
            {
                var (before, answer) = (_running, _next = new(TaskCreationOptions.RunContinuationsAsynchronously));
                _running = Task.Run(() => ReadAfterAsync(before, answer), CancellationToken.None);
            }

            return _next.Task.WaitAsync(cancellationToken);
        }
    }

    private async Task ReadAfterAsync(Task before, TaskCompletionSource<T> answer)
    {
        await before;
        int callers;
        lock (_gate)
        {
            (callers, _callers, _next) = (_callers, 0, null);
        }

        var began = time.GetTimestamp();
        try
        {
            answer.SetResult(await read());
        }
        catch (Exception exception)
        {
            answer.SetException(exception);
        }

        if (callers > 1)
        {
            await Task.Delay(TimeSpan.FromTicks(Math.Clamp(2 * time.GetElapsedTime(began).Ticks, ShortestPause.Ticks, LongestPause.Ticks)), time);
        }
    }
}
