namespace MailProxy.Proxy.Traffic;

/// <summary>Counts the failures of one service since its last success. Thread-safe.</summary>
public sealed class FaultRun
{
    // One or two failures may come from a restart or a lost packet.
    private const int Many = 3;

    // Without a further attempt, nobody knows whether the fault lasts. Senders usually try again within 5 minutes.
    private static readonly TimeSpan Memory = TimeSpan.FromMinutes(6);

    private volatile LastingFault? _run;

    /// <summary>Returns null unless the last attempts have all failed.</summary>
    public LastingFault? Look(DateTimeOffset now) => _run is { Count: >= Many, OnlyUser: null } run && now - run.Last < Memory ? run : null;

    /// <summary>Two failures at the same moment may count as one.</summary>
    /// <param name="user">The user whose mailbox or message may be the cause. Such failures count only if another user has them too.</param>
    internal void Add(DateTimeOffset now, string detail, string? user = null) => _run = _run is { } run && now - run.Last < Memory
        ? new(run.Count + 1, run.Since, now, detail, user == run.OnlyUser ? user : null) : new(1, now, now, detail, user);

    internal void End()
    {
        if (_run is not null)
        {
            _run = null;
        }
    }
}

/// <param name="Detail">The reason for the last failure.</param>
public sealed record LastingFault(int Count, DateTimeOffset Since, DateTimeOffset Last, string Detail, string? OnlyUser);
