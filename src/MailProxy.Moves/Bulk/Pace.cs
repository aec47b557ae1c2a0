namespace MailProxy.Moves.Bulk;

/// <summary>Limits the number of moves that begin in a minute, and spaces the moves evenly.</summary>
/// <param name="perMinute">The maximum number of moves started per minute, or 0 for no limit.</param>
internal sealed class Pace(int perMinute, TimeProvider time)
{
    private readonly Lock _gate = new();
    private readonly long _began = time.GetTimestamp();
    private TimeSpan _next;

    /// <summary>Waits until the next move may begin. Returns false if <paramref name="finish"/> is cancelled first.</summary>
    public async Task<bool> NextAsync(CancellationToken finish, CancellationToken stop)
    {
        if (perMinute > 0)
        {
            using var either = CancellationTokenSource.CreateLinkedTokenSource(finish, stop);
            try
            {
                await Task.Delay(Reserve(), time, either.Token);
            }
            catch (OperationCanceledException) when (!stop.IsCancellationRequested)
            {
                return false;
            }
        }

        return !finish.IsCancellationRequested;
    }

    private TimeSpan Reserve()
    {
        lock (_gate)
        {
            var now = time.GetElapsedTime(_began);
            var turn = _next > now ? _next : now;
            _next = turn + TimeSpan.FromMinutes(1.0 / perMinute);
            return turn - now;
        }
    }
}
