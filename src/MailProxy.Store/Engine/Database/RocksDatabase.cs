using System.Runtime.CompilerServices;

namespace MailProxy.Store.Engine.Database;

/// <summary>The tables of a store in RocksDB.</summary>
internal sealed class RocksDatabase : StoreDatabase
{
    // Write buffers are small, because a process may have several stores, and each column family of a store may fill two buffers or more.
    private const ulong WriteBufferOctets = 8UL << 20;
    private const ulong AllWriteBuffersOctets = 64UL << 20;
    private const ulong BlockCacheOctets = 32UL << 20;
    private const ulong ScannedBlockOctets = 32UL << 10; // SELECT and SEARCH read many rows in order, and each block costs a read
    private const ulong WalOctets = 128UL << 20; // limits the log that is replayed after a crash
    private const int OpenFiles = 512;
    private const ulong LogOctets = 4UL << 20;
    private const ulong LogFiles = 3;

    private static readonly string[] Names = [.. Enum.GetNames<StoreTable>().Select(name => name.ToLowerInvariant())];

    // RocksDB reports errors as text only. The texts for ENOSPC and EDQUOT mean that the disk or a quota is full. Once a write has failed on a full disk, all
    // later writes fail with "previous error", because the log was cut short.
    private static readonly string[] FullDisk = ["No space left on device", "Disk quota exceeded", "Writer has previous error"];

    private readonly string _folder;
    private readonly DiskFiles _files;
    private readonly WriteOptions _synced = new WriteOptions().SetSync(true);
    private readonly WriteOptions _unsynced = new WriteOptions().SetSync(false);

    // Scans of message structures bypass the block cache. A search reads far more of them than the cache holds, so they would only evict other blocks.
    private readonly ReadOptions _uncached = new ReadOptions().SetFillCache(false);

    // Keeps the database open during a read. RocksDB is native code, and reading a closed database would crash the process.
    private readonly ReaderWriterLockSlim _gate = new();

    private RocksDb _database;
    private ColumnFamilyHandle[] _tables;
    private bool _closed;

    private RocksDatabase(string folder, DiskFiles files)
    {
        (_folder, _files) = (folder, files);
        _database = Open(folder, isReadOnly: false);
        _tables = TablesOf(_database);
    }

    /// <summary>Opens the database in the given folder, or creates a new one there.</summary>
    /// <param name="files">Counts the writes.</param>
    /// <exception cref="DatabaseException">The database cannot be opened.</exception>
    public static RocksDatabase Open(string folder, DiskFiles? files = null)
    {
        try
        {
            return new(folder, files ?? new());
        }
        catch (RocksDbException error)
        {
            throw Wrap(error);
        }
    }

    public static bool Exists(string folder) => File.Exists(Path.Combine(folder, "CURRENT"));

    public override bool TryReopen()
    {
        _gate.EnterWriteLock();
        try
        {
            ObjectDisposedException.ThrowIf(_closed, this);
            _closed = true;
            _database.Dispose();
            var isWritable = true;
            try
            {
                _database = Open(_folder, isReadOnly: false);
            }
            catch (RocksDbException)
            {
                isWritable = false;
                _database = Open(_folder, isReadOnly: true);
            }

            _tables = TablesOf(_database);
            _closed = false;
            return isWritable;
        }
        catch (RocksDbException error)
        {
            throw Wrap(error);
        }
        finally
        {
            _gate.ExitWriteLock();
        }
    }

    private static DatabaseException Wrap(RocksDbException error) => new(
        error.Message, error,
        Array.Exists(FullDisk, text => error.Message.Contains(text, StringComparison.Ordinal)) ? DatabaseFault.DiskFull : DatabaseFault.Broken);

    private static ColumnFamilyHandle[] TablesOf(RocksDb database) => [.. Names.Select(database.GetColumnFamily)];

    private static RocksDb Open(string folder, bool isReadOnly)
    {
        var options = new DbOptions()
            .SetCreateIfMissing(true)
            .SetCreateMissingColumnFamilies(true)
            .SetMaxOpenFiles(OpenFiles)
            .SetMaxTotalWalSize(WalOctets)
            .SetDbWriteBufferSize(AllWriteBuffersOctets)
            .SetMaxLogFileSize(LogOctets)
            .SetKeepLogFileNum(LogFiles);

        // RocksDB opens a database only if the caller names all its tables. The names are read from the disk, because a newer version of the store may have
        // added tables. This older version must still open such a database, to read the layout's number and report that the layout is too new.
        RocksDb.TryListColumnFamilies(options, folder, out var present);
        var cache = Cache.CreateLru(BlockCacheOctets);
        var families = new ColumnFamilies(FamilyOptions(cache, ColumnFamilies.DefaultName));
        foreach (var name in Names.Concat(present ?? []).Distinct(StringComparer.Ordinal).Where(name => name != ColumnFamilies.DefaultName))
        {
            families.Add(name, FamilyOptions(cache, name));
        }

        return isReadOnly ? RocksDb.OpenReadOnly(options, folder, families, false) : RocksDb.Open(options, folder, families);
    }

    public override void Write(StoreBatch batch, bool durable) => Read(() =>
    {
        using var writes = new WriteBatch();
        foreach (var write in batch)
        {
            if (write.IsDeletion)
            {
                writes.Delete(write.Key, _tables[(int)write.Table]);
            }
            else
            {
                writes.Put(write.Key, write.Value, _tables[(int)write.Table]);
            }
        }

        try
        {
            _database.Write(writes, durable ? _synced : _unsynced);
        }
        catch (RocksDbException error)
        {
            throw Wrap(error);
        }

        _files.CountIndex(batch.Length, durable);
        return true;
    });

    public override byte[]? Get(StoreTable table, byte[] key) => Read(() => _database.Get(key, _tables[(int)table]));

    public override void Scan(StoreTable table, byte[] start, byte[]? end, Func<ReadOnlySpan<byte>, ReadOnlySpan<byte>, bool> each) =>
        Read(() => ScanOpen(table, start, end, each));

    public override void Dispose()
    {
        _gate.EnterWriteLock();
        try
        {
            if (!_closed)
            {
                _closed = true;
                _database.Dispose();
            }
        }
        finally
        {
            _gate.ExitWriteLock();
        }
    }

    private static ColumnFamilyOptions FamilyOptions(Cache cache, string name)
    {
        var table = (StoreTable)Array.IndexOf(Names, name);
        var blocks = new BlockBasedTableOptions().SetBlockCache(cache).SetFilterPolicy(BloomFilterPolicy.Create(10, false));
        var options = new ColumnFamilyOptions().SetWriteBufferSize(WriteBufferOctets)
            .SetBlockBasedTableFactory(table is StoreTable.Messages or StoreTable.Structures ? blocks.SetBlockSize(ScannedBlockOctets) : blocks);

        // Rows of the table "unsynced" live for about a second, so they are not worth compressing. RocksDB flushes the table only when three write buffers are
        // full. By then, most rows have been deleted.
        return table == StoreTable.Unsynced
            ? options.SetCompression(Compression.No).SetMinWriteBufferNumberToMerge(3).SetMaxWriteBufferNumber(5) : options;
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private bool ScanOpen(StoreTable table, byte[] start, byte[]? end, Func<ReadOnlySpan<byte>, ReadOnlySpan<byte>, bool> each)
    {
        using var iterator = _database.NewIterator(_tables[(int)table], table == StoreTable.Structures ? _uncached : null);
        iterator.Seek(start);
        for (var rows = new RocksIterator(iterator.Handle); rows.TryRead(out var key, out var value); rows.Next())
        {
            if ((end is not null && key.SequenceCompareTo(end) >= 0) || !each(key, value))
            {
                return true;
            }
        }

        // This call throws if the scan hit a damaged file. Without the call, such an error would look like the end of the table.
        Native.Instance.rocksdb_iter_get_error(iterator.Handle);
        return true;
    }

    private T Read<T>(Func<T> call)
    {
        _gate.EnterReadLock();
        try
        {
            ObjectDisposedException.ThrowIf(_closed, this);
            return call();
        }
        finally
        {
            _gate.ExitReadLock();
        }
    }
}
