using System.Buffers.Text;

namespace MailProxy.Store.Engine.Blobs;

/// <summary>Base64 in lines of equal length, each with CRLF (RFC 2045 6.8). The last line may be shorter, and may lack its CRLF.</summary>
internal static class Base64Lines
{
    /// <summary>The encoded size of a piece with the shortest lines.</summary>
    public const int MaxEncodedOctets = DecodedOctets / 3 * 4 / MinLine * (MinLine + 2);

    // Lines of 64, 72 and 76 characters divide this size evenly, so an attachment gives the same blobs with each of them.
    private const int DecodedOctets = 57 * 54 * 64;
    private const int MinLine = 16;

    /// <summary>Returns the length of the first line, or null if the text cannot be such lines.</summary>
    public static byte? LineLengthOf(ReadOnlySpan<byte> text) =>
        text.IndexOf("\r\n"u8) is >= MinLine and <= byte.MaxValue and var length && length % 4 == 0 ? (byte)length : null;

    /// <summary>The number of a message's octets that make a whole piece.</summary>
    public static int EncodedOctets(byte lineLength) => DecodedOctets / (lineLength / 4 * 3) * (lineLength + 2);

    public static ReadOnlySpan<byte> WithoutBlankLines(ReadOnlySpan<byte> lines)
    {
        while (lines.EndsWith("\r\n\r\n"u8))
        {
            lines = lines[..^2];
        }

        return lines;
    }

    /// <summary>Decodes lines, and returns the number of octets. Returns null unless <see cref="Encode"/> gives exactly these lines back.</summary>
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

    /// <summary>Writes lines that all end with CRLF, and returns the number of their octets.</summary>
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
