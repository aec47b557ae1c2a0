namespace MailProxy.Store.Engine.Heap;

/// <summary>The files in the folder <c>heap</c>. A file's name is a number of eight hexadecimal digits, and its extension shows the kind of file.</summary>
internal sealed class HeapFiles(StoreFolders folders) : IDisposable
{
    /// <summary>A segment: an append-only file with blobs and batches of database rows.</summary>
    public const string Segment = ".segment";

    /// <summary>A file with the batches of database rows that remain after a segment has been compacted.</summary>
    public const string Rows = ".rows";

    /// <summary>
    /// A snapshot of all database rows. To rebuild the database, load checkpoint N, then replay the batches of segment N and all later segments.
    /// </summary>
    public const string Checkpoint = ".checkpoint";

    // The maximum number of segments that stay open for reading.
    private const int OpenLimit = 128;

    private readonly Dictionary<uint, SafeFileHandle> _open = [];

    public DiskFiles Disk => folders.Files;

    public string Folder => folders.Heap;

    public string PathOf(uint number, string kind) => Path.Combine(Folder, number.ToString("x8", CultureInfo.InvariantCulture) + kind);

    /// <summary>The numbers of all files of one kind, in ascending order.</summary>
    public List<uint> Numbers(string kind) =>
    [
        .. Disk.List(Folder)
            .Select(name => name.Length == 8 + kind.Length && name.EndsWith(kind, StringComparison.Ordinal)
                && uint.TryParse(name[..8], NumberStyles.AllowHexSpecifier, null, out var number) ? number : 0)
            .Where(number => number > 0)
            .Order(),
    ];

    /// <summary>Returns the file that has the batches of a segment: the segment itself, or what its compaction has left.</summary>
    public string BatchesOf(uint segment) =>
        !File.Exists(PathOf(segment, Segment)) && File.Exists(PathOf(segment, Rows)) ? PathOf(segment, Rows) : PathOf(segment, Segment);

    /// <summary>Writes all rows of the database as the checkpoint with the given number.</summary>
    public void WriteCheckpoint(uint number, StoreDatabase database, CancellationToken stop) => WriteWhole(number, Checkpoint, writer =>
    {
        const int RowsPerScan = 10_000;
        foreach (var table in Enum.GetValues<StoreTable>())
        {
            for (byte[]? start = []; start is not null;)
            {
                stop.ThrowIfCancellationRequested();
                using var batch = new StoreBatch();
                start = database.ReadPage(table, start, RowsPerScan, batch, except: table == StoreTable.Default ? StoreKeys.HeapEnd : null);
                writer.Add(HeapRecordKind.Rows, 0, batch.Octets.Span);
            }
        }
    });

    /// <summary>Creates a segment, and makes its name durable.</summary>
    public RecordWriter CreateSegment(uint number)
    {
        var path = PathOf(number, Segment);
        var file = Disk.Create(path);
        try
        {
            Disk.SyncFolder(Folder);
            return new(Disk, file, 0, DirectFile.TryOpen(Disk, path));
        }
        catch
        {
            file.Dispose();
            Disk.Remove(path);
            throw;
        }
    }

    /// <summary>Opens a segment to append to it.</summary>
    public RecordWriter OpenSegment(HeapPosition end)
    {
        var path = PathOf(end.Segment, Segment);
        return new(Disk, Disk.Open(path, FileAccess.ReadWrite), end.Offset, DirectFile.TryOpen(Disk, path));
    }

    /// <summary>Writes a file of records atomically: the file gets its final name only when it is complete and durable.</summary>
    public void WriteWhole(uint number, string kind, Action<RecordWriter> write)
    {
        var draft = Path.Combine(Folder, "incomplete");
        Disk.Remove(draft);
        try
        {
            using var writer = new RecordWriter(Disk, Disk.Create(draft), 0);
            write(writer);
            writer.Flush();
            writer.Sync();
        }
        catch
        {
            Disk.Remove(draft);
            throw;
        }

        Disk.Rename(draft, PathOf(number, kind));
        Disk.SyncFolder(Folder);
    }

    /// <summary>Reads from a segment, and returns the number of octets. Returns null if the segment is gone.</summary>
    public int? Read(HeapPosition place, Span<byte> buffer)
    {
        SafeFileHandle? file;
        var isHeld = false;
        lock (_open)
        {
            if (!_open.TryGetValue(place.Segment, out file))
            {
                if ((file = Disk.TryOpen(PathOf(place.Segment, Segment))) is null)
                {
                    return null;
                }

                if (_open.Count == OpenLimit)
                {
                    Close(_open.Keys.ElementAt(RandomNumberGenerator.GetInt32(OpenLimit)));
                }

                _open.Add(place.Segment, file);
            }

            // The descriptor stays open until it is released, even if another thread disposes the handle.
            file.DangerousAddRef(ref isHeld);
        }

        try
        {
            return Disk.Read(file, buffer, place.Offset);
        }
        finally
        {
            file.DangerousRelease();
        }
    }

    public void RemoveSegment(uint number)
    {
        Disk.Remove(PathOf(number, Segment));
        lock (_open)
        {
            Close(number);
        }
    }

    public void Dispose()
    {
        lock (_open)
        {
            _open.Keys.ToList().ForEach(Close);
        }
    }

    private void Close(uint segment)
    {
        if (_open.Remove(segment, out var file))
        {
            file.Dispose();
        }
    }
}
