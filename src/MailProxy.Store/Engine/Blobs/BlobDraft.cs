using K4os.Compression.LZ4;

namespace MailProxy.Store.Engine.Blobs;

/// <summary>A message that is being received and will be stored as blobs.</summary>
/// <param name="compresses">True to compress a small message as a whole. Its parts then cannot be shared with other messages.</param>
internal sealed class BlobDraft(StoreFolders folders, IMessageAnalyzer analyzer, long maxOctets, bool compresses)
    : MessageDraft(folders, analyzer, maxOctets, Piece.MaxOctets)
{
    private const int CompressedFrom = 2 * 1024;

    // The maximum size in octets of a message that is compressed. Compressing a larger one would block the other sessions on the same thread for too long.
    private const int CompressedUntil = 64 * 1024;

    private List<DraftPiece>? _split;

    // The draft's file holds the message, followed by decoded or compressed copies of some pieces. This is the total size of those copies.
    private long _keptOctets;

    /// <summary>The pieces of the message, in their order.</summary>
    public IEnumerable<DraftPiece> Pieces => _split ?? WholePieces();

    /// <summary>Cuts the message into pieces that other messages can share.</summary>
    /// <exception cref="StoreFaultException">The draft's file cannot be read or written.</exception>
    public void Split(SingleInstance setting)
    {
        MustBeComplete();
        try
        {
            using var content = OpenContent();
            _split ??= new PieceSplitter(content, setting, Keep).Split();
        }
        catch (IOException error)
        {
            throw Fault = StoreFaultException.From(error, "splitting a message");
        }
    }

    public override async ValueTask CompleteAsync(CancellationToken cancellationToken)
    {
        await base.CompleteAsync(cancellationToken);
        if (!compresses || !IsInMemory || Size is < CompressedFrom or > CompressedUntil)
        {
            return;
        }

        // The compressed form is used only if it is at least 10% smaller, because every read has to decompress it.
        using var compressed = MemoryPool<byte>.Shared.Rent(Content.Length);
        if (LZ4Codec.Encode(Content, compressed.Memory.Span[..(Content.Length / 10 * 9)]) is > 0 and var length)
        {
            _split = [Keep(new(Content.Length, 0, 0) { Compression = BlobCompression.Lz4 }, compressed.Memory.Span[..length])];
        }
    }

    /// <summary>Returns the octets that a piece's blob stores.</summary>
    /// <param name="buffer">A buffer that is large enough for any blob.</param>
    public ReadOnlySpan<byte> OctetsOf(DraftPiece piece, Span<byte> buffer)
    {
        MustBeComplete();
        if (Spilled is not { } spilled)
        {
            return piece.Octets ?? Content.Slice((int)piece.Offset, piece.StoredLength);
        }

        return Folders.Files.Read(spilled.File, buffer[..piece.StoredLength], piece.Offset) == piece.StoredLength
            ? buffer[..piece.StoredLength] : throw new IOException($"{spilled.Path} has become shorter.");
    }

    private IEnumerable<DraftPiece> WholePieces()
    {
        for (long offset = 0; offset < Size; offset += Piece.MaxOctets)
        {
            var length = (int)Math.Min(Piece.MaxOctets, Size - offset);
            yield return new(length, offset, length);
        }
    }

    private DraftPiece Keep(DraftPiece piece, ReadOnlySpan<byte> octets)
    {
        if (Spilled is not { } spilled)
        {
            return piece with { StoredLength = octets.Length, Octets = octets.ToArray() };
        }

        var offset = Size + _keptOctets;
        Folders.Files.Write(spilled.File, octets, offset);
        _keptOctets += octets.Length;
        return piece with { StoredLength = octets.Length, Offset = offset };
    }
}

/// <summary>A piece of a message that has not been stored in a blob yet.</summary>
/// <param name="Length">The number of octets that this piece takes up in the message.</param>
/// <param name="Offset">The position of the blob's data in the draft. Unused if <see cref="Octets"/> is set.</param>
/// <param name="StoredLength">The size of the blob's data, after any decoding and compression.</param>
internal sealed record DraftPiece(int Length, long Offset, int StoredLength)
{
    public byte LineLength { get; init; }

    public BlobCompression Compression { get; init; }

    /// <summary>The SHA-256 digest of the uncompressed blob, or an empty array if the blob is not shared.</summary>
    public byte[] Digest { get; init; } = [];

    public byte[]? Octets { get; init; }
}
