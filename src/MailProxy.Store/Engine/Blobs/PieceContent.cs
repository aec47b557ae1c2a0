using System.IO.Compression;
using K4os.Compression.LZ4;

namespace MailProxy.Store.Engine.Blobs;

/// <summary>Puts a message together from its pieces. Only the piece that is being read is in memory.</summary>
internal sealed class PieceContent(Piece[] pieces, StoreDatabase database, IBlobStore blobs) : MessageContent(pieces.Sum(piece => (long)piece.Length))
{
    // The maximum number of attempts to read a blob. A read fails if compaction has just moved the blob. A blob moves at most once for each compacted segment,
    // so the second attempt nearly always succeeds.
    private const int Attempts = 5;

    private byte[]? _octets;
    private int _index;
    private long _start;

    /// <summary>True if a shared blob can be read, and still has the digest under which it is shared.</summary>
    /// <exception cref="DamagedContentException">The blob is damaged.</exception>
    public static bool Matches(IBlobStore blobs, ulong blob, BlobRow row, byte[] digest)
    {
        using var stored = MemoryPool<byte>.Shared.Rent(row.Length);
        var octets = stored.Memory.Span[..row.Length];
        if (!blobs.TryRead(blob, row, octets))
        {
            return false;
        }

        using var plain = MemoryPool<byte>.Shared.Rent(Piece.MaxOctets);
        return SHA256.HashData(row.Compression == BlobCompression.None ? octets : plain.Memory.Span[..Decompress(row.Compression, octets, plain.Memory.Span)])
            .AsSpan().SequenceEqual(digest);
    }

    protected override int ReadAt(long offset, Span<byte> buffer)
    {
        while (offset < _start)
        {
            Unload();
            _start -= pieces[--_index].Length;
        }

        while (offset >= _start + pieces[_index].Length)
        {
            Unload();
            _start += pieces[_index++].Length;
        }

        _octets ??= Load(pieces[_index]);
        var within = (int)(offset - _start);
        var count = Math.Min(buffer.Length, pieces[_index].Length - within);
        _octets.AsSpan(within, count).CopyTo(buffer);
        return count;
    }

    protected override void Dispose(bool disposing)
    {
        Unload();
        base.Dispose(disposing);
    }

    private byte[] Load(Piece piece)
    {
        for (var attempt = 0; attempt < Attempts && database.Get(StoreTable.Blobs, StoreKeys.Number(piece.Blob)) is { } value; attempt++)
        {
            var row = BlobRow.Read(value);
            var stored = ArrayPool<byte>.Shared.Rent(row.Length);
            if (blobs.TryRead(piece.Blob, row, stored.AsSpan(0, row.Length)))
            {
                return Restore(stored, row, piece);
            }

            ArrayPool<byte>.Shared.Return(stored);
        }

        throw new DamagedContentException($"Its blob {piece.Blob} is missing.");
    }

    // Decompresses a blob and encodes it in base64 again, as needed. Each step returns its input array to the pool.
    private static byte[] Restore(byte[] octets, BlobRow row, Piece piece)
    {
        var length = row.Length;
        if (row.Compression != BlobCompression.None)
        {
            var plain = ArrayPool<byte>.Shared.Rent(piece.Length);
            length = Decompress(row.Compression, octets.AsSpan(0, length), plain);
            ArrayPool<byte>.Shared.Return(octets);
            octets = plain;
        }

        if (piece.LineLength > 0)
        {
            var lines = ArrayPool<byte>.Shared.Rent(piece.Length + 2);
            length = Base64Lines.Encode(octets.AsSpan(0, length), piece.LineLength, lines);
            ArrayPool<byte>.Shared.Return(octets);
            octets = lines;
        }

        // A blob that is too short must be an error, because the rest of the pooled array may contain other users' mail.
        return length >= piece.Length ? octets : throw new DamagedContentException($"Its blob {piece.Blob} is too short.");
    }

    private static int Decompress(BlobCompression compression, ReadOnlySpan<byte> octets, Span<byte> plain) => compression switch
    {
        BlobCompression.Brotli when BrotliDecoder.TryDecompress(octets, plain, out var length) => length,
        BlobCompression.Lz4 when LZ4Codec.Decode(octets, plain) is >= 0 and var length => length,
        _ => throw new DamagedContentException("One of its blobs cannot be decompressed."),
    };

    private void Unload()
    {
        if (_octets is not null)
        {
            ArrayPool<byte>.Shared.Return(_octets);
            _octets = null;
        }
    }
}
