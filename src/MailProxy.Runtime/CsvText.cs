namespace MailProxy.Runtime;

/// <summary>Writes CSV (RFC 4180) in which foreign text stays text, also in a spreadsheet.</summary>
public static class CsvText
{
    private const char Guard = '\'';

    public static string Line(IEnumerable<string?> fields) => string.Join(',', fields.Select(Field));

    /// <summary>Takes the apostrophe off a field that <see cref="Line"/> has guarded.</summary>
    public static string Unguarded(string field) => field is [Guard, .. var rest] && IsFormula(rest) ? rest : field;

    private static bool IsFormula(string text) => text.TrimStart(' ') is ['=' or '+' or '-' or '@', ..];

    private static string Field(string? text)
    {
        var field = ControlCharacters.Escape(text ?? "");
        if (IsFormula(field))
        {
            field = Guard + field;
        }

        // In many languages, spreadsheets split a line at semicolons.
        field = field.Replace(";=", ";'=", StringComparison.Ordinal);
        return field.AsSpan().ContainsAny(',', '"', ';') ? $"\"{field.Replace("\"", "\"\"", StringComparison.Ordinal)}\"" : field;
    }
}
