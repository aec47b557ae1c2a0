using System.Text.Unicode;

namespace MailProxy.Directory.Import;

/// <summary>
/// Reads a list of users: a name on each line, or a table with or without headings. What is not understood is returned as a name, so that the caller finds
/// that no user has it.
/// </summary>
public static class NameListReader
{
    // What programs put around or after a text.
    private static readonly char[] Invisible = ['\uFEFF', '\u200B', '\u001A'];

    /// <summary>Returns the names in lower case, each once, with the number of its first line.</summary>
    public static IReadOnlyList<ListedName> Read(ReadOnlySpan<byte> octets)
    {
        // The manual allows Latin-1 here. The names are looked up, not stored, so a wrong letter shows.
        var lines = ImportText.AllLines(octets.ToArray(), Utf8.IsValid(octets) ? Encoding.UTF8 : Encoding.Latin1)
            .Select(line => line.TrimStart().StartsWith('#') ? "" : line.Trim(Invisible)).ToList();
        var rows = CsvTable.Read(lines, trims: true, sample: lines.Find(NameColumns.IsAddress))
            .ConvertAll(row => row with { Fields = row.IsMalformed ? [row.Written.Trim()] : Array.ConvertAll(row.Fields, Clean) });
        return [.. NamesOf(rows).Select(name => name with { Name = name.Name.ToLowerInvariant() }).DistinctBy(name => name.Name, StringComparer.Ordinal)];
    }

    private static string Clean(string field)
    {
        var text = field.Trim().Trim(Invisible);
        return text is ['\'', _, .., '\''] or ['<', _, .., '>'] ? text[1..^1] : text;
    }

    private static IEnumerable<ListedName> NamesOf(List<CsvRow> rows)
    {
        // Titles may stand above the headings. In a list without any address, only the first row can be told from a user's name.
        var above = Math.Min(Math.Max(1, rows.FindIndex(HasAddress)), rows.Count);
        var at = rows.FindIndex(0, above, row => !HasAddress(row) && NameColumns.Find(row, []) is not null);
        if (at < 0)
        {
            return rows.SelectMany(WithoutHeadings);
        }

        var below = rows[(at + 1)..].FindAll(row => !row.Fields.SequenceEqual(rows[at].Fields, StringComparer.OrdinalIgnoreCase));
        var columns = NameColumns.Find(rows[at], below)!;
        return below.SelectMany(
            row => rows[at].Fields.Length > 1 && columns.NameOf(row) is { Length: > 0 } name ? [new(row.Line, name)] : WithoutHeadings(row));
    }

    private static IEnumerable<ListedName> WithoutHeadings(CsvRow row) =>
        (HasAddress(row) ? row.Fields.Where(NameColumns.IsAddress) : row.Fields.Where(field => field.Length > 0).Take(1))
        .Select(name => new ListedName(row.Line, CsvText.Unguarded(name)));

    private static bool HasAddress(CsvRow row) => Array.Exists(row.Fields, NameColumns.IsAddress);
}

public sealed record ListedName(int Line, string Name);
