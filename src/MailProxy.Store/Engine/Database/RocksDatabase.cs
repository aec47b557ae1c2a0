using System.Runtime.CompilerServices;

namespace MailProxy.Store.Engine.Database;

/// <summary>The tables of a store in RocksDB.</summary>
internal sealed unsafe class RocksDatabase : StoreDatabase
{
    private static readonly nint Synced = WriteOptions(sync: true);
    private static readonly nint Unsynced = WriteOptions(sync: false);
    private static readonly nint Cached = ReadOptions(fillCache: true);

    // Scans of message structures bypass the block cache. A search reads far more of them than the cache holds, so they would only evict other blocks.
    private static readonly nint Uncached = ReadOptions(fillCache: false);

    private readonly string _folder;
    private readonly DiskFiles _files;

    // Keeps the database open during a read or write. RocksDB is native code, and using a closed database would crash the process.
    private readonly ReaderWriterLockSlim _gate = new();

    // Null if the database is closed.
    private RocksConnection? _connection;

    private RocksDatabase(string folder, DiskFiles files, bool needsLogs = true) =>
        (_folder, _files, _connection) = (folder, files, new(folder, isReadOnly: false, needsLogs));

    /// <summary>Opens the database in the given folder, or creates a new one there.</summary>
    /// <param name="files">Counts the writes.</param>
    /// <exception cref="DatabaseException">The database cannot be opened.</exception>
    public static RocksDatabase Open(string folder, DiskFiles? files = null) => new(folder, files ?? new());

    /// <summary>Opens a copy of a damaged database, from which the logs were left out.</summary>
    /// <exception cref="DatabaseException">The database cannot be opened.</exception>
    public static RocksDatabase OpenWithoutLogs(string folder) => new(folder, new(), needsLogs: false);

    public static bool Exists(string folder) => File.Exists(Path.Combine(folder, "CURRENT"));

    public override bool TryReopen()
    {
        _gate.EnterWriteLock();
        try
        {
            ObjectDisposedException.ThrowIf(_connection is null, this);
            _connection.Close();
            _connection = null;
            _connection = new(_folder, isReadOnly: false);
            return true;
        }
        catch (DatabaseException)
        {
            _connection = new(_folder, isReadOnly: true);
            return false;
        }
        finally
        {
            _gate.ExitWriteLock();
        }
    }

    public override void Write(StoreBatch batch, bool durable) => Use(connection =>
    {
        nint error = 0;
        var writes = LibRocksDb.CreateBatch();
        foreach (var write in batch)
        {
            if (write.IsDeletion)
            {
                LibRocksDb.Delete(writes, connection.FamilyOf(write.Table), write.Key, (nuint)write.Key.Length);
            }
            else
            {
                LibRocksDb.Put(writes, connection.FamilyOf(write.Table), write.Key, (nuint)write.Key.Length, write.Value, (nuint)write.Value.Length);
            }
        }

        LibRocksDb.Write(connection.Handle, durable ? Synced : Unsynced, writes, ref error);
        LibRocksDb.DestroyBatch(writes);
        LibRocksDb.ThrowIfFailed(error);
        _files.CountIndex(batch.Length, durable);
        return true;
    });

    public override byte[]? Get(StoreTable table, byte[] key) => Use(connection =>
    {
        nint error = 0;
        var found = LibRocksDb.Get(connection.Handle, Cached, connection.FamilyOf(table), key, (nuint)key.Length, out var length, ref error);
        LibRocksDb.ThrowIfFailed(error);
        var value = found is null ? null : new ReadOnlySpan<byte>(found, (int)length).ToArray();
        LibRocksDb.Free(found);
        return value;
    });

    public override void Scan(StoreTable table, byte[] start, byte[]? end, Func<ReadOnlySpan<byte>, ReadOnlySpan<byte>, bool> each) => Use(connection =>
    {
        var iterator = LibRocksDb.CreateIterator(connection.Handle, table == StoreTable.Structures ? Uncached : Cached, connection.FamilyOf(table));
        try
        {
            Scan(iterator, start, end, each);
            return true;
        }
        finally
        {
            LibRocksDb.DestroyIterator(iterator);
        }
    });

    /// <summary>Calls a function for the rows of a table from the last one backwards, until the function returns false or a row cannot be read.</summary>
    public void ScanBackwards(StoreTable table, Func<ReadOnlySpan<byte>, ReadOnlySpan<byte>, bool> each) => Use(connection =>
    {
        nuint keyLength = 0, length = 0;
        var iterator = LibRocksDb.CreateIterator(connection.Handle, Uncached, connection.FamilyOf(table));
        try
        {
            LibRocksDb.SeekToLast(iterator);
            while (LibRocksDb.IsValid(iterator) != 0
                && each(new(LibRocksDb.Key(iterator, &keyLength), (int)keyLength), new(LibRocksDb.Value(iterator, &length), (int)length)))
            {
                LibRocksDb.Previous(iterator);
            }

            return true;
        }
        finally
        {
            LibRocksDb.DestroyIterator(iterator);
        }
    });

    public override void Dispose()
    {
        _gate.EnterWriteLock();
        try
        {
            // RocksDB syncs its log once more when it closes.
            _files.CountIndex(0, isSynced: _connection is not null);
            _connection?.Close();
            _connection = null;
        }
        finally
        {
            _gate.ExitWriteLock();
        }
    }

    private static nint WriteOptions(bool sync)
    {
        var options = LibRocksDb.CreateWriteOptions();
        LibRocksDb.SetSync(options, Convert.ToByte(sync));
        return options;
    }

    private static nint ReadOptions(bool fillCache)
    {
        var options = LibRocksDb.CreateReadOptions();
        LibRocksDb.SetFillCache(options, Convert.ToByte(fillCache));
        return options;
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private static void Scan(nint iterator, byte[] start, byte[]? end, Func<ReadOnlySpan<byte>, ReadOnlySpan<byte>, bool> each)
    {
        nuint length = 0;
        for (LibRocksDb.Seek(iterator, start, (nuint)start.Length); LibRocksDb.IsValid(iterator) != 0; LibRocksDb.Next(iterator))
        {
            var key = new ReadOnlySpan<byte>(LibRocksDb.Key(iterator, &length), (int)length);
            if ((end is not null && key.SequenceCompareTo(end) >= 0) || !each(key, new(LibRocksDb.Value(iterator, &length), (int)length)))
            {
                return;
            }
        }

        // Without this check, a damaged file would look like the end of the table.
        nint error = 0;
        LibRocksDb.GetIteratorError(iterator, ref error);
        LibRocksDb.ThrowIfFailed(error);
    }

    private T Use<T>(Func<RocksConnection, T> call)
    {
        _gate.EnterReadLock();
        try
        {
            ObjectDisposedException.ThrowIf(_connection is null, this);
            return call(_connection);
        }
        finally
        {
            _gate.ExitReadLock();
        }
    }
}
