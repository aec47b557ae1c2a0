namespace MailProxy.Proxy.Relay;

/// <summary>
/// Limits the product of one session's recipients and their members. A mailbox counts once for each different address that leads to it, because stores and
/// <see cref="Repeats"/> learn each such pair.
/// </summary>
internal sealed class MailboxLimit(LimitOptions limits)
{
    // Twice the default of Directory:Ldap:Members. A reference store takes 20,000 RCPT commands in a transaction.
    private const int LeastPerTransaction = 10_000;

    // Refused recipients and dropped transactions free their places, but have cost as much as the others.
    private const int WorkFactor = 5;

    private readonly long _most = Math.Max(LeastPerTransaction, limits.Recipients);
    private long _taken;
    private long _work;
    private bool _isFull;

    public static RelayReply TooMany { get; } = new(452, "4.5.3 Too many recipients.");

    public static RelayReply TooManyMailboxes { get; } = new(452, "4.5.3 Too many recipients: the earlier ones have led to too many mailboxes.");

    /// <summary>True if no further address may be looked up.</summary>
    public bool IsReached => _isFull || _work >= WorkFactor * _most;

    public long Free => _most - _taken;

    /// <summary>The first recipient of a transaction always fits. So a group of any size gets its mail, at the latest in a transaction of its own.</summary>
    public bool TryTake(int mailboxes)
    {
        if (_taken > 0 && mailboxes > Free)
        {
            return false;
        }

        _taken += mailboxes;
        return true;
    }

    public void GiveBack(int mailboxes) => _taken -= mailboxes;

    /// <summary>Call this when a recipient is deferred for its size. Finding out whether another one fits would cost an expansion each time.</summary>
    public void Close() => _isFull = true;

    /// <summary>Counts mailboxes that were looked up, or named to a store again.</summary>
    public void CountWork(int mailboxes) => _work += mailboxes;

    public void EndTransaction() => (_taken, _isFull) = (0, false);

    public void EndMessage() => _work = 0;
}
