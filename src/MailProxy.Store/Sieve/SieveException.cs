namespace MailProxy.Store.Sieve;

/// <summary>
/// Aborts the parsing or the execution of a script. The exception does not leave the Sieve code: other callers get its message as a return value.
/// </summary>
internal sealed class SieveException(int line, string problem) : Exception(string.Create(CultureInfo.InvariantCulture, $"line {line}: {problem}"))
{
    /// <summary>Quotes and shortens text from a script, so that it is safe in a reply and in the log.</summary>
    public static string Show(string text) => $"'{string.Concat(text.EnumerateRunes().Take(60).Select(rune => Rune.IsControl(rune) ? new('?') : rune))}'";
}
