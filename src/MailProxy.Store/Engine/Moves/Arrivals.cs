namespace MailProxy.Store.Engine.Moves;

/// <summary>
/// Remembers the latest users whom this store has begun to serve, so that a command that has listed all users need not do so again. Thread-safe.
/// </summary>
internal sealed class Arrivals
{
    private const int Most = 10_000;

    // A mark from before a restart, or from the other node of a pair, says nothing about this list.
    private readonly string _run = Guid.NewGuid().ToString("N");
    private readonly Queue<string> _latest = new();
    private long _count;

    /// <summary>Names this moment for <see cref="Since"/>. Take it before the users are listed.</summary>
    public string Mark => string.Create(CultureInfo.InvariantCulture, $"{_run}.{Volatile.Read(ref _count)}");

    /// <summary>Call this when the user can be found in the database.</summary>
    public void Add(string user)
    {
        lock (_latest)
        {
            if (_latest.Count == Most)
            {
                _latest.Dequeue();
            }

            _latest.Enqueue(user);
            _count++;
        }
    }

    /// <summary>Returns the users who have arrived since a mark, or null if that is not known any more.</summary>
    public IReadOnlyList<string>? Since(string mark)
    {
        lock (_latest)
        {
            return mark.Split('.') is [var run, var digits]
                && run == _run && long.TryParse(digits, NumberStyles.None, CultureInfo.InvariantCulture, out var count)
                && count <= _count && _count - count <= _latest.Count ? [.. _latest.TakeLast((int)(_count - count)).Distinct()] : null;
        }
    }
}
