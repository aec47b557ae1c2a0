namespace MailProxy.Directory.Providers.AuthHttp;

// nginx escapes blanks, "%" and control characters (00-1F) as "%" and two upper-case hexadecimal digits (ngx_escape_uri with NGX_ESCAPE_MAIL_AUTH). nginx does
// not escape UTF-8. MailProxy also escapes DEL (7F), which a header must not contain.

/// <summary>Converts between octets and the values of HTTP headers. Each character of a value stands for one octet (Latin-1).</summary>
internal static class HeaderText
{
    private static readonly UTF8Encoding Strict = new(false, throwOnInvalidBytes: true);

    public static string Escape(ReadOnlySpan<byte> octets)
    {
        var text = new StringBuilder(octets.Length + 16);
        foreach (var octet in octets)
        {
            if (octet is <= (byte)' ' or (byte)'%' or 0x7F)
            {
                text.Append('%').Append(octet.ToString("X2", CultureInfo.InvariantCulture));
            }
            else
            {
                text.Append((char)octet);
            }
        }

        return text.ToString();
    }

    public static string Escape(string text) => Escape(Encoding.UTF8.GetBytes(text));

    /// <summary>
    /// Prepares a text for a header that does not support escaping. Control characters become spaces, because a line end would end the header.
    /// </summary>
    public static string Plain(string text) =>
        Encoding.Latin1.GetString(Encoding.UTF8.GetBytes(string.Concat(text.Select(character => char.IsControl(character) ? ' ' : character))));

    /// <summary>
    /// Returns the octets of a received value. Returns null if the value is empty, is longer than <paramref name="limit"/>, contains control characters, or is
    /// not UTF-8.
    /// </summary>
    public static byte[]? Octets(string value, int limit)
    {
        var octets = Encoding.Latin1.GetBytes(value);
        try
        {
            return octets.Length is > 0 && octets.Length <= limit && !Strict.GetString(octets).Any(char.IsControl) ? octets : null;
        }
        catch (ArgumentException)
        {
            return null;
        }
    }

    /// <summary>
    /// Makes a received text safe for all mail protocols. The result is one line of printable ASCII, not longer than <paramref name="limit"/>.
    /// </summary>
    public static string Printable(string value, int limit)
    {
        var text = string.Concat(value.Take(limit).Select(character => character is >= ' ' and <= '~' ? character : char.IsControl(character) ? ' ' : '?'))
            .Trim();
        return text;
    }
}
