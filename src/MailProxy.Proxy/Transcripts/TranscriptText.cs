using System.Collections.Frozen;

namespace MailProxy.Proxy.Transcripts;

/// <summary>
/// Redacts secrets from the protocol dialogue before login. A command is shown in full only if it is known to contain no secret. A password therefore stays
/// hidden even if a client sends it in the wrong place.
/// </summary>
internal static class TranscriptText
{
    public const string LeftOut = "(left out)";

    private const int LongestLine = 500;

    // A word of up to this many characters is hidden only where it stands alone, because it often occurs by chance inside longer words.
    private const int LongestCommonWord = 3;

    private static readonly FrozenSet<string> Open = FrozenSet.Create(
        StringComparer.OrdinalIgnoreCase,
        "CAPABILITY", "NOOP", "LOGOUT", "STARTTLS", "ID", "ENABLE", "CAPA", "QUIT", "STLS", "EHLO", "HELO", "LHLO", "RSET", "XCLIENT");

    private static readonly FrozenSet<string> Secret = FrozenSet.Create(
        StringComparer.OrdinalIgnoreCase, "LOGIN", "USER", "PASS", "APOP", "AUTH", "AUTHENTICATE");

    // These ManageSieve capabilities have no value, so their lines look like a SASL challenge. They must not be redacted.
    private static readonly FrozenSet<string> SieveCapabilities = FrozenSet.Create(
        StringComparer.Ordinal, "\"STARTTLS\"", "\"UNAUTHENTICATE\"", "\"XCLIENT\"");

    private static readonly FrozenSet<string> Mechanisms = FrozenSet.Create(
        StringComparer.OrdinalIgnoreCase,
        [.. Login.Authenticate.SaslMechanisms.Known]);

    /// <summary>Redacts a command that a client sent to the proxy, or that the proxy sent to a store.</summary>
    /// <param name="text">The whole command, which may have several lines.</param>
    public static string OfCommand(MailProtocol protocol, string text)
    {
        text = text.TrimEnd('\r', '\n');

        // Only the first line is parsed. Any further lines belong to the command's literals.
        var words = text.Split('\r', '\n')[0].Split(' ', StringSplitOptions.RemoveEmptyEntries);
        var at = protocol == MailProtocol.Imap ? 1 : 0;
        if (words.Length <= at)
        {
            return text.Length == 0 ? "" : LeftOut;
        }

        var command = words[at];
        if (Open.Contains(command))
        {
            return Short(text.ReplaceLineEndings(" "));
        }

        var begin = string.Join(' ', words[..(at + 1)]);
        var mechanism = words.Length > at + 1 ? words[at + 1].Trim('"') : "";
        return !Secret.Contains(command) ? LeftOut
            : command.StartsWith("AUTH", StringComparison.OrdinalIgnoreCase) && Mechanisms.Contains(mechanism)
                ? $"{begin} {mechanism}{(words.Length > at + 2 ? " " + LeftOut : "")}"
            : $"{begin} {LeftOut}";
    }

    /// <summary>Redacts one line of an answer that a store sent to the proxy, or that the proxy sent to a client.</summary>
    public static string OfAnswer(MailProtocol protocol, string line)
    {
        line = line.TrimEnd('\r', '\n');

        // SASL challenges are redacted too, because the server's SCRAM messages would help an attacker to guess the password.
        var challenge = protocol switch
        {
            MailProtocol.Submission => "334 ",
            MailProtocol.Sieve => "\"",
            _ => "+ ",
        };
        var isChallenge = line.StartsWith(challenge, StringComparison.Ordinal) && line.Length > challenge.Length
            && line.AsSpan(challenge.Length).TrimEnd().IndexOf(' ') < 0 && !SieveCapabilities.Contains(line);
        return isChallenge ? challenge.TrimEnd('"') + LeftOut
            : line.IndexOf("SASL \"", StringComparison.Ordinal) is var sasl and > 0 ? $"{line[..sasl]}SASL {LeftOut}"
            : Short(line);
    }

    /// <summary>
    /// Hides the given words wherever they occur in a line. A very short word is not hidden inside a longer word: the "a" in "Capability" stays.
    /// </summary>
    public static string Without(IEnumerable<string> words, string line)
    {
        var isHidden = new bool[line.Length];
        foreach (var word in words)
        {
            for (var at = line.IndexOf(word, StringComparison.Ordinal); at >= 0; at = line.IndexOf(word, at + 1, StringComparison.Ordinal))
            {
                if (word.Length > LongestCommonWord || (IsBetweenWords(line, at) && IsBetweenWords(line, at + word.Length)))
                {
                    isHidden.AsSpan(at, word.Length).Fill(true);
                }
            }
        }

        return string.Concat(line.Select((letter, at) => !isHidden[at] ? letter.ToString() : at > 0 && isHidden[at - 1] ? "" : LeftOut));
    }

    private static bool IsBetweenWords(string line, int at) =>
        at == 0 || at == line.Length || !char.IsLetterOrDigit(line[at - 1]) || !char.IsLetterOrDigit(line[at]);

    private static string Short(string text) => text.Length > LongestLine ? text[..LongestLine] + "..." : text;
}
