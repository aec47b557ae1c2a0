using System.Text;
using System.Text.RegularExpressions;

namespace MailProxy.Protocols.Tests.Fuzz;

/// <summary>A reference implementation that normalizes submitted mail line by line. It sees the whole text at once.</summary>
internal static partial class LooseContentOracle
{
    /// <summary>
    /// Returns the content, and the position of its end (null if there is none). <c>HasMissedEnd</c> is true if a line with only a dot did not count as the
    /// end, because it lacked the CRLFs around it.
    /// </summary>
    public static (string Content, int? End, bool HasMissedEnd) Read(string text, bool isDotted)
    {
        var content = new StringBuilder();
        var (position, isBehindCrLf, hasMissedEnd) = (0, true, false);
        while (Line().Match(text, position) is { Success: true } line)
        {
            position += line.Length;
            var (words, ending) = (line.Groups["words"].Value, line.Groups["ending"].Value);
            if (isDotted && words == ".")
            {
                if (isBehindCrLf && ending == "\r\n")
                {
                    return (content.ToString(), position, hasMissedEnd);
                }

                hasMissedEnd = true;
            }
            else
            {
                words = Undotted(words, isDotted);
            }

            content.Append(Blanked(words)).Append("\r\n");
            isBehindCrLf = ending.Length > 1;
        }

        // Trailing CRs may still become part of a line ending. In BDAT they count as a line ending.
        var rest = text[position..];
        var shown = rest.TrimEnd('\r');
        content.Append(Blanked(Undotted(shown, isDotted))).Append(!isDotted && shown != rest ? "\r\n" : "");
        return (content.ToString(), null, hasMissedEnd);
    }

    private static string Undotted(string words, bool isDotted) => isDotted && words.StartsWith('.') ? words[1..] : words;

    private static string Blanked(string words) => Returns().Replace(words, " ");

    [GeneratedRegex(@"\G(?<words>(?:[^\r\n]|\r+(?![\r\n]))*)(?<ending>\r*\n)")]
    private static partial Regex Line();

    [GeneratedRegex(@"\r+")]
    private static partial Regex Returns();
}
