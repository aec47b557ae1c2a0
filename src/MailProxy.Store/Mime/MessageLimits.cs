namespace MailProxy.Store.Mime;

/// <summary>
/// The limits on what is derived from one message: its envelope, structure and preview, the text that SEARCH looks at, and what Sieve sees. They never apply
/// to the message itself. docs/store-imap.md lists them. Sizes are in octets.
/// </summary>
internal static class MessageLimits
{
    /// <summary>The number of parts, as in Dovecot (message-parser). The message itself and each multipart count as parts.</summary>
    public const int Parts = 10_000;

    /// <summary>The levels of nested parts, as in Dovecot. Ordinary mail has at most about ten.</summary>
    public const int Depth = 100;

    /// <summary>The size of one header field. If ENVELOPE or BODYSTRUCTURE shows the field, all fields with its name in one header share this size.</summary>
    public const int Field = 64 * 1024;

    /// <summary>The same for To, Cc and Bcc. It is enough for about 5,000 addresses.</summary>
    public const int RecipientField = 256 * 1024;

    /// <summary>When the fields that ENVELOPE and BODYSTRUCTURE show have this size together, no further part is read.</summary>
    public const int ShownFields = 2 * 1024 * 1024;

    /// <summary>The size of all other fields of a message and its parts. It is about ten times the header that Postfix accepts.</summary>
    public const int OtherFields = 1024 * 1024;

    /// <summary>A shorter field counts as this size, because each field also costs a few objects.</summary>
    public const int SmallestField = 32;

    /// <summary>The size of all addresses in one ENVELOPE or BODYSTRUCTURE, as they are sent. The six lists of one envelope always fit.</summary>
    public const int Addresses = 1024 * 1024;

    /// <summary>The parameters in a field. Most fields have a handful, but a long file name may be split into dozens (RFC 2231).</summary>
    public const int Parameters = 1_000;

    /// <summary>The tags in Content-Language.</summary>
    public const int Languages = 100;

    /// <summary>The decoded size of one part's text.</summary>
    public const int PartText = 4 * 1024 * 1024;

    /// <summary>The decoded size of the texts of all parts.</summary>
    public const int Text = 8 * 1024 * 1024;

    /// <summary>The start of the text from which the preview is made. The CSS styles of a newsletter often take 30 KB.</summary>
    public const int PreviewText = 128 * 1024;

    /// <summary>The HTML tags in that text. For each closing tag, MimeKit looks through all open tags.</summary>
    public const int PreviewTags = 2_000;

    public static int OfField(HeaderId id) => id is HeaderId.To or HeaderId.Cc or HeaderId.Bcc ? RecipientField : Field;
}
