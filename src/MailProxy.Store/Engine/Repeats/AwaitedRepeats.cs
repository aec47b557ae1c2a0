namespace MailProxy.Store.Engine.Repeats;

/// <summary>
/// Remembers the deliveries that a sender will repeat because it got no reply. For all other deliveries, the store need not ask the database whether the
/// message is a repeat. Only the committer's thread may use this class.
/// </summary>
internal sealed class AwaitedRepeats
{
    // The table "taken" (recent deliveries) is loaded step by step: each new delivery loads this many more rows. Loading all rows at once could delay startup
    // by seconds.
    private const int PageRows = 64;

    private static readonly byte[] End = StoreKeys.Behind(RecentDeliveryKeys.DeliveryPrefix)!;

    private readonly StoreDatabase _database;
    private readonly HashSet<byte[]> _keys;

    // The first key that was not read yet; null if all are read.
    private byte[]? _unread;
    private bool _isUnreadable;

    public AwaitedRepeats(StoreDatabase database)
    {
        var listed = database.ListAwaited();
        (_database, _keys, _unread) = (database, new(listed ?? [], KeyComparer.Instance), listed is null ? RecentDeliveryKeys.DeliveryPrefix : null);
    }

    /// <summary>False means that no sender will repeat this delivery. True means that one might, so the caller must ask the database.</summary>
    public bool MayContain(byte[] key)
    {
        try
        {
            _unread = _unread is null || _isUnreadable ? _unread : ReadPage(_unread);
        }
        catch (DatabaseException)
        {
            // A damaged entry of another user must not stop this delivery. From now on, each delivery looks up its own entry in the database.
            _isUnreadable = true;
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
