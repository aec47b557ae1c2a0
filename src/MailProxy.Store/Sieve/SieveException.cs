namespace MailProxy.Store.Sieve;

/// <summary>Aborts the parsing or the execution of a script. The Sieve code catches this exception itself, and returns the error text to its callers.</summary>
internal sealed class SieveException(int line, string problem) : Exception(string.Create(CultureInfo.InvariantCulture, $"line {line}: {problem}"))
{
    /// <summary>Quotes and shortens text from a script, so that it is safe in a reply and in the log.</summary>
    public static string Show(string text) => $"'{string.Concat(text.EnumerateRunes().Take(60).Select(rune => Rune.IsControl(rune) ? new('?') : rune))}'";
}
