namespace MailProxy.Proxy.Replies;

/// <summary>What a store's refusal means. Only <see cref="ReplyTable"/> decides that.</summary>
/// <param name="IsLasting">False if the same attempt may succeed later, without anybody changing anything.</param>
internal sealed record ReplyMeaning(ReplySubject Subject, bool IsLasting)
{
    /// <summary>
    /// True if anybody may get this reply from a healthy server, as by a wrong password. A login then counts as a guess,
    /// and no failover follows.
    /// </summary>
    public bool MayBeProvoked { get; init; }

    /// <summary>True if the server gives this reply only after it has accepted the password and the account.</summary>
    public bool ProvesPassword { get; init; }

    /// <summary>For a login, a more exact failure than the subject gives, or null.</summary>
    public ProxyFailure? Failure { get; init; }

    /// <summary>True if the reply may lead to a failover.</summary>
    public bool CountsAgainstServer => Subject == ReplySubject.Server && !IsLasting && !MayBeProvoked;
}

/// <summary>Whom or what a refusal is about.</summary>
internal enum ReplySubject
{
    /// <summary>The client's address, its HELO, or the envelope sender.</summary>
    Sender,

    /// <summary>The store does not know the address.</summary>
    Recipient,

    /// <summary>The content or size of one message.</summary>
    Message,

    /// <summary>A rule of an MTA whose words do not say what it is about. Most such rules are against spam.</summary>
    Policy,

    /// <summary>The name and the secret that were sent. The caller knows whether they are the user's or the proxy's.</summary>
    Credentials,

    /// <summary>A user who exists: suspended, expired, full, or at a limit.</summary>
    Account,

    /// <summary>The proxy's own standing at the store, or the way in which it speaks.</summary>
    Proxy,

    Server,
}
