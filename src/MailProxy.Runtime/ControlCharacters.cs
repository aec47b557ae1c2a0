using System.Globalization;
using System.Text;

namespace MailProxy.Runtime;

public static class ControlCharacters
{
    /// <summary>Escapes control characters, for example as <c>\u001b</c>.</summary>
    public static string Escape(string text)
    {
        var escaped = new StringBuilder(text.Length + 16);
        foreach (var character in text)
        {
            if (char.IsControl(character))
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
