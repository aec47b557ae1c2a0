using System.Buffers.Text;

namespace MailProxy.Store.Engine.Blobs;

/// <summary>
/// Encodes and decodes base64 in lines of equal length that end with CRLF (RFC 2045 6.8). The last line may be shorter, and may lack its CRLF.
/// </summary>
internal static class Base64Lines
{
    /// <summary>
    /// The maximum size of one piece of a message in base64. The value assumes the shortest allowed lines, because they need the most CRLFs.
    /// </summary>
    public const int MaxEncodedOctets = DecodedOctets / 3 * 4 / MinLine * (MinLine + 2);

    // The decoded size of a full piece. In base64, this size fills whole lines, whether a line has 64, 72 or 76 characters. So the same attachment gives the
    // same blobs with each of these line lengths.
    private const int DecodedOctets = 57 * 54 * 64;
    private const int MinLine = 16;

    /// <summary>Returns the length of the first line, or null if that is not a supported length for base64 lines.</summary>
    public static byte? LineLengthOf(ReadOnlySpan<byte> text) =>
        text.IndexOf("\r\n"u8) is >= MinLine and <= byte.MaxValue and var length && length % 4 == 0 ? (byte)length : null;

    /// <summary>Returns the size of a full piece in base64 with the given line length, including CRLFs.</summary>
    public static int EncodedOctets(byte lineLength) => DecodedOctets / (lineLength / 4 * 3) * (lineLength + 2);

    public static ReadOnlySpan<byte> WithoutBlankLines(ReadOnlySpan<byte> lines)
    {
        while (lines.EndsWith("\r\n\r\n"u8))
        {
            lines = lines[..^2];
        }

        return lines;
    }

    /// <summary>Decodes lines, and returns the decoded length. Returns null if <see cref="Encode"/> would not reproduce the lines exactly.</summary>
    public static int? Decode(ReadOnlySpan<byte> lines, byte lineLength, Span<byte> decoded)
    {
        if (Base64.DecodeFromUtf8(lines, decoded, out _, out var length) != OperationStatus.Done || length == 0)
        {
            return null;
        }

        using var again = MemoryPool<byte>.Shared.Rent((2 * lines.Length) + 8);
        var encoded = again.Memory.Span[..Encode(decoded[..length], lineLength, again.Memory.Span)];
        return encoded.StartsWith(lines) && encoded.Length - lines.Length <= 2 ? length : null;
    }

    /// <summary>Encodes octets as lines that all end with CRLF, and returns the encoded length.</summary>
    public static int Encode(ReadOnlySpan<byte> decoded, byte lineLength, Span<byte> lines)
    {
        var (perLine, at) = (lineLength / 4 * 3, 0);
        for (; !decoded.IsEmpty; decoded = decoded[Math.Min(perLine, decoded.Length)..])
        {
            Base64.EncodeToUtf8(decoded[..Math.Min(perLine, decoded.Length)], lines[at..], out _, out var written);
            "\r\n"u8.CopyTo(lines[(at + written)..]);
            at += written + 2;
        }

        return at;
    }
}
