namespace MailProxy.Store.Engine.Database;

/// <summary>Tables of rows that are sorted by key. Reads are thread-safe, and throw ObjectDisposedException after the database is disposed.</summary>
internal abstract class StoreDatabase : IDisposable
{
    /// <summary>Completes when this process cannot write any more. The task's result is the reason.</summary>
    public virtual Task<string> Lost { get; } = new TaskCompletionSource<string>().Task;

    /// <summary>Returns the keys of the deliveries that a sender is expected to repeat. Returns null if the database has no index of such deliveries.</summary>
    public virtual List<byte[]>? ListAwaited() => null;

    /// <summary>Writes a batch. If <paramref name="durable"/> is true, the method returns when the batch is on the disk.</summary>
    /// <exception cref="DatabaseException">The batch was not written, or its outcome is unknown.</exception>
    public abstract void Write(StoreBatch batch, bool durable);

    public abstract byte[]? Get(StoreTable table, byte[] key);

    /// <summary>Reads several rows. The values are in the order of the keys.</summary>
    public virtual byte[]?[] Get(StoreTable table, IReadOnlyList<byte[]> keys) => [.. keys.Select(key => Get(table, key))];

    /// <summary>
    /// Calls a function for each row from <paramref name="start"/> on, in key order, until the function returns false. The function must not read from this
    /// database.
    /// </summary>
    /// <param name="end">The scan stops before this key. If it is null, the scan goes on to the table's end.</param>
    public abstract void Scan(StoreTable table, byte[] start, byte[]? end, Func<ReadOnlySpan<byte>, ReadOnlySpan<byte>, bool> each);

    /// <summary>
    /// Opens the database again after a write has failed on a full disk. Returns false if the disk is still too full. The database is then read-only until a
    /// later call succeeds.
    /// </summary>
    /// <exception cref="DatabaseException">The database could not be opened at all and stays closed.</exception>
    public abstract bool TryReopen();

    public abstract void Dispose();

    public ulong? GetNumber(byte[] key) => Get(StoreTable.Default, key) is { } value ? BinaryPrimitives.ReadUInt64LittleEndian(value) : null;

    /// <summary>Scans the rows whose keys begin with the given prefix.</summary>
    public void Scan(StoreTable table, byte[] prefix, Func<ReadOnlySpan<byte>, ReadOnlySpan<byte>, bool> each) =>
        Scan(table, prefix, StoreKeys.Behind(prefix), each);

    /// <summary>Reads the rows whose keys begin with the given prefix, in key order.</summary>
    public List<T> ReadAll<T>(StoreTable table, byte[] prefix, Func<ReadOnlySpan<byte>, ReadOnlySpan<byte>, T> read, int most = int.MaxValue)
    {
        List<T> entries = [];
        Scan(table, prefix, (key, value) =>
        {
            entries.Add(read(key, value));
            return entries.Count < most;
        });
        return entries;
    }

    /// <summary>
    /// Copies a page of rows into a batch: at most <paramref name="most"/> rows and about 1 MB. Returns the key of the next row, or null at the table's end.
    /// </summary>
    /// <param name="except">The key of a row that is left out.</param>
    public byte[]? ReadPage(StoreTable table, byte[] start, int most, StoreBatch batch, byte[]? except = null)
    {
        byte[]? next = null;
        Scan(table, start, null, (key, value) =>
        {
            if (most-- == 0 || batch.Length > 1 << 20)
            {
                next = key.ToArray();
            }
            else if (except is null || !key.SequenceEqual(except))
            {
                batch.Put(table, key, value);
            }

            return next is null;
        });
        return next;
    }

    /// <summary>Reads the rows whose keys begin with a prefix, page by page. So the caller may use the database between two rows.</summary>
    public IEnumerable<(byte[] Key, byte[] Value)> Rows(StoreTable table, byte[]? prefix = null, byte[]? from = null)
    {
        const int PageRows = 1_000;
        for (var start = from ?? prefix ?? []; ;)
        {
            List<(byte[] Key, byte[] Value)> page = [];
            Scan(table, start, StoreKeys.Behind(prefix), (key, value) =>
            {
                page.Add((key.ToArray(), value.ToArray()));
                return page.Count < PageRows;
            });
            foreach (var row in page)
            {
                yield return row;
            }

            if (page.Count < PageRows)
            {
                yield break;
            }

            start = [.. page[^1].Key, 0];
        }
    }

    public MailboxCounters ReadCounters(ulong mailbox) =>
        Get(StoreTable.Counters, StoreKeys.Number(mailbox)) is { } value ? StoreRecords.ReadCounters(value) : MailboxCounters.First;

    /// <summary>Reads messages of a mailbox in UID order, beginning with the lowest UID.</summary>
    public List<StoredMessage> ReadMessages(ulong mailbox, int most = int.MaxValue) =>
        ReadAll(StoreTable.Messages, StoreKeys.Number(mailbox), (key, value) => StoreRecords.ReadMessage(StoreKeys.UidOf(key), value), most);
}

internal enum DatabaseFault
{
    /// <summary>Nothing more can be written until an operator has checked the disk.</summary>
    Broken,

    /// <summary>The disk or a quota is full. <see cref="StoreDatabase.TryReopen"/> helps when there is room again.</summary>
    DiskFull,

    /// <summary>The batch may or may not be durable. Only a restart can find out. After the restart, the store can work again.</summary>
    Unknown,
}
