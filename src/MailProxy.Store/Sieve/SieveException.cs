namespace MailProxy.Store.Sieve;

/// <summary>Ends the reading or the run of a script. Callers outside this folder get the message as a value.</summary>
internal sealed class SieveException(int line, string problem) : Exception(string.Create(CultureInfo.InvariantCulture, $"line {line}: {problem}"))
{
    /// <summary>Returns a script's text in a form that is safe in a reply and in the log.</summary>
    public static string Show(string text) => $"'{string.Concat(text.EnumerateRunes().Take(60).Select(rune => Rune.IsControl(rune) ? new('?') : rune))}'";
}
