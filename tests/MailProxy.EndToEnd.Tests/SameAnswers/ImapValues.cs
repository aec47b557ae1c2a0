using System.Globalization;
using System.Text;

namespace MailProxy.EndToEnd.Tests.SameAnswers;

/// <summary>Normalizes the values of a response, because servers may send a string either quoted or as a literal (RFC 3501 4.3).</summary>
internal static class ImapValues
{
    /// <summary>Returns the values with each string between <c>&lt;&lt;</c> and <c>&gt;&gt;</c>.</summary>
    public static string Read(string octets)
    {
        var text = new StringBuilder();
        for (var at = 0; at < octets.Length;)
        {
            if (octets[at] == '"')
            {
                text.Append("<<");
                for (at++; octets[at] != '"'; at++)
                {
                    at += octets[at] == '\\' ? 1 : 0;
                    text.Append(octets[at]);
                }

                text.Append(">>");
                at++;
            }
            else if (octets[at] == '{')
            {
                var end = octets.IndexOf('}', at);
                var length = int.Parse(octets.AsSpan(at + 1, end - at - 1), NumberStyles.None, CultureInfo.InvariantCulture);
                at = end + "}\r\n".Length;
                text.Append("<<").Append(octets, at, length).Append(">>");
                at += length;
            }
            else
            {
                text.Append(octets[at++]);
            }
        }

        return text.ToString().Trim();
    }
}
