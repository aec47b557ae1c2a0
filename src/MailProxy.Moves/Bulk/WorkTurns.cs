namespace MailProxy.Moves.Bulk;

/// <summary>Limits the moves that work at the same time. One that only waits for the proxies lends its turn to the next.</summary>
internal sealed class WorkTurns(int most)
{
    private readonly Lock _gate = new();
    private readonly Queue<TaskCompletionSource> _waiting = [];
    private int _working;

    /// <summary>The caller must call <see cref="Give"/> afterwards, unless this is cancelled, which ends the whole command.</summary>
    public Task TakeAsync(CancellationToken stop)
    {
        var turn = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        lock (_gate)
        {
            _waiting.Enqueue(turn);
            Admit();
        }

        return turn.Task.WaitAsync(stop);
    }

    public void Give()
    {
        lock (_gate)
        {
            _working--;
            Admit();
        }
    }

    /// <summary>The lender gets its turn back at once, because its user may be on hold. The next new move waits for that.</summary>
    public async Task LendAsync(Task waiting)
    {
        Give();
        try
        {
            await waiting;
        }
        finally
        {
            lock (_gate)
            {
                _working++;
            }
        }
    }

    private void Admit()
    {
        while (_working < most && _waiting.TryDequeue(out var next))
        {
            _working++;
            next.SetResult();
        }
    }
}
