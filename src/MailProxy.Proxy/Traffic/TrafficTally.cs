namespace MailProxy.Proxy.Traffic;

/// <summary>Counts logins and mail by store, and notices which services fail time after time. Thread-safe.</summary>
public sealed class TrafficTally(TimeProvider time)
{
    // A directory may name any address as a store. Further stores count as Other.
    private const int MostStores = 10_000;

    private readonly ConcurrentDictionary<string, StoreTally> _stores = new(StringComparer.Ordinal);

    public IReadOnlyDictionary<string, StoreTally> Stores => _stores;

    /// <summary>The relays for other domains.</summary>
    public StoreTally Relay { get; } = new();

    /// <summary>What ended before a store was chosen. Its run of logins counts those without a route.</summary>
    public StoreTally Other { get; } = new();

    public FaultRun Directory { get; } = new();

    public FaultRun Milters { get; } = new();

    /// <summary>Null if nobody can ask for them.</summary>
    public LastLogins? LastLogins { get; init; }

    internal StoreTally Of(string? store) => string.IsNullOrEmpty(store) ? Other
        : _stores.TryGetValue(store, out var known) ? known
        : _stores.Count < MostStores ? _stores.GetOrAdd(store, static _ => new()) : Other;

    internal void LoggedIn(SessionContext session)
    {
        Of(session.Route?.StoreId).Serve(
            session.TimeIn(SessionPhase.Routing) + session.TimeIn(SessionPhase.Connecting) + session.TimeIn(SessionPhase.StoreLogin));
        Directory.End();
        Other.Logins.End();
        LastLogins?.Add(session.User!, session.Listener.Name, session.Client?.Address, session.EnteredAt);
    }

    internal void Refused(FailureReport report)
    {
        var (tally, isTemporary) = (Of(report.Store), FailureTable.Of(report.Failure).IsTemporary);
        tally.Refuse(isTemporary);
        var run = report.Failure switch
        {
            ProxyFailure.DirectoryUnavailable => Directory,
            ProxyFailure.NoRoute => Other.Logins,
            not ProxyFailure.UserHeld when isTemporary && report.Store is not null => tally.Logins,
            _ => null,
        };
        run?.Add(time.GetUtcNow(), report.Reason);
    }
}
