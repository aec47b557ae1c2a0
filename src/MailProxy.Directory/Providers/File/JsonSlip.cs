namespace MailProxy.Directory.Providers.File;

/// <summary>
/// Recognises common mistakes in JSON files, which come from editors, chats, spreadsheets and templates. The descriptions quote nothing from the file, because
/// it may contain passwords.
/// </summary>
public static class JsonSlip
{
    private static readonly SearchValues<byte> Blanks = SearchValues.Create(" \t\r\n"u8);

    /// <summary>
    /// Returns the reason why a file cannot be JSON, or null if no reason was found. The reason is worded to follow the words "the file" in a message.
    /// </summary>
    public static string? Find(ReadOnlySpan<byte> beginning)
    {
        if (beginning is [0xFF, 0xFE, ..] or [0xFE, 0xFF, ..] or [0, ..] or [_, 0, ..])
        {
            return "is saved as UTF-16; save it as UTF-8";
        }

        var text = WithoutMark(beginning);
        var start = text.IndexOfAnyExcept(Blanks);
        return start < 0 ? "is empty" : text[start..] switch
        {
            var rest when rest.StartsWith("```"u8) => "begins with the code fence of a page that it was copied from (```); take it out, and the one at the end",
            var rest when rest.StartsWith("---"u8) => "begins like YAML; write it as JSON",
            var rest when rest.StartsWith("<!"u8) || rest.StartsWith("<html"u8) => "is a web page: what was saved is perhaps an error page",
            var rest when rest.StartsWith("PK\u0003\u0004"u8) => "is a ZIP archive or a spreadsheet; save it as text",
            [not ((byte)'{' or (byte)'[' or (byte)'/' or (byte)'"'), ..] =>
                "does not begin with {; is it YAML, or a passwd-file or a table, which 'mailproxy import' reads?",
            _ => null,
        };
    }

    /// <summary>Returns a description of the text at a syntax error, or null if the error is not a common mistake.</summary>
    public static string? FindAt(ReadOnlySpan<byte> rest) => rest switch
    {
        _ when rest.StartsWith("\u201C"u8) || rest.StartsWith("\u201D"u8) || rest.StartsWith("\u201E"u8) || rest.StartsWith("\u2018"u8)
            || rest.StartsWith("\u2019"u8)
            || rest.StartsWith("\u00AB"u8) || rest.StartsWith("\u00BB"u8) => "a typographic quotation mark, as word processors write it; JSON's is \"",
        _ when rest.StartsWith("'"u8) => "an apostrophe; JSON's quotation mark is \"",
        _ when rest.StartsWith("\u00A0"u8) || rest.StartsWith("\u200B"u8) || rest.StartsWith("\uFEFF"u8) =>
            "an invisible character, as web pages have them (no-break space, byte order mark); write an ordinary space",
        _ when rest.StartsWith("{{"u8) || rest.StartsWith("{%"u8) || rest.StartsWith("${"u8) || rest.StartsWith("<%"u8) =>
            "a template's placeholder that was not replaced",
        _ when rest.StartsWith("#"u8) || rest.StartsWith(";"u8) => "a comment begins with // in this file",
        _ when rest.StartsWith("```"u8) => "the code fence of a page that it was copied from (```); take it out",
        _ when rest.StartsWith("<<<<<<<"u8) || rest.StartsWith("======="u8) || rest.StartsWith(">>>>>>>"u8) => "the mark of a merge conflict",
        _ when rest.StartsWith("True"u8) || rest.StartsWith("False"u8) || rest.StartsWith("None"u8) => "JSON writes true, false and null in small letters",
        _ => null,
    };

    internal static ReadOnlySpan<byte> WithoutBlanks(ReadOnlySpan<byte> text) => text.TrimStart(" \t\r\n,:"u8);

    /// <summary>Skips a byte order mark, which editors on Windows write (RFC 8259 8.1).</summary>
    private static ReadOnlySpan<byte> WithoutMark(ReadOnlySpan<byte> text) => text.StartsWith("\uFEFF"u8) ? text[3..] : text;
}
