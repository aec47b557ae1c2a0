namespace MailProxy.Transport.Serving;

/// <summary>A counter that never goes above its limit. This class is thread-safe.</summary>
internal sealed class BoundedCount(int limit)
{
    private volatile int _limit = limit;
    private int _value;

    public int Value => Volatile.Read(ref _value);

    /// <summary>Changes the limit. The count stays the same, even if it is above the new limit.</summary>
    public void Use(int next) => _limit = next;

    /// <summary>Adds one to the count. Returns false and changes nothing if the limit is reached.</summary>
    public bool TryEnter()
    {
        var value = Volatile.Read(ref _value);
        while (value < _limit)
        {
            var seen = Interlocked.CompareExchange(ref _value, value + 1, value);
            if (seen == value)
            {
                return true;
            }

            value = seen;
        }

        return false;
    }

    /// <summary>Adds one beyond the limit, in place of another that is about to leave.</summary>
    public void Replace() => Interlocked.Increment(ref _value);

    public void Leave() => Interlocked.Decrement(ref _value);
}
