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
