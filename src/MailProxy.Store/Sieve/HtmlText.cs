namespace MailProxy.Store.Sieve;

/// <summary>Finds the words that a reader of HTML sees (RFC 5173 5.3). The time is proportional to the length, however the tags are nested.</summary>
internal static class HtmlText
{
    // The longest entity is &CounterClockwiseContourIntegral;.
    private const int LongestEntity = 33;

    /// <summary>Returns the text without tags and comments, and with its entities decoded.</summary>
    public static string Of(ReadOnlySpan<char> html)
    {
        var text = new StringBuilder();
        while (html.IndexOfAny('<', '&') is >= 0 and var start)
        {
            text.Append(html[..start]);
            html = html[start..];
            var length = 1;
            if (html is ['<', var next, ..] && (char.IsAsciiLetter(next) || next is '/' or '!' or '?'))
            {
                var end = html.StartsWith("<!--") ? "-->" : ">";
                length = html.IndexOf(end) is >= 0 and var at ? at + end.Length : html.Length;
            }
            else if (html[0] == '&' && html[1..Math.Min(html.Length, LongestEntity)].IndexOfAny(";&<") is > 0 and var last && html[last + 1] == ';')
            {
                length = last + 2;
                text.Append(WebUtility.HtmlDecode(html[..length].ToString()).Replace('\u00a0', ' '));
            }
            else
            {
                text.Append(html[0]);
            }

            html = html[length..];
        }

        return text.Append(html).ToString();
    }
}
