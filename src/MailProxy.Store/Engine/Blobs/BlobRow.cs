using MailProxy.Store.Engine.Heap;

namespace MailProxy.Store.Engine.Blobs;

/// <summary>The database's record of a blob: an immutable block of message content.</summary>
/// <param name="Uses">The reference count: the number of message pieces that use the blob. The blob is deleted when the count reaches 0.</param>
/// <param name="Length">The number of stored octets.</param>
/// <param name="Place">The blob's position in the heap's files. Unused in PostgreSQL.</param>
/// <param name="Digest">The blob's key in the table <c>instances</c>, or an empty array if the blob cannot be shared.</param>
internal readonly record struct BlobRow(long Uses, int Length, BlobCompression Compression, HeapPosition Place, byte[] Digest)
{
    public const int FixedOctets = 13 + HeapPosition.Octets;

    public static BlobRow Read(ReadOnlySpan<byte> value) => new(
        BinaryPrimitives.ReadInt64LittleEndian(value), BinaryPrimitives.ReadInt32LittleEndian(value[8..]), (BlobCompression)value[12],
        HeapPosition.Read(value[13..]), value[FixedOctets..].ToArray());

    public byte[] Write()
    {
        var value = new byte[FixedOctets + Digest.Length];
        BinaryPrimitives.WriteInt64LittleEndian(value, Uses);
        BinaryPrimitives.WriteInt32LittleEndian(value.AsSpan(8), Length);
        value[12] = (byte)Compression;
        Place.Write(value.AsSpan(13));
        Digest.CopyTo(value, FixedOctets);
        return value;
    }
}

/// <summary>How a blob is compressed. The values are stored on the disk, so they must not change.</summary>
internal enum BlobCompression : byte
{
    None = 0,
    Brotli = 1,

    /// <summary>The block format of LZ4.</summary>
    Lz4 = 2,
}
