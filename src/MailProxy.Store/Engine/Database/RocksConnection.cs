using System.Runtime.InteropServices;

namespace MailProxy.Store.Engine.Database;

/// <summary>An open RocksDB database, with the store's options. Each table of the store is a column family.</summary>
internal sealed unsafe class RocksConnection
{
    // Write buffers are small, because there are many: each table can fill two or more, and a process can run several stores.
    private const uint WriteBufferOctets = 8 << 20;
    private const uint AllWriteBuffersOctets = 64 << 20;
    private const uint BlockCacheOctets = 32 << 20;
    private const uint ScannedBlockOctets = 32 << 10; // SELECT and SEARCH read many rows in order, and each block costs a read
    private const uint WalOctets = 128 << 20; // limits the log that is replayed after a crash
    private const int OpenFiles = 512;
    private const uint LogOctets = 4 << 20;
    private const uint LogFiles = 3;
    private const int FilterBitsPerKey = 10;
    private const int NoCompression = 0;

    private static readonly string[] TableNames = [.. Enum.GetNames<StoreTable>().Select(name => name.ToLowerInvariant())];

    private readonly nint[] _families;

    /// <summary>Opens the database in the given folder, or creates a new one there.</summary>
    /// <exception cref="DatabaseException">The database cannot be opened.</exception>
    /// <param name="needsLogs">False to open the table files although the logs that belong to them are gone.</param>
    public RocksConnection(string folder, bool isReadOnly, bool needsLogs = true)
    {
        var options = DatabaseOptions();

        // Without these options, RocksDB skips a log that is missing or short, and replays the later ones.
        LibRocksDb.SetChainLogs(options, Convert.ToByte(needsLogs));
        LibRocksDb.SetListLogs(options, Convert.ToByte(needsLogs));

        // RocksDB opens a database only if the caller names all its tables. The names are read from the disk, because a newer version of the store may have
        // added tables. This older version must still open such a database, to read the layout's number and report that the layout is too new.
        string[] names = [.. TableNames.Union(ListFamilies(options, folder), StringComparer.Ordinal)];
        var cache = LibRocksDb.CreateCache(BlockCacheOctets);
        var familyOptions = names.Select((_, index) => FamilyOptions(cache, (StoreTable)index)).ToArray();
        _families = new nint[names.Length];
        nint error = 0;
        Handle = isReadOnly
            ? LibRocksDb.OpenReadOnly(options, folder, names.Length, names, familyOptions, _families, 0, ref error)
            : LibRocksDb.Open(options, folder, names.Length, names, familyOptions, _families, ref error);

        // These handles can be freed now. RocksDB has copied the options, and keeps the cache alive until the database closes.
        Array.ForEach([options, .. familyOptions], LibRocksDb.DestroyOptions);
        LibRocksDb.DestroyCache(cache);
        LibRocksDb.ThrowIfFailed(error);
    }

    public nint Handle { get; }

    /// <summary>Lets RocksDB make a new list of the table files that it can read. It moves the other files to the folder <c>lost</c>.</summary>
    /// <exception cref="DatabaseException">The list cannot be made.</exception>
    public static void Relist(string folder)
    {
        nint error = 0;
        var options = DatabaseOptions();
        LibRocksDb.Repair(options, folder, ref error);
        LibRocksDb.DestroyOptions(options);
        LibRocksDb.ThrowIfFailed(error);
    }

    public nint FamilyOf(StoreTable table) => _families[(int)table];

    /// <summary>Must be called exactly once, and not during a read or write.</summary>
    public void Close()
    {
        Array.ForEach(_families, LibRocksDb.DestroyFamily);
        LibRocksDb.Close(Handle);
    }

    private static nint DatabaseOptions()
    {
        var options = LibRocksDb.CreateOptions();
        LibRocksDb.SetCreateIfMissing(options, 1);
        LibRocksDb.SetCreateMissingFamilies(options, 1);
        LibRocksDb.SetMaxOpenFiles(options, OpenFiles);
        LibRocksDb.SetMaxTotalWalSize(options, WalOctets);
        LibRocksDb.SetAllWriteBuffersSize(options, AllWriteBuffersOctets);
        LibRocksDb.SetMaxLogFileSize(options, LogOctets);
        LibRocksDb.SetKeptLogFiles(options, LogFiles);
        return options;
    }

    private static nint FamilyOptions(nint cache, StoreTable table)
    {
        var blocks = LibRocksDb.CreateTableOptions();
        LibRocksDb.SetBlockCache(blocks, cache);
        LibRocksDb.SetFilter(blocks, LibRocksDb.CreateBloomFilter(FilterBitsPerKey));
        if (table is StoreTable.Messages or StoreTable.Structures)
        {
            LibRocksDb.SetBlockSize(blocks, ScannedBlockOctets);
        }

        var options = LibRocksDb.CreateOptions();
        LibRocksDb.SetWriteBufferSize(options, WriteBufferOctets);
        LibRocksDb.SetTableOptions(options, blocks);
        LibRocksDb.DestroyTableOptions(blocks);

        // Rows of the table "unsynced" live for about a second, so they are not worth compressing. RocksDB flushes the table only when three write buffers are
        // full. By then, most rows have been deleted.
        if (table == StoreTable.Unsynced)
        {
            LibRocksDb.SetCompression(options, NoCompression);
            LibRocksDb.SetMinWriteBuffersToMerge(options, 3);
            LibRocksDb.SetMaxWriteBuffers(options, 5);
        }

        return options;
    }

    // Errors are ignored here. Either the database does not exist yet, or opening it reports the same error.
    private static string[] ListFamilies(nint options, string folder)
    {
        nint error = 0;
        var list = LibRocksDb.ListFamilies(options, folder, out var count, ref error);
        var names = Array.ConvertAll(new ReadOnlySpan<nint>(list, (int)count).ToArray(), name => Marshal.PtrToStringUTF8(name)!);
        LibRocksDb.DestroyFamilyList(list, count);
        LibRocksDb.Free((void*)error);
        return names;
    }
}
