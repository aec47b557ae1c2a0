using System.Numerics;

namespace MailProxy.Store.Engine.Heap;

/// <summary>A position in the heap.</summary>
internal readonly record struct HeapPosition(uint Segment, long Offset)
{
    public const int Octets = 12;

    public static HeapPosition Read(ReadOnlySpan<byte> value) =>
        new(BinaryPrimitives.ReadUInt32LittleEndian(value), BinaryPrimitives.ReadInt64LittleEndian(value[4..]));

    public bool IsBefore(HeapPosition other) => Segment != other.Segment ? Segment < other.Segment : Offset < other.Offset;

    public void Write(Span<byte> value)
    {
        BinaryPrimitives.WriteUInt32LittleEndian(value, Segment);
        BinaryPrimitives.WriteInt64LittleEndian(value[4..], Offset);
    }

    /// <summary>Adds a row to a batch. The row says that the database has all of the heap's batches before this position.</summary>
    public void WriteAsEnd(StoreBatch batch)
    {
        Span<byte> value = stackalloc byte[Octets];
        Write(value);
        batch.Put(StoreTable.Default, StoreKeys.HeapEnd, value);
    }
}
