namespace MailProxy.Directory.Import;

// field = *any / <"> *( any / <"> <"> ) <">        (a quoted field may contain separators and line ends)

/// <summary>
/// Splits a CSV file into rows. The file has the format of RFC 4180, or a variant that spreadsheets write. A comma, a semicolon or a tab separates fields. The
/// first line may name the separator, for example <c>sep=;</c>.
/// </summary>
internal static class CsvTable
{
    private const string SeparatorLine = "sep=";

    /// <summary>Returns the rows, each with the number of its first line, and with which fields were in quotation marks. Blank rows are left out.</summary>
    /// <param name="unclosed">
    /// The number of the line that begins a row with an unclosed quotation mark, or 0 if there is no such row. That row contains the whole rest of the file.
    /// </param>
    /// <param name="sample">The line that shows the separator. Null for the first.</param>
    public static List<(int Line, string[] Fields, bool[] Quoted)> Read(string text, out int unclosed, string? sample = null)
    {
        unclosed = 0;
        text = text.ReplaceLineEndings("\n");
        var (at, line) = (0, 1);
        var divider = DividerOf(sample ?? text);
        if (text.StartsWith(SeparatorLine, StringComparison.OrdinalIgnoreCase) && text.Length > SeparatorLine.Length)
        {
            (divider, at, line) = (text[SeparatorLine.Length], text.IndexOf('\n', StringComparison.Ordinal) is var end and >= 0 ? end + 1 : text.Length, 2);
        }

        var rows = new List<(int, string[], bool[])>();
        while (at < text.Length)
        {
            var (begins, fields, quoted) = (line, new List<string>(), new List<bool>());
            do
            {
                fields.Add(ReadField(text, divider, ref at, ref line, out var isClosed, out var hasQuotes));
                quoted.Add(hasQuotes);
                unclosed = isClosed ? unclosed : begins;
            }
            while (at < text.Length && text[at++] == divider);

            line++;
            if (fields.Exists(field => !string.IsNullOrWhiteSpace(field)))
            {
                rows.Add((begins, [.. fields], [.. quoted]));
            }
        }

        return rows;
    }

    // Blanks outside of the quotation marks are not part of a quoted field.
    private static string ReadField(string text, char divider, ref int at, ref int line, out bool isClosed, out bool hasQuotes)
    {
        var field = new StringBuilder();
        var (isQuoted, isBlank, end) = (false, true, 0);
        hasQuotes = false;
        for (; at < text.Length; at++)
        {
            var character = text[at];
            if (isQuoted && character == '"' && at + 1 < text.Length && text[at + 1] == '"')
            {
                field.Append('"');
                at++;
            }
            else if (character == '"' && (isQuoted || isBlank))
            {
                field.Length = isQuoted ? field.Length : 0;
                (isQuoted, isBlank, hasQuotes, end) = (!isQuoted, false, true, field.Length);
            }
            else if (!isQuoted && (character == divider || character == '\n'))
            {
                break;
            }
            else
            {
                line += character == '\n' ? 1 : 0;
                field.Append(character);
                isBlank &= char.IsWhiteSpace(character);
                end = isQuoted || !char.IsWhiteSpace(character) ? field.Length : end;
            }
        }

        isClosed = !isQuoted;
        return field.ToString(0, hasQuotes ? end : field.Length);
    }

    // Returns the separator that occurs most often in the first line. Separators in quotation marks do not count.
    private static char DividerOf(string text)
    {
        var counts = new Dictionary<char, int> { [','] = 0, [';'] = 0, ['\t'] = 0 };
        var isQuoted = false;
        foreach (var character in text.TrimStart().TakeWhile(character => character != '\n' || isQuoted))
        {
            isQuoted ^= character == '"';
            if (!isQuoted && counts.TryGetValue(character, out var count))
            {
                counts[character] = count + 1;
            }
        }

        return counts.MaxBy(entry => entry.Value).Key;
    }
}
