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

    private static readonly FrozenSet<string> Open = FrozenSet.Create(
        StringComparer.OrdinalIgnoreCase,
        "CAPABILITY", "NOOP", "LOGOUT", "STARTTLS", "ID", "ENABLE", "CAPA", "QUIT", "STLS", "EHLO", "HELO", "LHLO", "RSET", "XCLIENT");

    private static readonly FrozenSet<string> Secret = FrozenSet.Create(
        StringComparer.OrdinalIgnoreCase, "LOGIN", "USER", "PASS", "APOP", "AUTH", "AUTHENTICATE");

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
            && line.AsSpan(challenge.Length).TrimEnd().IndexOf(' ') < 0;
        return isChallenge ? challenge.TrimEnd('"') + LeftOut
            : line.IndexOf("SASL \"", StringComparison.Ordinal) is var sasl and > 0 ? $"{line[..sasl]}SASL {LeftOut}"
            : Short(line);
    }

    private static string Short(string text) => text.Length > LongestLine ? text[..LongestLine] + "..." : text;
}
