namespace MailProxy.Protocols.Referrals;

/// <summary>
/// A referral: the store refuses a login or a recipient, and names the server that has the user's mailbox.
/// <code>
/// IMAP (RFC 2221, RFC 5092)   NO [REFERRAL imap://user;AUTH=x@host:port/...]   user is percent-encoded
/// POP3 (Dovecot's)            -ERR [REFERRAL/user@host:port]
/// ManageSieve (RFC 5804 1.3)  NO (REFERRAL "sieve://[user@]host:port")         user is percent-encoded, or missing if it is the name of this login
/// SMTP, LMTP (Dovecot's)      550 5.2.900 &lt;user@host:port&gt;
/// </code>
/// </summary>
/// <param name="User">
/// The user's name on the server that has the mailbox. Empty if the name is the same as in the refused login. Only ManageSieve referrals can leave out the
/// name.
/// </param>
/// <param name="Host">Host name or IP address, without brackets.</param>
/// <param name="Port">The port; null if the store names none.</param>
public sealed record UserReferral(string User, string Host, int? Port)
{
    private const string ImapCode = "REFERRAL ";
    private const string ImapScheme = "imap://";
    private const string SieveScheme = "sieve://";
    private const string Pop3Code = "REFERRAL/";
    private const string SmtpStatus = "5.2.900 <";

    // The maximum lengths of a user name and a host name, in octets. A user name has at most 64 octets before the at sign and 255 after it (RFC 5321 4.5.3.1).
    // A host name has at most 255 octets (RFC 1035 2.3.4).
    private const int LongestUser = 320;
    private const int LongestHost = 255;

    /// <summary>Reads a referral from an IMAP response code without its brackets. Returns null if the code is not a referral or names no host.</summary>
    public static UserReferral? OfImap(string? code)
    {
        if (code is null || !code.StartsWith(ImapCode, StringComparison.OrdinalIgnoreCase)
            || !code.AsSpan(ImapCode.Length).StartsWith(ImapScheme, StringComparison.OrdinalIgnoreCase))
        {
            return null;
        }

        // RFC 2221 4.1 allows one URL. If a server sends several URLs, only the first is used.
        return Parse(AuthorityOf(code[(ImapCode.Length + ImapScheme.Length)..]), isUrl: true);
    }

    /// <summary>Reads a referral from the URL of ManageSieve's REFERRAL. Returns null if the URL is not a referral or names no host.</summary>
    public static UserReferral? OfSieve(string? url)
    {
        if (url is null || !url.StartsWith(SieveScheme, StringComparison.OrdinalIgnoreCase))
        {
            return null;
        }

        var authority = AuthorityOf(url[SieveScheme.Length..]);
        return authority.Contains('@', StringComparison.Ordinal) ? Parse(authority, isUrl: true)
            : TryParseHost(authority, out var host, out var port) ? new("", host, port)
            : null;
    }

    /// <summary>Reads the text inside the brackets of a POP3 response code. Returns null if the code is not a referral or names no host.</summary>
    public static UserReferral? OfPop3(string? code) =>
        code is not null && code.StartsWith(Pop3Code, StringComparison.OrdinalIgnoreCase) ? Parse(code[Pop3Code.Length..], isUrl: false) : null;

    /// <summary>Reads a referral from the text after the code of an SMTP or LMTP reply. Returns null if the text is not a referral or names no host.</summary>
    public static UserReferral? OfSmtp(string? text) =>
        text is not null && text.StartsWith(SmtpStatus, StringComparison.Ordinal) && text.IndexOf('>', StringComparison.Ordinal) is > 0 and var end
            ? Parse(text[SmtpStatus.Length..end], isUrl: false)
            : null;

    public override string ToString() =>
        Port is { } port ? string.Create(CultureInfo.InvariantCulture, $"{User} at {Host}:{port}") : $"{User} at {Host}";

    private static string AuthorityOf(string behindScheme) => behindScheme.IndexOfAny(['/', ' ']) is >= 0 and var end ? behindScheme[..end] : behindScheme;

    private static UserReferral? Parse(string authority, bool isUrl)
    {
        var at = authority.LastIndexOf('@');
        if (at <= 0)
        {
            return null;
        }

        var user = authority[..at];
        if (isUrl)
        {
            // ";AUTH=..." after the user name says how to log in (RFC 5092 3.2). The proxy ignores this text, because it has its own setting for how to log in.
            user = Uri.UnescapeDataString(user.IndexOf(';', StringComparison.Ordinal) is >= 0 and var semicolon ? user[..semicolon] : user);
        }

        return TryParseHost(authority[(at + 1)..], out var host, out var port) && IsPlain(user, LongestUser) ? new(user, host, port) : null;
    }

    private static bool TryParseHost(string text, out string host, out int? port)
    {
        // An IPv6 address is in brackets, as in [::1]:110. A POP3 response code ends at the first "]", which cuts off the rest. So this method may get only
        // "[::1", without the "]" and the port.
        var end = text.StartsWith('[') ? text.IndexOf(']', StringComparison.Ordinal) : text.IndexOf(':', StringComparison.Ordinal);
        host = text.StartsWith('[') ? text[1..(end < 0 ? text.Length : end)] : end < 0 ? text : text[..end];
        port = null;
        var rest = end < 0 ? "" : text[end..].TrimStart(']');
        if (rest.Length > 0)
        {
            if (rest[0] != ':' || !int.TryParse(rest.AsSpan(1), NumberStyles.None, CultureInfo.InvariantCulture, out var number) || number is < 1 or > 65535)
            {
                return false;
            }

            port = number;
        }

        return IsPlain(host, LongestHost) && Uri.CheckHostName(host) != UriHostNameType.Unknown;
    }

    private static bool IsPlain(string text, int limit) => text.Length > 0 && text.Length <= limit && !text.Any(char.IsControl);
}
