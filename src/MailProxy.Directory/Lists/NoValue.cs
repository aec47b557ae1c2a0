namespace MailProxy.Directory.Lists;

/// <summary>The marks that databases, scripts and spreadsheets write for a field without a value.</summary>
internal static class NoValue
{
    // Words that could also be a name or a password count only in the spelling that exports use.
    private static readonly FrozenSet<string> Words = FrozenSet.Create(StringComparer.Ordinal, "", @"\N", @"\\N", "None", "NaN", "nil", "undefined");

    private static readonly FrozenSet<string> InAnyCase =
        FrozenSet.Create(StringComparer.OrdinalIgnoreCase, "NULL", "(null)", "<null>", "[null]", "{null}", "<nil>", "(nil)", "(none)", "N/A", "#N/A", "<NA>");

    public static bool Is(string field) => field.Trim() is var text && (Words.Contains(text) || InAnyCase.Contains(text));

    /// <summary>Returns the field without white space around it, or an empty string if the field has no value.</summary>
    public static string Strip(string field) => Is(field) ? "" : field.Trim();
}
