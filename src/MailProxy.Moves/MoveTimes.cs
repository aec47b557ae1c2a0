namespace MailProxy.Moves;

internal sealed record MoveTimes
{
    /// <summary>
    /// How long a move is allowed to keep the user's logins waiting. After this time, the move is undone. The last steps of a move cannot be undone, so there
    /// the value has a second use: it is how long failed requests to the stores are retried.
    /// </summary>
    public TimeSpan Hold { get; init; } = TimeSpan.FromSeconds(60);

    /// <summary>After a hold request, the old store refuses the user for this long. The move repeats the request after a third of this time.</summary>
    public TimeSpan Lease { get; init; } = TimeSpan.FromSeconds(60);

    /// <summary>
    /// A mailbox is copied in several passes. If a pass takes less than this time, the next pass is the last one. The user's logins wait during the last pass.
    /// </summary>
    public TimeSpan ShortCopy { get; init; } = TimeSpan.FromSeconds(0.5);

    /// <summary>
    /// The maximum number of passes that copy a mailbox while the user can still log in. Each pass copies the mail that is still missing. One pass is not
    /// enough for users who get a lot of mail. For example, a mailbox of one gigabyte got 20 new messages a second. Copying it needed three passes, which took
    /// 20, 1.5 and 0.3 s.
    /// </summary>
    public int Rounds { get; init; } = 5;

    /// <summary>
    /// A move polls until the proxies confirm that the user is on hold. This is the first interval between two polls. It is short, because most proxies confirm
    /// within tens of milliseconds. The interval doubles after each poll.
    /// </summary>
    public TimeSpan FirstLook { get; init; } = TimeSpan.FromMilliseconds(10);

    /// <summary>A move polls until the proxies confirm that the user is on hold. This is the longest interval between two polls.</summary>
    public TimeSpan Look { get; init; } = TimeSpan.FromMilliseconds(100);

    /// <summary>The time within which a working proxy reports new routes. Before the hold, a move waits this long plus <see cref="Hold"/> for that.</summary>
    public TimeSpan Report { get; init; } = TimeSpan.FromSeconds(3);

    /// <summary>The time to wait before a failed request to a store is retried.</summary>
    public TimeSpan Retry { get; init; } = TimeSpan.FromSeconds(1);
}
