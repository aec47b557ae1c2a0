namespace MailProxy.Store.Engine.Heap;

/// <summary>The records of one commit group in a file of the heap, as far as they can be read.</summary>
/// <param name="Blobs">The positions of the group's blobs, without the padding. The record is null where a header is bad.</param>
/// <param name="Rows">The group's rows, or null if they are damaged or missing.</param>
/// <param name="DamagedAt">The position of the first bad header, bad rows or cut record, or null. The payload of blobs is not checked.</param>
/// <param name="IsBeyondCrash">True if a crash cannot explain the damage, even at a file's end.</param>
internal sealed record HeapBatch(List<(long Offset, HeapRecord? Record)> Blobs, byte[]? Rows, long? DamagedAt, bool IsBeyondCrash)
{
    /// <summary>Reads all batches of a file, also those behind damage.</summary>
    /// <param name="until">The position at which a file ends that is still being written.</param>
    public static IEnumerable<HeapBatch> ReadAll(DiskFiles files, string path, long offset = 0, long until = long.MaxValue)
    {
        using var reader = new RecordReader(files, path, offset);
        var batch = new HeapBatch([], null, null, false);
        while (reader.End < until && !reader.IsAtEnd)
        {
            var at = reader.End;
            if (!reader.MoveNext())
            {
                batch = batch with { DamagedAt = batch.DamagedAt ?? at };
                if (!reader.IsAtBadHeader)
                {
                    break;
                }

                batch.Blobs.Add((at, null));
                batch = batch with { IsBeyondCrash = (reader.SkipBadHeader() && !reader.IsAtEnd) || batch.IsBeyondCrash };
            }
            else if (reader.Record.Kind != HeapRecordKind.Blob)
            {
                // No crash leaves unreadable rows with a right checksum.
                yield return reader.TryReadRows(out var rows) ? batch with { Rows = rows.ToArray() }
                    : batch with { DamagedAt = batch.DamagedAt ?? at, IsBeyondCrash = batch.IsBeyondCrash || reader.Record.Matches(rows) };
                batch = new([], null, null, false);
            }
            else if (reader.Record is not { Blob: 0, Length: < DirectFile.BlockOctets }
                || !reader.TryReadPayload(out var padding) || padding.ContainsAnyExcept((byte)0))
            {
                batch.Blobs.Add((at, reader.Record));
            }
        }

        if (batch.Blobs.Count > 0 || batch.DamagedAt is not null)
        {
            yield return batch with { DamagedAt = batch.DamagedAt ?? reader.End };
        }
    }
}
