using MimeKit.Text;

namespace MailProxy.Store.Mime;

/// <summary>The first words of a message's text, for lists of messages (RFC 8970).</summary>
internal static class MessagePreview
{
    // RFC 8970 3.3 advises 200 characters.
    private const int Length = 200;

    /// <summary>Returns the preview, or an empty string if the message has no text.</summary>
    public static string Of(Stream content, MimeNode tree)
    {
        var texts = tree.Leaves.Where(part => !IsAttachment(part)).ToList();
        if ((texts.Find(part => part.Type?.Is("text", "plain") != false) ?? texts.Find(IsHtml)) is not { } first)
        {
            return "";
        }

        var text = new PartTexts(content).Of(first, MessageLimits.PreviewText);
        TextPreviewer previewer = IsHtml(first) ? new HtmlTextPreviewer() : new PlainTextPreviewer();
        previewer.MaximumPreviewLength = Length;
        return string.Concat(previewer.GetPreviewText(IsHtml(first) ? FirstTags(text) : text).Where(letter => !char.IsControl(letter)));
    }

    private static string FirstTags(string html)
    {
        var tags = 0;
        for (var at = 0; at < html.Length; at++)
        {
            if (html[at] == '<' && ++tags > MessageLimits.PreviewTags)
            {
                return html[..at];
            }
        }

        return html;
    }

    private static bool IsHtml(MimeNode part) => part.Type?.Is("text", "html") == true;

    private static bool IsAttachment(MimeNode part) =>
        part.Field(HeaderId.ContentDisposition)?.Unfolded.StartsWith("attachment", StringComparison.OrdinalIgnoreCase) == true;
}
