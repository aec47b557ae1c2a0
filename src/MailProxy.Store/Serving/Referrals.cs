namespace MailProxy.Store.Serving;

/// <summary>Makes referrals, which give clients the new store of a user who has moved.</summary>
internal static class Referrals
{
    /// <summary>
    /// Returns a referral as an IMAP response code (RFC 2221) with a URL (RFC 5092). In the URL, the <c>@</c> of the user's name must be escaped.
    /// </summary>
    public static string Imap(string user, string host, int port) =>
        string.Create(CultureInfo.InvariantCulture, $"[REFERRAL imap://{Uri.EscapeDataString(user)}@{Bracketed(host)}:{port}/]");

    /// <summary>Returns a referral for POP3 in Dovecot's format.</summary>
    public static string Pop3(string user, string host, int port) => string.Create(CultureInfo.InvariantCulture, $"[REFERRAL/{user}@{Bracketed(host)}:{port}]");

    /// <summary>Returns a referral for LMTP in Dovecot's format, to be sent after <c>550 5.2.900</c>.</summary>
    public static string Lmtp(string user, string host, int port) => string.Create(CultureInfo.InvariantCulture, $"<{user}@{Bracketed(host)}:{port}>");

    private static string Bracketed(string host) => host.Contains(':', StringComparison.Ordinal) ? $"[{host}]" : host;
}
