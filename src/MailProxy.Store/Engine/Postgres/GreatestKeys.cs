namespace MailProxy.Store.Engine.Postgres;

/// <summary>
/// In some tables, the keys are increasing numbers. This class tracks the greatest key of each such table. A row with a greater key must be new, because only
/// this store writes to the tables.
/// </summary>
internal sealed class GreatestKeys
{
    private readonly Dictionary<StoreTable, byte[]> _keys = [];

    /// <param name="read">Returns a table's greatest key, or an empty array if the table is empty.</param>
    public void Read(Func<StoreTable, byte[]> read)
    {
        foreach (var table in new[] { StoreTable.Structures, StoreTable.Pieces, StoreTable.Blobs, StoreTable.Checksums })
        {
            _keys[table] = read(table);
        }
    }

    /// <summary>Records keys that are about to be written. Returns true if all of them are known to be new.</summary>
    public bool Add(StoreTable table, byte[][] keys)
    {
        if (!_keys.TryGetValue(table, out var before))
        {
            return false;
        }

        var areNew = true;
        foreach (var key in keys)
        {
            areNew &= key.AsSpan().SequenceCompareTo(before) > 0;
            if (key.AsSpan().SequenceCompareTo(_keys[table]) > 0)
            {
                _keys[table] = key;
            }
        }

        return areNew;
    }
}
