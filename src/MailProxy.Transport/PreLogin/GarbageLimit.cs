namespace MailProxy.Transport.PreLogin;

/// <summary>
/// Has the garbage of ended connections collected before the heap is full. .NET would wait until then, but in a small container, the heap's limit and
/// OpenSSL's memory together are more than the kernel allows. Thread-safe.
/// </summary>
/// <param name="budget">The budget of connections without a login, in bytes.</param>
/// <param name="heap">Returns the bytes on the heap, with garbage.</param>
/// <param name="collect">Collects all generations, and gives the free memory back to the system.</param>
internal sealed class GarbageLimit(long budget, Func<long> heap, Action collect)
{
    private long _ended;
    private long _live;
    private bool _isChecking;

    /// <summary>Notes that a connection no longer holds so many bytes. The caller's thread collects, because a flood may keep the thread pool busy.</summary>
    public void Add(long bytes)
    {
        if (Interlocked.Add(ref _ended, bytes) < budget / 8 || Interlocked.Exchange(ref _isChecking, true))
        {
            return;
        }

        Volatile.Write(ref _ended, 0);
        var size = heap();
        _live = Math.Min(_live, size);

        // A collection stops all threads. So the heap must be large, and have grown by half the budget since the last one.
        if (size > 3 * budget && size > _live + (budget / 2))
        {
            collect();
            _live = heap();
        }

        Volatile.Write(ref _isChecking, false);
    }
}
