using CsvHelper;
using CsvHelper.Configuration;

namespace MailProxy.Directory.Lists;

/// <summary>Reads CSV (RFC 4180). A comma, a semicolon or a tab separates fields. The first line may name the separator, as in <c>sep=;</c>.</summary>
internal static class CsvTable
{
    /// <summary>Returns the rows that are not blank.</summary>
    /// <param name="trims">True to remove blanks around fields, outside of quotation marks.</param>
    /// <param name="sample">The line that shows the separator. Null for the first.</param>
    public static List<CsvRow> Read(IReadOnlyList<string> lines, bool trims, string? sample = null)
    {
        sample ??= lines.FirstOrDefault(line => !string.IsNullOrWhiteSpace(line), "");
        var separator = ",;\t".MaxBy(sign => sample.Split('"').Where((_, index) => index % 2 == 0).Sum(unquoted => unquoted.AsSpan().Count(sign)));
        if (lines is [['s' or 'S', 'e' or 'E', 'p' or 'P', '=', var named and (',' or ';' or '\t' or '|' or ':'), ..], ..])
        {
            (separator, lines) = (named, ["", .. lines.Skip(1)]);
        }

        var isMalformed = false;
        var configuration = new CsvConfiguration(CultureInfo.InvariantCulture)
        {
            Delimiter = separator.ToString(),
            IgnoreBlankLines = false,
            TrimOptions = trims ? TrimOptions.Trim : TrimOptions.None,
            WhiteSpaceChars = separator == '\t' ? [' '] : [' ', '\t'],

            // A quotation mark in the middle of an unquoted field is text: mysql -B quotes nothing.
            BadDataFound = bad => isMalformed |= bad.Field.TrimStart().StartsWith('"'),
        };
        using var parser = new CsvParser(new StringReader(string.Join('\n', lines) + '\n'), configuration);
        var rows = new List<CsvRow>();
        var line = 1;
        while (parser.Read())
        {
            isMalformed = false;
            var fields = parser.Record!;
            if (isMalformed || !Array.TrueForAll(fields, string.IsNullOrWhiteSpace))
            {
                rows.Add(new CsvRow(line, fields, parser.RawRecord, isMalformed) { JoinsRows = JoinsRows(parser.RawRecord, separator, fields.Length) });
            }

            line += parser.RawRecord.AsSpan().Count('\n');
        }

        return rows;
    }

    private static bool JoinsRows(string written, char separator, int fields) =>
        fields > 1 && written.TrimEnd('\n').Split('\n', StringSplitOptions.RemoveEmptyEntries) is [_, _, ..] lines
        && Array.TrueForAll(lines, line => line.AsSpan().Count(separator) == fields - 1);
}
