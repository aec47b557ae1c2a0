using MimeKit.Text;

namespace MailProxy.Store.Mime;

/// <summary>The first words of a message's text, for lists of messages (RFC 8970).</summary>
internal static class MessagePreview
{
    // RFC 8970 3.3 advises 200 characters.
    private const int Length = 200;

    // Only this many octets of the text are read. The CSS styles of a newsletter often take 30 KB.
    private const int ReadLimit = 128 * 1024;

    /// <summary>Returns the preview, or an empty string if the message has no text.</summary>
    public static string Of(Stream content, MimeNode tree)
    {
        var texts = tree.Leaves.Where(part => !IsAttachment(part)).ToList();
        if ((texts.Find(part => part.Type?.IsMimeType("text", "plain") != false) ?? texts.Find(IsHtml)) is not { } first)
        {
            return "";
        }

        using var decoded = DecodedPart.Open(content, first);
        var octets = new byte[Math.Min(first.Size, ReadLimit)];
        var read = octets.AsSpan(0, decoded.ReadAtLeast(octets, octets.Length, throwOnEndOfStream: false));

        // A long text is cut at a space, so that no character is split.
        var text = MimeCharsets.Decode(read.Length == ReadLimit && read.LastIndexOfAny(" \n"u8) is > 0 and var end ? read[..end] : read, first.Type?.Charset);
        TextPreviewer previewer = IsHtml(first) ? new HtmlTextPreviewer() : new PlainTextPreviewer();
        previewer.MaximumPreviewLength = Length;
        return string.Concat(previewer.GetPreviewText(text).Where(letter => !char.IsControl(letter)));
    }

    private static bool IsHtml(MimeNode part) => part.Type?.IsMimeType("text", "html") == true;

    private static bool IsAttachment(MimeNode part) =>
        part.Field(HeaderId.ContentDisposition)?.Value.StartsWith("attachment", StringComparison.OrdinalIgnoreCase) == true;
}
