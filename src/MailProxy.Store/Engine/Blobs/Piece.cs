namespace MailProxy.Store.Engine.Blobs;

/// <summary>A contiguous section of a message. A message's content is the concatenation of its pieces.</summary>
/// <param name="Blob">The id of the blob that stores the piece's data.</param>
/// <param name="Length">The number of octets that this piece takes up in the message.</param>
/// <param name="LineLength">0 if the blob's data appear in the message unchanged. Otherwise, they appear in base64, in lines of this length.</param>
internal readonly record struct Piece(ulong Blob, int Length, byte LineLength)
{
    /// <summary>The maximum size of a blob. A reader needs one piece in memory at a time.</summary>
    public const int MaxOctets = 256 * 1024;

    private const int Octets = 13;

    public static byte[] Write(IReadOnlyList<Piece> pieces)
    {
        var value = new byte[pieces.Count * Octets];
        for (var i = 0; i < pieces.Count; i++)
        {
            var piece = value.AsSpan(i * Octets);
            BinaryPrimitives.WriteUInt64LittleEndian(piece, pieces[i].Blob);
            BinaryPrimitives.WriteInt32LittleEndian(piece[8..], pieces[i].Length);
            piece[12] = pieces[i].LineLength;
        }

        return value;
    }

    public static Piece[] Read(ReadOnlySpan<byte> value)
    {
        var pieces = new Piece[value.Length / Octets];
        for (var i = 0; i < pieces.Length; i++)
        {
            var piece = value[(i * Octets)..];
            pieces[i] = new(BinaryPrimitives.ReadUInt64LittleEndian(piece), BinaryPrimitives.ReadInt32LittleEndian(piece[8..]), piece[12]);
        }

        return pieces;
    }
}
