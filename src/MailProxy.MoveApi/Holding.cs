namespace MailProxy.MoveApi;

/// <summary>The answer to <c>GET /moves/users/{user}/holding</c>: all that a store has of a user. Asking creates nothing.</summary>
public sealed record Holding(string User)
{
    /// <summary>The live mail, or behind a fence the old copy. Null if the user has no mailbox.</summary>
    public MailSize? Own { get; init; }

    /// <summary>The counters of that mail's INBOX.</summary>
    public InboxCounters? Inbox { get; init; }

    /// <summary>The UIDs that this INBOX last skipped, or null.</summary>
    public SkippedUids? Skipped { get; init; }

    /// <summary>The id of the move that brought the user, or null. A backup does not have it.</summary>
    public string? Arrival { get; init; }

    /// <summary>The id of the move that took the user away, or null.</summary>
    public string? Departure { get; init; }

    /// <summary>Null if no move is bringing the user.</summary>
    public MailSize? Staged { get; init; }

    /// <summary>The store that the fence names, or null.</summary>
    public string? RefersTo { get; init; }

    /// <summary>The INBOX of the mailbox into which the whole old copy was last merged, or null.</summary>
    public InboxCounters? MergedInto { get; init; }
}

/// <summary>The answer to <c>GET /moves/holdings?after=USER</c>, sorted by <see cref="NameOrder"/>.</summary>
/// <param name="Next">The value of "after" for the next page, or null at the end.</param>
public sealed record HoldingPage(IReadOnlyList<Holding> Users, string? Next);

/// <param name="Newest">The newest INTERNALDATE, or null if it is not known.</param>
public sealed record MailSize(long Messages, long Octets, DateTimeOffset? Newest = null, int Scripts = 0)
{
    [JsonIgnore]
    public bool IsEmpty => Messages == 0 && Scripts == 0;
}

/// <summary>By these a mailbox is known again at another store.</summary>
public sealed record InboxCounters(uint UidValidity, uint UidNext)
{
    /// <summary>Returns an INBOX with these counters, whose messages are not listed.</summary>
    public LiveFolder ToFolder() => new(MailboxName.Inbox, UidValidity, UidNext, new Dictionary<uint, UInt128>());
}

/// <summary>No message has one of these UIDs. The store skipped them when it may have gone back in time, or their mail was deleted.</summary>
/// <param name="End">The first UID above them.</param>
public sealed record SkippedUids(uint First, uint End);
