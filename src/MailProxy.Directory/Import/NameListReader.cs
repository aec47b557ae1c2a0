namespace MailProxy.Directory.Import;

/// <summary>
/// Reads a list of users as people save it: a name on each line, or a table with or without headings, in any usual encoding. What is not understood is
/// returned as a name, so that the caller finds that no user has it.
/// </summary>
public static class NameListReader
{
    // The user's own name comes before an address, which may be one for recovery. "name" is often the person's.
    private static readonly string[] Headings =
        ["user", "users", "username", "login", "account", "mailbox", "email", "emailaddress", "mail", "address", "name"];

    // Byte order marks of files that were joined, and what programs put around or after a text.
    private static readonly char[] Invisible = ['\uFEFF', '\u200B', '\u001A'];

    /// <summary>Returns the names in lower case, each once, with the number of its first line.</summary>
    public static IReadOnlyList<ListedName> Read(ReadOnlySpan<byte> octets)
    {
        var lines = ImportText.Decode(octets).Text.ReplaceLineEndings("\n").Split('\n').Select(line => line.Trim(Invisible))
            .Select(line => line.TrimStart().StartsWith('#') ? "" : line).ToList();

        // A title would not show the separator.
        var rows = CsvTable.Read(string.Join('\n', lines), out _, sample: lines.Find(IsAddress))
            .ConvertAll(row => new Row(row.Line, Array.ConvertAll(row.Fields, Clean)));
        var heading = FindHeading(rows);
        var names = heading < 0 ? rows.SelectMany(NamesOf) : NamesBelow(rows[heading], rows[(heading + 1)..]);
        return [.. names.Select(name => name with { Name = CsvText.Unguarded(name.Name) }).DistinctBy(name => name.Name, StringComparer.Ordinal)];
    }

    private static string Clean(string field)
    {
        var text = field.Trim().Trim(Invisible);
        if (text is ['\'', _, .., '\''] or ['<', _, .., '>'])
        {
            text = text[1..^1];
        }

        return text.ToLowerInvariant();
    }

    // Titles may stand above the headings. In a list without any address, only the first row can be told from a user's name.
    private static int FindHeading(List<Row> rows)
    {
        var above = Math.Max(1, rows.FindIndex(row => row.HasAddress));
        return rows.FindIndex(0, Math.Min(above, rows.Count), row => !row.HasAddress && ColumnsOf(row).Count > 0);
    }

    private static List<int> ColumnsOf(Row heading)
    {
        var words = Array.ConvertAll(heading.Fields, AccountLimits.Normal);
        return [.. Headings.Select(word => Array.IndexOf(words, word)).Where(column => column >= 0)];
    }

    private static IEnumerable<ListedName> NamesOf(Row row) =>
        (row.HasAddress ? row.Fields.Where(IsAddress) : row.Fields.Where(field => field.Length > 0).Take(1)).Select(name => new ListedName(row.Line, name));

    private static IEnumerable<ListedName> NamesBelow(Row heading, List<Row> rows)
    {
        var columns = ColumnsOf(heading);
        var column = columns.FirstOrDefault(one => rows.Exists(row => IsAddress(row[one])), columns[0]);
        var domain = Array.IndexOf(heading.Fields, "domain");
        foreach (var row in rows.Where(row => !row.Fields.SequenceEqual(heading.Fields)))
        {
            if (row[column].Length == 0 || heading.Fields.Length == 1)
            {
                foreach (var name in NamesOf(row))
                {
                    yield return name;
                }
            }
            else
            {
                var isSplit = !IsAddress(row[column]) && row[domain].Length > 0;
                yield return new(row.Line, isSplit ? $"{row[column]}@{row[domain]}" : row[column]);
            }
        }
    }

    private static bool IsAddress(string field) => field.Contains('@', StringComparison.Ordinal);

    private sealed record Row(int Line, string[] Fields)
    {
        public bool HasAddress => Array.Exists(Fields, IsAddress);

        public string this[int column] => column >= 0 && column < Fields.Length ? Fields[column] : "";
    }
}

public sealed record ListedName(int Line, string Name);
