using System.IO.Compression;

namespace MailProxy.Store.Engine.Blobs;

/// <summary>Cuts a message into pieces so that other messages can share them (<see cref="SingleInstance"/>).</summary>
/// <param name="keep">Stores the decoded or compressed data of a piece, and returns the piece with the location of these data.</param>
internal sealed class PieceSplitter(Stream content, SingleInstance setting, PieceSplitter.Keep keep)
{
    /// <summary>The minimum size in octets of a shared body or part. Sharing a blob costs about 150 octets of database rows, and one lookup.</summary>
    public const int SharedFrom = 2_048;

    private readonly List<DraftPiece> _pieces = [];
    private long _done;

    public delegate DraftPiece Keep(DraftPiece piece, ReadOnlySpan<byte> octets);

    public List<DraftPiece> Split()
    {
        var buffer = ArrayPool<byte>.Shared.Rent(Base64Lines.MaxEncodedOctets);
        try
        {
            foreach ((var begin, var end) in SharedRanges().Where(range => range.End - range.Begin >= SharedFrom))
            {
                if (begin >= _done && end <= content.Length)
                {
                    AddUntil(begin, isShared: false, buffer);
                    AddEncodedUntil(end, buffer);
                    AddUntil(end, isShared: true, buffer);
                }
            }

            AddUntil(content.Length, isShared: false, buffer);
            return _pieces;
        }
        finally
        {
            ArrayPool<byte>.Shared.Return(buffer);
        }
    }

    // The header is never shared, because its trace fields differ for each delivery.
    private IEnumerable<(long Begin, long End)> SharedRanges() => setting == SingleInstance.Content
        ? [(MimeTreeReader.ReadHeaderEnd(content, CancellationToken.None), content.Length)]
        : Leaves(MimeTreeReader.Read(content, CancellationToken.None));

    private static IEnumerable<(long Begin, long End)> Leaves(MimeNode node) =>
        node.Children.Count == 0 ? [(node.HeaderEnd, node.End)] : node.Children.SelectMany(Leaves);

    private void AddUntil(long end, bool isShared, byte[] buffer)
    {
        while (_done < end)
        {
            var octets = Read(buffer, Math.Min(Piece.MaxOctets, end - _done));
            Add(octets, octets.Length, 0, isShared);
        }
    }

    // Decodes base64 text and adds it as pieces. Stops at the first piece for which encoding would not give back exactly the original text.
    private void AddEncodedUntil(long end, byte[] buffer)
    {
        if (setting != SingleInstance.Parts || Base64Lines.LineLengthOf(Read(buffer, Math.Min(256, end - _done))) is not { } lineLength)
        {
            return;
        }

        using var decoded = MemoryPool<byte>.Shared.Rent(Piece.MaxOctets);
        while (_done < end)
        {
            var lines = Base64Lines.WithoutBlankLines(Read(buffer, Math.Min(Base64Lines.EncodedOctets(lineLength), end - _done)));
            if (Base64Lines.Decode(lines, lineLength, decoded.Memory.Span) is not { } length)
            {
                return;
            }

            Add(decoded.Memory.Span[..length], lines.Length, lineLength, isShared: true);
        }
    }

    private void Add(ReadOnlySpan<byte> octets, int length, byte lineLength, bool isShared)
    {
        var piece = new DraftPiece(length, _done, octets.Length) { LineLength = lineLength, Digest = isShared ? SHA256.HashData(octets) : [] };
        _done += length;

        // The compressed form is used only if it is at least 10% smaller, because every read has to decompress it.
        using var compressed = MemoryPool<byte>.Shared.Rent(octets.Length);
        _pieces.Add(
            setting == SingleInstance.Parts && BrotliEncoder.TryCompress(octets, compressed.Memory.Span[..(octets.Length / 10 * 9)], out var written, 1, 18)
                ? keep(piece with { Compression = BlobCompression.Brotli }, compressed.Memory.Span[..written])
                : lineLength > 0 ? keep(piece, octets) : piece);
    }

    private Span<byte> Read(byte[] buffer, long length)
    {
        content.Position = _done;
        content.ReadExactly(buffer, 0, (int)length);
        return buffer.AsSpan(0, (int)length);
    }
}
