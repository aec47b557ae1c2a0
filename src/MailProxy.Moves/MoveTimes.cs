namespace MailProxy.Moves;

internal sealed record MoveTimes
{
    /// <summary>
    /// The longest time that the user's logins may wait before the move is undone. When it is too late to undo the move, failed requests to the stores are
    /// retried for this long.
    /// </summary>
    public TimeSpan Hold { get; init; } = TimeSpan.FromSeconds(60);

    /// <summary>The time for which one hold request makes the old store refuse the user. The hold request is repeated after a third of this time.</summary>
    public TimeSpan Lease { get; init; } = TimeSpan.FromSeconds(60);

    /// <summary>
    /// A mailbox is copied in several passes. If a pass takes less than this time, the next pass is the last one. The user's logins wait during the last pass.
    /// </summary>
    public TimeSpan ShortCopy { get; init; } = TimeSpan.FromSeconds(0.5);

    /// <summary>
    /// A mailbox is copied at most this many times before the user's logins have to wait. One copy is not enough for users who get a lot of mail. With 20 new
    /// messages a second, three copies of a gigabyte took 20, 1.5 and 0.3 s.
    /// </summary>
    public int Rounds { get; init; } = 5;

    /// <summary>
    /// The first interval for polling the proxies' confirmations that a user is on hold. The interval is short, because most proxies confirm within tens of
    /// milliseconds. The interval doubles after each poll.
    /// </summary>
    public TimeSpan FirstLook { get; init; } = TimeSpan.FromMilliseconds(10);

    /// <summary>The longest interval for polling the proxies' confirmations that a user is on hold.</summary>
    public TimeSpan Look { get; init; } = TimeSpan.FromMilliseconds(100);

    /// <summary>The time to wait before a failed request to a store is retried.</summary>
    public TimeSpan Retry { get; init; } = TimeSpan.FromSeconds(1);
}
