using MimeKit.IO;
using MimeKit.IO.Filters;
using MimeKit.Utils;

namespace MailProxy.Store.Mime;

/// <summary>Reads the body of a MIME part and decodes its transfer encoding.</summary>
internal static class DecodedPart
{
    /// <summary>Returns a part's transfer encoding, or null if the encoding is unknown.</summary>
    public static ContentEncoding? EncodingOf(MimeNode part) =>
        part.Kind == MimeNodeKind.Multipart || part.Field(HeaderId.ContentTransferEncoding) is not { Text.Length: > 0 } field ? ContentEncoding.Default
        : MimeUtils.TryParse(field.Text, out ContentEncoding encoding) ? encoding : null;

    public static bool IsEncoded(MimeNode part) => EncodingOf(part) is ContentEncoding.Base64 or ContentEncoding.QuotedPrintable or ContentEncoding.UUEncode;

    /// <summary>Opens a part's decoded body. A part with an unknown encoding is not decoded. Disposing the stream leaves the message open.</summary>
    public static Stream Open(Stream message, MimeNode part)
    {
        var octets = new BoundStream(message, part.HeaderEnd, part.End, leaveOpen: true);
        if (!IsEncoded(part))
        {
            return octets;
        }

        var encoding = EncodingOf(part)!.Value;
        var decoded = new FilteredStream(octets);
        if (encoding == ContentEncoding.QuotedPrintable)
        {
            // White space at the end of a quoted-printable line is removed, because it was added in transit (RFC 2045 6.7, rule 3).
            decoded.Add(new TrailingWhitespaceFilter());
        }

        decoded.Add(DecoderFilter.Create(encoding));
        return decoded;
    }

    /// <summary>Reads and discards up to <paramref name="most"/> octets. Returns how many there were, and whether one of them was NUL.</summary>
    public static (long Length, bool HasNul) Skip(Stream decoded, long most)
    {
        Span<byte> buffer = stackalloc byte[8_192];
        var (length, hasNul) = (0L, false);
        while (length < most && decoded.Read(buffer[..(int)Math.Min(buffer.Length, most - length)]) is > 0 and var read)
        {
            (length, hasNul) = (length + read, hasNul || buffer[..read].Contains((byte)0));
        }

        return (length, hasNul);
    }
}
