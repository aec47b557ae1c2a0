namespace MailProxy.Store.Engine.Heap;

/// <summary>
/// At startup, finds the batches that are in the heap but not in the database, and replays them. An empty database is first loaded from the last checkpoint.
/// Replaying a batch twice is harmless, because all later batches are replayed after it.
/// </summary>
internal sealed class HeapReplay(HeapFiles files, StoreDatabase database, ILogger logger)
{
    // While the database is rebuilt, progress is logged each time this many files have been read.
    private const int FilesPerLine = 100;

    private int _batches;

    /// <summary>Runs the replay, and returns the position at which the next record must be written.</summary>
    /// <exception cref="StoreUnusableException">The heap is damaged, or does not belong to the database.</exception>
    public HeapPlace Run()
    {
        var segments = files.Numbers(HeapFiles.Segment);
        var known = database.Get(StoreTable.Default, StoreKeys.HeapEnd);
        if (known is null && segments.Count == 0 && Directory.GetFiles(files.Folder).Length == 0)
        {
            return new(1, 0);
        }

        var checkpoint = files.Numbers(HeapFiles.Checkpoint).LastOrDefault();
        var end = known is null ? LoadCheckpoint(checkpoint) : HeapPlace.Read(known);
        var last = Math.Max(segments.LastOrDefault(), end.Segment);
        for (var number = end.Segment; number <= last; number++)
        {
            end = Replay(new(number, number == end.Segment ? end.Offset : 0), isLast: number == last, isRebuilding: known is null);
            if (number % FilesPerLine == 0)
            {
                logger.LogInformation("The index has segment {Number} of {Last}", number, last);
            }
        }

        using var batch = new StoreBatch();
        end.WriteAsEnd(batch);
        database.Write(batch, durable: true);
        if (_batches > 0)
        {
            logger.LogInformation("The index got {Count} batches from the heap", _batches);
        }

        return end;
    }

    private HeapPlace LoadCheckpoint(uint number)
    {
        if (number == 0)
        {
            return new(1, 0);
        }

        logger.LogInformation("The index is missing: it is built again from {Folder}", files.Folder);
        var path = files.PathOf(number, HeapFiles.Checkpoint);
        using var reader = new RecordReader(files.Disk, path);
        while (reader.MoveNext())
        {
            Apply(reader.TryReadPayload(out var rows) ? rows : throw Damaged(path, reader.Offset));
        }

        return reader.IsAtEnd ? new(number, 0) : throw Damaged(path, reader.End);
    }

    private HeapPlace Replay(HeapPlace from, bool isLast, bool isRebuilding)
    {
        var path = files.PathOf(from.Segment, HeapFiles.Segment);
        if (!File.Exists(path) && from.Offset == 0 && !isLast && File.Exists(files.PathOf(from.Segment, HeapFiles.Rows)))
        {
            path = files.PathOf(from.Segment, HeapFiles.Rows);
        }

        if (!File.Exists(path) || new FileInfo(path).Length < from.Offset)
        {
            throw new StoreUnusableException($"{path} is missing or too short for its index. Restore the whole mail folder from one backup.");
        }

        using var reader = new RecordReader(files.Disk, path, from.Offset);
        var end = from.Offset;
        var hasAllBlobs = true;
        while (reader.MoveNext())
        {
            if (reader.Record.Kind == HeapRecordKind.Blob)
            {
                // After a power failure, the last batch may be on the disk without its blobs.
                hasAllBlobs &= !isLast || reader.TryReadPayload(out _);
                continue;
            }

            // A batch that is followed by more data must have been synced and acknowledged. Such a batch is applied even if one of its blobs is damaged. The
            // damage is reported when the message is read.
            if (!reader.TryReadPayload(out var rows) || (!hasAllBlobs && reader.IsAtEnd))
            {
                break;
            }

            Apply(rows);
            (end, hasAllBlobs) = (reader.End, true);
        }

        if (end < new FileInfo(path).Length)
        {
            CutTail(isLast ? path : throw Damaged(path, end), end, isRebuilding);
        }

        // The last segment is synced, because the previous process may have ended between a write and its sync.
        if (isLast)
        {
            files.Disk.Sync(path);
        }

        return new(from.Segment, end);
    }

    private void CutTail(string path, long end, bool isRebuilding)
    {
        // While the database is rebuilt, an unfinished write looks the same as a damaged file. So a copy of the file is saved before its end is cut off.
        if (isRebuilding)
        {
            File.Copy(path, path + ".whole", overwrite: true);
            logger.LogWarning("{File} cannot be read from octet {Offset} on. That is normal after a crash. {File}.whole has all of it", path, end, path);
        }

        using var file = files.Disk.Open(path, FileAccess.ReadWrite);
        files.Disk.Truncate(file, end);
        logger.LogInformation("Removed the last run's unfinished write from the heap");
    }

    private void Apply(ReadOnlySpan<byte> rows)
    {
        using var batch = new StoreBatch();
        batch.Append(rows);
        database.Write(batch, durable: false);
        _batches++;
    }

    private static StoreUnusableException Damaged(string path, long offset) => new($"{path} is damaged at octet {offset}. Restore this file from a backup.");
}
