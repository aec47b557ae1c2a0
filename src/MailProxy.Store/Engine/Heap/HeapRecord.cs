namespace MailProxy.Store.Engine.Heap;

/// <summary>
/// The header of a record in a segment or a checkpoint: kind (4 octets), length (4), blob (8), checksum of the payload (4), and checksum of these fields (4).
/// The payload follows. Numbers are little-endian, and checksums are CRC-32C.
/// </summary>
/// <param name="Blob">The blob's number, or 0 in other records.</param>
internal readonly record struct HeapRecord(HeapRecordKind Kind, int Length, ulong Blob, uint Checksum)
{
    public const int HeadOctets = 24;

    public static HeapRecord Of(HeapRecordKind kind, ulong blob, ReadOnlySpan<byte> payload) => new(kind, payload.Length, blob, Crc32C.Of(payload));

    /// <summary>Reads a record's header. Returns null if it is incomplete or damaged.</summary>
    public static HeapRecord? Read(ReadOnlySpan<byte> head) =>
        head.Length >= HeadOctets && BinaryPrimitives.ReadUInt32LittleEndian(head[20..]) == Crc32C.Of(head[..20])
        && BinaryPrimitives.ReadInt32LittleEndian(head[4..]) is >= 0 and var length
            ? new((HeapRecordKind)BinaryPrimitives.ReadUInt32LittleEndian(head), length, BinaryPrimitives.ReadUInt64LittleEndian(head[8..]),
                BinaryPrimitives.ReadUInt32LittleEndian(head[16..]))
            : null;

    public void Write(Span<byte> head)
    {
        BinaryPrimitives.WriteUInt32LittleEndian(head, (uint)Kind);
        BinaryPrimitives.WriteInt32LittleEndian(head[4..], Length);
        BinaryPrimitives.WriteUInt64LittleEndian(head[8..], Blob);
        BinaryPrimitives.WriteUInt32LittleEndian(head[16..], Checksum);
        BinaryPrimitives.WriteUInt32LittleEndian(head[20..], Crc32C.Of(head[..20]));
    }

    public bool Matches(ReadOnlySpan<byte> payload) => payload.Length == Length && Crc32C.Of(payload) == Checksum;
}

/// <summary>The kinds of records. In a file, the values appear as the ASCII strings "BLOB" and "ROWS".</summary>
internal enum HeapRecordKind : uint
{
    Blob = 0x424F4C42,

    /// <summary>A <see cref="StoreBatch"/>. This record commits the blobs that precede it in the file.</summary>
    Rows = 0x53574F52,
}
