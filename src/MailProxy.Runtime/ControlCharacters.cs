using System.Globalization;
using System.Text;

namespace MailProxy.Runtime;

public static class ControlCharacters
{
    /// <summary>Escapes control characters and those that <see cref="Misleads"/> finds, for example as <c>\u001b</c>.</summary>
    public static string Escape(string text) => Escape(text, character => char.IsControl(character) || Misleads(character));

    /// <summary>Escapes what JSON may have raw in its strings, but a terminal would act on. The JSON means the same.</summary>
    public static string EscapeInJson(string json) => json.Any(Misleads) ? Escape(json, Misleads) : json;

    /// <summary>True for the invisible characters that reorder text (Unicode's UAX 9), break a line, or hide in a word.</summary>
    public static bool Misleads(char character) => character
        is '\u061c' or '\u200b' or '\u200e' or '\u200f' or (>= '\u2028' and <= '\u202e') or (>= '\u2066' and <= '\u2069') or '\ufeff';

    private static string Escape(string text, Func<char, bool> needsEscape)
    {
        var escaped = new StringBuilder(text.Length + 16);
        foreach (var character in text)
        {
            if (needsEscape(character))
            {
                escaped.Append(CultureInfo.InvariantCulture, $"\\u{(int)character:x4}");
            }
            else
            {
                escaped.Append(character);
            }
        }

        return escaped.ToString();
    }
}
