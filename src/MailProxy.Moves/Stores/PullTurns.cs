namespace MailProxy.Moves.Stores;

/// <summary>
/// Keeps the copies to one reference store within its <c>Moves:MaxPulls</c>. One turn is kept for last passes, so that a user on hold never waits until a
/// large mailbox has been copied.
/// </summary>
/// <param name="maxPulls">At least 2.</param>
internal sealed class PullTurns(int maxPulls) : IDisposable
{
    private readonly SemaphoreSlim _all = new(maxPulls);
    private readonly SemaphoreSlim _ahead = new(maxPulls - 1);

    public async Task RunAsync(bool isLast, Func<Task> copy, CancellationToken stop) =>
        await (isLast ? InTurnAsync(_all, copy, stop) : InTurnAsync(_ahead, () => InTurnAsync(_all, copy, stop), stop));

    public void Dispose()
    {
        _all.Dispose();
        _ahead.Dispose();
    }

    private static async Task InTurnAsync(SemaphoreSlim turns, Func<Task> work, CancellationToken stop)
    {
        await turns.WaitAsync(stop);
        try
        {
            await work();
        }
        finally
        {
            turns.Release();
        }
    }
}
