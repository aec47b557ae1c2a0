using MailProxy.Store.Engine.Heap;

namespace MailProxy.Store.Engine.Blobs;

/// <summary>What the database knows about a blob. A blob's octets never change.</summary>
/// <param name="Uses">The number of pieces that refer to the blob. The blob is deleted with its last use.</param>
/// <param name="Length">The number of stored octets.</param>
/// <param name="Place">The blob's record in the heap. Unused in PostgreSQL.</param>
/// <param name="Digest">The blob's key in the table <c>instances</c>, or an empty array if other messages cannot find the blob.</param>
internal readonly record struct BlobRow(long Uses, int Length, BlobCompression Compression, HeapPlace Place, byte[] Digest)
{
    private const int FixedOctets = 13 + HeapPlace.Octets;

    public static BlobRow Read(ReadOnlySpan<byte> value) => new(
        BinaryPrimitives.ReadInt64LittleEndian(value), BinaryPrimitives.ReadInt32LittleEndian(value[8..]), (BlobCompression)value[12],
        HeapPlace.Read(value[13..]), value[FixedOctets..].ToArray());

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

/// <summary>How a blob is compressed. The numbers are on the disk, so they must not change.</summary>
internal enum BlobCompression : byte
{
    None = 0,
    Brotli = 1,

    /// <summary>The block format of LZ4.</summary>
    Lz4 = 2,
}
