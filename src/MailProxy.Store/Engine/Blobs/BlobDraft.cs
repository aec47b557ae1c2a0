namespace MailProxy.Store.Engine.Blobs;

/// <summary>A draft that becomes blobs.</summary>
internal sealed class BlobDraft(StoreFolders folders, IMessageAnalyzer analyzer, long maxOctets) : MessageDraft(folders, analyzer, maxOctets, Piece.MaxOctets)
{
    /// <summary>The pieces of the message, in their order.</summary>
    public IEnumerable<DraftPiece> Pieces
    {
        get
        {
            for (long offset = 0; offset < Size; offset += Piece.MaxOctets)
            {
                var length = (int)Math.Min(Piece.MaxOctets, Size - offset);
                yield return new(length, offset, length);
            }
        }
    }

    /// <summary>Returns the octets that a piece's blob stores.</summary>
    /// <param name="buffer">Room for the octets of any blob.</param>
    public ReadOnlySpan<byte> OctetsOf(DraftPiece piece, Span<byte> buffer)
    {
        MustBeComplete();
        if (Spilled is not { } spilled)
        {
            return Content.Slice((int)piece.Offset, piece.StoredLength);
        }

        return Folders.Files.Read(spilled.File, buffer[..piece.StoredLength], piece.Offset) == piece.StoredLength
            ? buffer[..piece.StoredLength] : throw new IOException($"{spilled.Path} has become shorter.");
    }
}

/// <summary>A piece that has no blob yet.</summary>
/// <param name="Length">The number of octets in the message.</param>
/// <param name="Offset">The position of the blob's octets in the draft.</param>
/// <param name="StoredLength">The number of the blob's octets.</param>
internal sealed record DraftPiece(int Length, long Offset, int StoredLength);
