namespace MailProxy.Directory.Import;

/// <summary>
/// Reads text in UTF-8, or in the encoding that its byte order mark names. Other bytes become U+FFFD, and <see cref="ImportedUsers"/> refuses a value with it.
/// </summary>
internal static class ImportText
{
    /// <summary>Returns all lines, without the byte order marks of files that were joined.</summary>
    public static IEnumerable<string> AllLines(byte[] octets, Encoding encoding)
    {
        using var reader = new StreamReader(new MemoryStream(octets), encoding, detectEncodingFromByteOrderMarks: true);
        while (reader.ReadLine() is { } line)
        {
            yield return line.TrimStart('\uFEFF');
        }
    }

    /// <summary>Returns the lines with their numbers. Blank lines and comments (<c>#</c>) are left out.</summary>
    public static IEnumerable<(int Number, string Line)> Lines(ReadOnlySpan<byte> octets) => AllLines(octets.ToArray(), Encoding.UTF8)
        .Select((line, index) => (index + 1, line)).Where(entry => entry.line.AsSpan().Trim() is [not '#', ..]);
}
