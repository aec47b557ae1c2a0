namespace MailProxy.Protocols.Imap;

/// <summary>
/// The encoding of mailbox names in IMAP (RFC 3501 5.1.3). Printable ASCII stands for itself, and <c>&amp;-</c> stands for <c>&amp;</c>. Text that is not
/// printable ASCII is written as <c>&amp;base64-</c>: UTF-16BE in base64 without padding, with <c>,</c> in place of <c>/</c>.
/// </summary>
public static class ImapModifiedUtf7
{
    private static readonly SearchValues<byte> Base64Octets = SearchValues.Create("ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+,"u8);

    public static string Encode(string name)
    {
        var text = new StringBuilder(name.Length);
        for (var i = 0; i < name.Length;)
        {
            var c = name[i];
            if (IsPlain(c))
            {
                text.Append(c == '&' ? "&-" : c.ToString());
                i++;
                continue;
            }

            var begin = i;
            while (i < name.Length && !IsPlain(name[i]))
            {
                i++;
            }

            var base64 = Convert.ToBase64String(Encoding.BigEndianUnicode.GetBytes(name[begin..i]));
            text.Append('&').Append(base64.TrimEnd('=').Replace('/', ',')).Append('-');
        }

        return text.ToString();
    }

    /// <summary>
    /// Decodes a mailbox name. Returns false if the name has 8-bit octets, control octets, or an invalid or unclosed <c>&amp;base64-</c>. Base64 that encodes
    /// printable ASCII is invalid too.
    /// </summary>
    public static bool TryDecode(ReadOnlySpan<byte> octets, out string name)
    {
        name = "";
        var text = new StringBuilder(octets.Length);
        while (!octets.IsEmpty)
        {
            var plain = octets.IndexOf((byte)'&');
            var run = plain < 0 ? octets : octets[..plain];
            if (run.ContainsAnyExceptInRange((byte)0x20, (byte)0x7E))
            {
                return false;
            }

            text.Append(Encoding.ASCII.GetString(run));
            octets = octets[run.Length..];
            if (octets.IsEmpty)
            {
                break;
            }

            var close = octets.IndexOf((byte)'-');
            if (close < 0 || !TryDecodeShift(octets[1..close], text))
            {
                return false;
            }

            octets = octets[(close + 1)..];
        }

        name = text.ToString();
        return true;
    }

    /// <summary>
    /// Decodes a mailbox name from a client that may not know this encoding. An ampersand stands for itself unless it begins a valid <c>&amp;base64-</c>. Any
    /// 8-bit octets are read as UTF-8, or as Latin-1 if they are not valid UTF-8. For a correctly encoded name, the result is the same as that of
    /// <see cref="TryDecode"/>.
    /// </summary>
    public static string DecodeLoosely(ReadOnlySpan<byte> octets)
    {
        var encoding = Utf8.IsValid(octets) ? Encoding.UTF8 : Encoding.Latin1;
        var text = new StringBuilder(octets.Length);
        while (octets.IndexOf((byte)'&') is >= 0 and var shift)
        {
            text.Append(encoding.GetString(octets[..shift]));
            octets = octets[shift..];

            // The search ends with the base64, so that many ampersands before one "-" are not read again and again.
            var close = 1 + octets[1..].IndexOfAnyExcept(Base64Octets);
            if (close > 0 && octets[close] == '-' && TryDecodeShift(octets[1..close], text))
            {
                octets = octets[(close + 1)..];
            }
            else
            {
                text.Append('&');
                octets = octets[1..];
            }
        }

        return text.Append(encoding.GetString(octets)).ToString();
    }

    // Decodes the text between "&" and "-", and appends nothing if that text is invalid.
    private static bool TryDecodeShift(ReadOnlySpan<byte> base64, StringBuilder text)
    {
        if (base64.IsEmpty)
        {
            text.Append('&');
            return true;
        }

        var standard = Encoding.Latin1.GetString(base64).Replace(',', '/');
        var padded = standard.PadRight((standard.Length + 3) / 4 * 4, '=');
        var utf16 = new byte[padded.Length];
        if (base64.Contains((byte)'/') || base64.Contains((byte)'=') || !Convert.TryFromBase64String(padded, utf16, out var length) || length % 2 != 0)
        {
            return false;
        }

        var decoded = Encoding.BigEndianUnicode.GetString(utf16, 0, length);

        // Only the encoding that Encode writes is accepted. If a name had two encodings, a client's cache would treat them as two mailboxes.
        if (Encode(decoded) != $"&{Encoding.Latin1.GetString(base64)}-" || decoded.Any(char.IsControl))
        {
            return false;
        }

        text.Append(decoded);
        return true;
    }

    private static bool IsPlain(char c) => c is >= ' ' and <= '~';
}
