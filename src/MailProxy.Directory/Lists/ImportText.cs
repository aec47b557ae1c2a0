namespace MailProxy.Directory.Lists;

/// <summary>
/// Reads text in UTF-8, or in the encoding that its byte order mark names. Other bytes become U+FFFD, and an import refuses a value with it.
/// </summary>
public static class ImportText
{
    public const string NoMark = "is UTF-16 without a byte order mark; save it as UTF-8, or as UTF-16 with the mark";

    /// <summary>True for UTF-16 without a byte order mark, where one of the first two bytes is zero. Such a text is refused, not read.</summary>
    public static bool LacksMark(ReadOnlySpan<byte> octets) => octets is [0, not 0, ..] or [not 0, 0, ..];

    /// <summary>Returns all lines, without the byte order marks of files that were joined.</summary>
    internal static IEnumerable<string> AllLines(byte[] octets, Encoding encoding)
    {
        using var reader = new StreamReader(new MemoryStream(octets), encoding, detectEncodingFromByteOrderMarks: true);
        while (reader.ReadLine() is { } line)
        {
            yield return line.TrimStart('\uFEFF');
        }
    }

    /// <summary>Returns the lines with their numbers. Blank lines and comments (<c>#</c>) are left out.</summary>
    internal static IEnumerable<(int Number, string Line)> Lines(ReadOnlySpan<byte> octets) => AllLines(octets.ToArray(), Encoding.UTF8)
        .Select((line, index) => (index + 1, line)).Where(entry => entry.line.AsSpan().Trim() is [not '#', ..]);
}
