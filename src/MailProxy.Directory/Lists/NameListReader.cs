using System.Text.Unicode;

namespace MailProxy.Directory.Lists;

/// <summary>
/// Reads a list of users: a name on each line, or a table with or without headings. What is not understood is returned as a name, so that the caller finds
/// that no user has it.
/// </summary>
public static partial class NameListReader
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
            .ConvertAll(row => row with { Fields = row.IsMalformed || row.JoinsRows ? [row.Written.Trim()] : Array.ConvertAll(row.Fields, Clean) });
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
            row => rows[at].Fields.Length > 1 && columns.NameOf(row) is { Length: > 0 } name
                ? [Listed(row, name, IsSoleAddress(row, name))] : WithoutHeadings(row));
    }

    private static IEnumerable<ListedName> WithoutHeadings(CsvRow row) =>
        (HasAddress(row) ? row.Fields.Where(NameColumns.IsAddress) : row.Fields.Where(field => field.Length > 0).Take(1))
        .Select(name => Listed(row, CsvText.Unguarded(name), isSure: row.Fields.Length == 1));

    // In a row with further fields, a password may have been taken for the name.
    private static ListedName Listed(CsvRow row, string name, bool isSure) =>
        new(row.Line, name) { IsPrintable = isSure && PlainName().IsMatch(name), CanBeName = !row.IsMalformed && !MoreThanName().IsMatch(name) };

    private static bool IsSoleAddress(CsvRow row, string name) =>
        row.Fields.Where(NameColumns.IsAddress).SequenceEqual([name]) && name[name.LastIndexOf('@')..].Contains('.', StringComparison.Ordinal);

    [GeneratedRegex(@"^[\w.+'-]+(@[\w.-]+)?\z")]
    private static partial Regex PlainName();

    // Several lines, a password with its scheme, the empty fields of a passwd-file, or text after the domain.
    [GeneratedRegex(@"\p{Cc}|[:| ][{$]|::|@[^@]*[\s:|]", RegexOptions.NonBacktracking)]
    private static partial Regex MoreThanName();

    private static bool HasAddress(CsvRow row) => Array.Exists(row.Fields, NameColumns.IsAddress);
}

public sealed record ListedName(int Line, string Name)
{
    /// <summary>False if the text may have a password. It is then printed only once the directory knows it as a user's name.</summary>
    public bool IsPrintable { get; init; } = true;

    /// <summary>False if the text is certainly more than a name. No directory is asked about it, because some accept or log every name.</summary>
    public bool CanBeName { get; init; } = true;
}
