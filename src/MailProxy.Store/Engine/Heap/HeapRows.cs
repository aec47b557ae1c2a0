using MailProxy.Store.Engine.Blobs;

namespace MailProxy.Store.Engine.Heap;

/// <summary>
/// The payload of a record of rows. A right checksum does not prove that this store wrote it: behind a bad header, a repair may find a record inside a
/// message.
/// </summary>
internal static class HeapRows
{
    /// <summary>True if the payload is a batch for tables that exist, and the rows that a repair reads are complete.</summary>
    public static bool AreReadable(ReadOnlySpan<byte> rows)
    {
        var reader = new StoreBatch.BatchReader(rows);
        while (reader.HasWholeWrite && reader.MoveNext())
        {
            if (!Enum.IsDefined(reader.Current.Table) || reader.Current is { Table: StoreTable.Blobs, IsDeletion: false, Value.Length: < BlobRow.FixedOctets })
            {
                return false;
            }
        }

        return reader.IsAtEnd;
    }

    /// <summary>Writes readable rows to the index. Only the replay itself says how far it has come, so such a row is left out.</summary>
    public static void Apply(ReadOnlySpan<byte> rows, StoreDatabase database)
    {
        using var batch = new StoreBatch();
        foreach (var write in new StoreBatch.BatchReader(rows))
        {
            if (write.IsDeletion)
            {
                batch.Delete(write.Table, write.Key);
            }
            else if (write.Table != StoreTable.Default || !write.Key.SequenceEqual(StoreKeys.HeapEnd))
            {
                batch.Put(write.Table, write.Key, write.Value);
            }
        }

        database.Write(batch, durable: false);
    }
}
