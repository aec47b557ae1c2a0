namespace MailProxy.Protocols.Smtp;

/// <summary>
/// Encodes text as xtext (RFC 3461 4): <c>xtext = *( xchar / "+" 2HEXDIG )</c>. An xchar is any character from <c>!</c> to <c>~</c> except <c>+</c> and
/// <c>=</c>. The text is converted to UTF-8 before it is encoded.
/// </summary>
public static class Xtext
{
    /// <summary>Encodes any text. The result has neither spaces nor control characters.</summary>
    public static string Encode(string text)
    {
        var encoded = new StringBuilder(text.Length);
        foreach (var octet in Encoding.UTF8.GetBytes(text))
        {
            if (octet is > (byte)' ' and < 0x7F and not (byte)'+' and not (byte)'=')
            {
                encoded.Append((char)octet);
            }
            else
            {
                encoded.Append('+').Append(Convert.ToHexString([octet]));
            }
        }

        return encoded.ToString();
    }

    /// <summary>
    /// Decodes xtext. Returns false if the xtext or its UTF-8 is invalid. The caller must check the result for control characters. Hexadecimal digits may be in
    /// lower case, as in Postfix.
    /// </summary>
    public static bool TryDecode(ReadOnlySpan<char> xtext, out string text)
    {
        text = "";
        var octets = new byte[xtext.Length];
        var length = 0;
        for (var index = 0; index < xtext.Length; index++)
        {
            var character = xtext[index];
            if (character is <= ' ' or > '~' or '=')
            {
                return false;
            }

            if (character != '+')
            {
                octets[length++] = (byte)character;
                continue;
            }

            if (index + 2 >= xtext.Length || !char.IsAsciiHexDigit(xtext[index + 1]) || !char.IsAsciiHexDigit(xtext[index + 2]))
            {
                return false;
            }

            octets[length++] = Convert.FromHexString(xtext.Slice(index + 1, 2))[0];
            index += 2;
        }

        var decoded = octets.AsSpan(0, length);
        if (!Utf8.IsValid(decoded))
        {
            return false;
        }

        text = Encoding.UTF8.GetString(decoded);
        return true;
    }
}
