namespace MailProxy.Protocols.Sieve;

/// <summary>Writes ManageSieve strings (RFC 5804 4): quoted if possible, otherwise as literals.</summary>
public static class SieveStringWriter
{
    // The maximum length of a quoted string in octets (RFC 5804 4).
    private const int QuotedLimit = 1_024;

    /// <summary>Writes a string for a client. Literals begin with <c>{n}</c>.</summary>
    public static string ForClient(string text)
    {
        var octets = Encoding.UTF8.GetByteCount(text);
        return octets <= QuotedLimit && text.AsSpan().IndexOfAny('\r', '\n', '\0') < 0
            ? $"\"{text.Replace("\\", "\\\\", StringComparison.Ordinal).Replace("\"", "\\\"", StringComparison.Ordinal)}\""
            : string.Create(CultureInfo.InvariantCulture, $"{{{octets}}}\r\n{text}");
    }

    /// <summary>
    /// Returns the header <c>{n+}</c> for sending a base64 text of this length to a server as a literal. Returns null if the text is short enough for a quoted
    /// string.
    /// </summary>
    public static string? LiteralHeader(int octets) =>
        octets <= QuotedLimit ? null : string.Create(CultureInfo.InvariantCulture, $"{{{octets}+}}\r\n");
}
