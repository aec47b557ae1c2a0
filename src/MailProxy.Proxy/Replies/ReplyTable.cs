using static MailProxy.Proxy.Replies.ReplyStage;

namespace MailProxy.Proxy.Replies;

/// <summary>
/// Classifies the stores' refusals. The client's reply, the cache, the brute-force limits, health and <c>status</c> all
/// follow from the result. The first row that matches decides. Each row names the servers that give its reply.
/// </summary>
internal static class ReplyTable
{
    private const string Dovecot = "Dovecot|XCLIENT";

    private static readonly ReplyMeaning Credentials = new(ReplySubject.Credentials, IsLasting: true);
    private static readonly ReplyMeaning Account = new(ReplySubject.Account, IsLasting: true);
    private static readonly ReplyMeaning Expired = Account with { Failure = ProxyFailure.CredentialsExpired };
    private static readonly ReplyMeaning AccountForNow = Account with { IsLasting = false };
    private static readonly ReplyMeaning Limit = AccountForNow with { Failure = ProxyFailure.TooManySessions };
    private static readonly ReplyMeaning Proxy = new(ReplySubject.Proxy, IsLasting: true);
    private static readonly ReplyMeaning Server = new(ReplySubject.Server, IsLasting: false);

    private static readonly ReplyRow[] Rows =
    [
        // Dovecot's mail_max_userip_connections, which 2.3 reports as an outage. Cyrus's maxlogins_per_user has no code.
        new(AnyLogin & ~Pop3Name, "*", Limit with { ProvesPassword = true }, "connections from user+IP exceeded|Too many open connections"),

        // RFC 5530 3, RFC 2449 8.1 and RFC 5248 2.4, as Dovecot and Cyrus use them. Postfix: smtpd_client_auth_rate_limit.
        new(AnyLogin, "NO LIMIT|-ERR IN-USE|-ERR LOGIN-DELAY", Limit),
        new(SmtpLogin, "450 4.7.1", Limit),
        new(AnyLogin, "NO CONTACTADMIN|5?? 5.7.13", Account),
        new(ImapLogin, "NO EXPIRED", Expired),
        new(ImapLogin, "NO OVERQUOTA", AccountForNow),
        new(AnyLogin, "BYE*|NO UNAVAILABLE|NO INUSE|NO SERVERBUG|NO TRYLATER|-ERR SYS/TEMP|4*", Server),

        // Dovecot, if a passdb or a policy server refuses with a reason. It may do so whatever the password is.
        new(ImapLogin, "NO ALERT", AccountForNow with { MayBeProvoked = true }),

        // Courier's POP3 without its database, Exchange without its back end, and Cyrus without saslauthd.
        new(AnyLogin, "NO|-ERR", Server, "Temporary problem|authenticated but not connected"),
        new(ImapLogin, "NO", Server, "Login failed: generic failure|transient failure|authentication server unavailable"),

        // Zimbra's POP3, and the texts of Cyrus SASL.
        new(AnyLogin, "NO|-ERR", AccountForNow with { MayBeProvoked = true }, "account is having maintenance"),
        new(AnyLogin, "NO|-ERR", Expired with { MayBeProvoked = true }, "password has expired|passphrase expired"),
        new(ImapLogin, "NO", Account with { MayBeProvoked = true }, "Login failed: account disabled"),

        // In POP3 and ManageSieve, Dovecot has one code for all. Words that are not its own are an account's reason.
        new(Pop3Login | SieveLogin, "-ERR AUTH|NO", Credentials, "Authentication failed", Dovecot),
        new(Pop3Login | SieveLogin, "-ERR AUTH|NO", Proxy, "Authorization failed|text authentication dis|mechanism|base64", Dovecot),
        new(Pop3Login | SieveLogin, "-ERR AUTH|NO", Account with { MayBeProvoked = true }, greeting: Dovecot),

        // RFC 3501 6.2.3: NO means "user name or password rejected". Cyrus and Courier add no code.
        new(AnyLogin & ~Pop3Name, "NO|NO AUTHENTICATIONFAILED|-ERR|-ERR AUTH|535*", Credentials),
        new(AnyLogin, "*", Proxy),
    ];

    public static ReplyMeaning Classify(StoreReply reply) => Rows.First(row => row.Matches(reply)).Meaning;
}
