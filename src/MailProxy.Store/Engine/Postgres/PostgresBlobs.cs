using MailProxy.Store.Engine.Blobs;
using MailProxy.Store.Engine.Heap;

namespace MailProxy.Store.Engine.Postgres;

/// <summary>Keeps each blob as a row of the table <c>octets</c>. The rows are written in the transaction of their commit group.</summary>
internal sealed class PostgresBlobs(PostgresTables database) : IBlobStore, IDisposable
{
    // When this many octets are buffered, the rows are sent without waiting for the end of the commit group. So a large message need not fit into memory.
    private const int SendOctets = 4 << 20;

    private readonly StoreBatch _rows = new();

    public void Begin()
    {
        database.BeginGroup();
        _rows.Clear();
    }

    public HeapPosition Add(ulong blob, ReadOnlySpan<byte> octets)
    {
        if (_rows.Length > SendOctets)
        {
            database.WriteAhead(_rows);
            _rows.Clear();
        }

        _rows.Put(StoreTable.Octets, StoreKeys.Number(blob), octets);
        return default;
    }

    public void TakeBack(IReadOnlyList<(ulong Blob, BlobRow Row)> blobs)
    {
        foreach ((var blob, var row) in blobs)
        {
            Delete(blob, row);
        }
    }

    public void Delete(ulong blob, BlobRow row) => _rows.Delete(StoreTable.Octets, StoreKeys.Number(blob));

    public void Write(StoreBatch batch, bool durable)
    {
        _rows.Append(batch.Octets.Span);
        database.WriteGroup(_rows, durable);
    }

    // There is nothing to undo, because the connection is not used again after a failed write.
    public void Rollback()
    {
    }

    public bool TryRead(ulong blob, BlobRow row, Span<byte> octets)
    {
        var value = database.Get(StoreTable.Octets, StoreKeys.Number(blob));
        return value?.Length == octets.Length && value.AsSpan().TryCopyTo(octets);
    }

    public void Dispose() => _rows.Dispose();
}
