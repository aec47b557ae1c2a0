namespace MailProxy.Store.Sieve;

/// <summary>Mail addresses in scripts (RFC 5228 2.4.2.3, 2.7.4).</summary>
internal static class SieveAddress
{
    // The maximum length of the text in characters. It limits the parser's recursion, which grows with nested groups.
    private const int MaxLength = 1_000;

    /// <summary>Reads one address, with an optional display name. Returns null unless the address is safe in an SMTP command and in a header.</summary>
    public static MailboxAddress? TryRead(string text) =>
        text.Length <= MaxLength && !text.Any(char.IsControl) && MailboxAddress.TryParse(text, out var mailbox)
        && CanonicalUser.TryParse(mailbox.Address, out _) ? mailbox : null;

    /// <summary>
    /// Returns the address part that a tag such as <c>:domain</c> selects, or null if the address has no such part. The part <c>:detail</c> is the text after
    /// the first delimiter (RFC 5233).
    /// </summary>
    public static string? Part(string address, string? tag, string delimiters)
    {
        // The empty sender matches the empty string, whatever the part is (RFC 5228 5.4).
        if (tag is null or ":all" || address.Length == 0)
        {
            return address;
        }

        var at = address.LastIndexOf('@');
        var delimiter = address.AsSpan(0, Math.Max(at, 0)).IndexOfAny(delimiters);
        return at < 0 ? null : tag switch
        {
            ":domain" => address[(at + 1)..],
            ":localpart" => address[..at],
            ":user" => address[..(delimiter < 0 ? at : delimiter)],
            _ => delimiter < 0 ? null : address[(delimiter + 1)..at],
        };
    }
}
