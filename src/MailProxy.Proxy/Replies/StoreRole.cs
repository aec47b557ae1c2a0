namespace MailProxy.Proxy.Replies;

/// <summary>What kind of server has answered.</summary>
[Flags]
internal enum StoreRole
{
    /// <summary>An LMTP server, or one for logins. It has no rules about senders.</summary>
    Mailboxes = 1,

    /// <summary>An SMTP server that takes the proxy for the client.</summary>
    UntoldMta = 2,

    /// <summary>An SMTP server that knows the client's address.</summary>
    ToldMta = 4,
    Mta = UntoldMta | ToldMta,
    Any = Mailboxes | Mta,
}
