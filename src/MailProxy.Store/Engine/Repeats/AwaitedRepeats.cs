namespace MailProxy.Store.Engine.Repeats;

/// <summary>
/// The keys of the deliveries whose repeat is awaited, and perhaps some more. Few repeats are awaited, so this set saves nearly every delivery a read of the
/// database. Only the committer's thread may use this class.
/// </summary>
internal sealed class AwaitedRepeats
{
    // Reading all entries could delay the start by seconds. So each delivery reads this many, until all are read.
    private const int PageRows = 64;

    private static readonly byte[] End = StoreKeys.Behind(RecentDeliveryKeys.First)!;

    private readonly StoreDatabase _database;
    private readonly HashSet<byte[]> _keys;

    // The first key that was not read yet; null if all are read.
    private byte[]? _unread;

    public AwaitedRepeats(StoreDatabase database)
    {
        var listed = database.ListAwaited();
        (_database, _keys, _unread) = (database, new(listed ?? [], KeyComparer.Instance), listed is null ? RecentDeliveryKeys.First : null);
    }

    /// <summary>Returns false if the repeat is certainly not awaited.</summary>
    public bool MayContain(byte[] key)
    {
        if (_unread is not null)
        {
            _unread = ReadPage(_unread);
        }

        return _unread is not null || _keys.Contains(key);
    }

    public void Add(byte[] key) => _keys.Add(key);

    public void Remove(byte[] key) => _keys.Remove(key);

    private byte[]? ReadPage(byte[] start)
    {
        byte[]? next = null;
        var rows = 0;
        _database.Scan(StoreTable.Taken, start, End, (key, value) =>
        {
            if (RecentDeliveryKeys.IsAwaited(value))
            {
                Add(key.ToArray());
            }

            next = ++rows > PageRows ? key.ToArray() : null;
            return next is null;
        });
        return next;
    }
}
