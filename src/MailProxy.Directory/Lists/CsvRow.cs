namespace MailProxy.Directory.Lists;

/// <param name="Line">The number of the row's first line.</param>
/// <param name="Written">The row as it is in the file.</param>
/// <param name="IsMalformed">True if a field begins with a quotation mark, but does not end with its closing one.</param>
internal sealed record CsvRow(int Line, string[] Fields, string Written, bool IsMalformed)
{
    /// <summary>True if the row has several lines, and each has the separators of a whole row. Two stray quotation marks have this effect.</summary>
    public bool JoinsRows { get; init; }

    /// <summary>Returns a field, or an empty string if the row has no such column.</summary>
    public string this[int column] => column >= 0 && column < Fields.Length ? Fields[column] : "";

    /// <summary>Returns a name without its case, blanks, "-" and "_".</summary>
    public static string Normal(string name) => string.Concat(name.Where(char.IsAsciiLetterOrDigit)).ToLowerInvariant();

    public bool IsQuoted(int column) => Written.Contains($"\"{this[column].Replace("\"", "\"\"", StringComparison.Ordinal)}\"", StringComparison.Ordinal);

    /// <summary>In a row of headings, returns the column of each name that it has, in the names' order. Ignores case, blanks, "-" and "_".</summary>
    public int[] ColumnsOf(params string[] names)
    {
        var known = Array.ConvertAll(Fields, Normal);
        return [.. names.Select(name => Array.IndexOf(known, name)).Where(column => column >= 0)];
    }

    /// <summary>Returns the first of <see cref="ColumnsOf"/>, or -1.</summary>
    public int ColumnOf(params string[] names) => ColumnsOf(names).FirstOrDefault(-1);
}
