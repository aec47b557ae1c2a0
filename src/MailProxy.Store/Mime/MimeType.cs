namespace MailProxy.Store.Mime;

/// <summary>The type of a part (RFC 2045 5), with the parameters that are needed to read the part. Each char stands for one octet.</summary>
internal sealed record MimeType(string MediaType, string MediaSubtype, string? Boundary = null, string? Charset = null)
{
    // MimeKit's time for a field grows with the square of its length.
    private const int ShortField = 512;

    private static readonly SearchValues<char> Token =
        SearchValues.Create("ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789!#$%&'*+-.^_`{|}~");

    public static MimeType PlainText { get; } = new("text", "plain");

    public static MimeType Message { get; } = new("message", "rfc822");

    public static MimeType Octets { get; } = new("application", "octet-stream");

    /// <summary>True if the field has too many parameters, so that the boundary or the character set may be missing.</summary>
    public bool IsCut { get; private init; }

    public bool IsWholeMessage => Is("message", "rfc822") || Is("message", "global");

    /// <summary>Reads Content-Type. An invalid type counts as plain text (RFC 2045 5.2), unless the field shows that the part is a file.</summary>
    public static MimeType Of(HeaderField field)
    {
        // The part numbers in stored structures depend on how MimeKit reads odd boundaries. MimeKit gets no encoded parameter, because it remembers the name of
        // every character set for ever.
        var raw = field.Raw;
        if (raw.Length <= ShortField && Ascii.IsValid(raw) && !raw.Contains((byte)'*') && raw.IndexOf("=?"u8) < 0
            && ContentType.TryParse(raw.ToArray(), out var parsed))
        {
            return new(parsed.MediaType, parsed.MediaSubtype, parsed.Boundary, parsed.Charset);
        }

        var parameters = MimeParameterReader.Read(field.Unfolded);
        var words = parameters.Value.Split('/', 3);
        var media = words[0].ToLowerInvariant();
        var type = words.Length > 1 && IsToken(words[0]) && IsToken(words[1]) ? new(words[0], words[1])
            : media is "application" or "image" or "audio" or "video" || (media != "text" && parameters.Text("name") is not null) ? Octets
            : PlainText;
        return type with
        {
            Boundary = parameters.Octets("boundary") ?? parameters.Text("boundary"),
            Charset = parameters.Text("charset"),
            IsCut = parameters.IsCut,
        };
    }

    /// <summary>Compares the type. Without a subtype, every subtype matches.</summary>
    public bool Is(string type, string? subtype = null) =>
        MediaType.Equals(type, StringComparison.OrdinalIgnoreCase) && (subtype is null || MediaSubtype.Equals(subtype, StringComparison.OrdinalIgnoreCase));

    private static bool IsToken(string word) => word.Length > 0 && !word.AsSpan().ContainsAnyExcept(Token);
}
