namespace MailProxy.Directory;

/// <summary>
/// Limits how many callers work at the same time, and how many more can wait in a queue. If the queue is full, a new caller is refused at once.
/// </summary>
internal sealed class Admission(int atOnce, int waiting) : IDisposable
{
    private readonly SemaphoreSlim _places = new(atOnce, atOnce);
    private int _present;

    /// <returns>False if too many callers are waiting. If the result is true, the caller must call <see cref="Leave"/> after its work.</returns>
    public async ValueTask<bool> EnterAsync(CancellationToken cancellationToken)
    {
        if (Interlocked.Increment(ref _present) > atOnce + waiting)
        {
            Interlocked.Decrement(ref _present);
            return false;
        }

        try
        {
            await _places.WaitAsync(cancellationToken);
            return true;
        }
        catch
        {
            Interlocked.Decrement(ref _present);
            throw;
        }
    }

    public void Leave()
    {
        _places.Release();
        Interlocked.Decrement(ref _present);
    }

    /// <summary>Waits until all callers have left. Do not call <see cref="EnterAsync"/> after this method.</summary>
    public async ValueTask DrainAsync()
    {
        for (var place = 0; place < atOnce; place++)
        {
            await _places.WaitAsync();
        }
    }

    public void Dispose() => _places.Dispose();
}
