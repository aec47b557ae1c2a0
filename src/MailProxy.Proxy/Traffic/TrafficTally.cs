namespace MailProxy.Proxy.Traffic;

/// <summary>Counts logins and mail by store, and notices which services fail or are slow. Thread-safe.</summary>
public sealed class TrafficTally(TimeProvider time) : IDirectoryWatch
{
    // A directory may name any address as a store. Further stores count as Other.
    private const int MostStores = 10_000;

    private readonly ConcurrentDictionary<string, StoreTally> _stores = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<(string Name, string Address), ServiceTally> _milters = new();

    public WatchOptions Options { get; set; } = new();

    public IReadOnlyDictionary<string, StoreTally> Stores => _stores;

    /// <summary>The relays for other domains.</summary>
    public StoreTally Relay { get; } = new();

    /// <summary>What ended before a store was chosen. Its faults are the logins and the mail without a route.</summary>
    public StoreTally Other { get; } = new();

    public ServiceTally Directory { get; } = new();

    /// <summary>Messages that the proxy could not keep on its disk.</summary>
    public FaultRun Spool { get; } = new();

    /// <summary>Null if nobody can ask for them.</summary>
    public LastLogins? LastLogins { get; init; }

    public SymptomWatch Symptoms { get; } = new(time);

    public OutcomeSums Sums { get; } = new();

    public OpenWaits Waits { get; } = new(time);

    public DomainUsers Domains { get; } = new(time);

    /// <summary>The host names by which users have logged in.</summary>
    public AskedNames AskedNames { get; } = new(time);

    /// <summary>A milter that has got another address is another milter.</summary>
    public ServiceTally Of(MilterServerOptions milter) => _milters.GetOrAdd((milter.Name, milter.Address), static _ => new());

    /// <summary>Takes each record that <see cref="AttemptRecorder"/> has completed.</summary>
    public void Add(in Attempt attempt)
    {
        if (attempt is { Kind: AttemptKind.Session, Outcome: null, Took: { } took })
        {
            Of(attempt.Store).SlowCommands.Took(took, Options.SlowLogin, time, attempt.Name, attempt.Server);
        }

        if (attempt.IsOpen || attempt.Outcome?.Weight == OutcomeWeight.None)
        {
            return;
        }

        Symptoms.Add(attempt);
        Sums.Add(attempt);
        Domains.Add(attempt);
    }

    public void Answered(string name, TimeSpan took, string? fault)
    {
        if (fault is not null)
        {
            Directory.Failures.Add(time.GetUtcNow(), fault, name, isUserSuspect: true);
            return;
        }

        Directory.Failures.Good();
        Directory.Slow.Took(took, Options.SlowDirectory, time, name);
    }

    internal StoreTally Of(string? store) => string.IsNullOrEmpty(store) ? Other
        : _stores.TryGetValue(store, out var known) ? known
        : _stores.Count < MostStores ? _stores.GetOrAdd(store, static _ => new()) : Other;

    internal void LoggedIn(SessionContext session, in Attempt login)
    {
        AskedNames.Add(session.Encrypted?.ServerName, session.EnteredAt);
        var tally = Of(session.Route?.StoreId);

        // The time of routing is that of a hold, for which the store is not to blame.
        var atStore = session.TimeIn(SessionPhase.Connecting) + session.TimeIn(SessionPhase.StoreLogin);
        tally.Serve(session.TimeIn(SessionPhase.Routing) + atStore, login.Service);
        if (tally != Other)
        {
            tally.SlowLogins.Took(login.Took ?? TimeSpan.Zero, Options.SlowLogin, time, session.User, login.Server);
            Other.Logins.Good();
        }

        LastLogins?.Add(session.User!, session.Listener.Name, session.Client?.Address, session.EnteredAt);
    }

    internal void Refused(in Attempt login, FailureReport report)
    {
        var (tally, isTemporary) = (Of(login.Store), FailureTable.Of(report.Failure).IsTemporary);
        var (name, now) = (login.Name ?? "", time.GetUtcNow());
        tally.Refuse(isTemporary);
        if (report.Failure == ProxyFailure.NoRoute)
        {
            Other.Logins.Add(now, report.Reason, name);
        }

        if (login.Store is null || !(isTemporary || report.RevokesLogin))
        {
            return;
        }

        if (report.Meaning?.Subject == ReplySubject.Account || (report.MayBeAboutCredentials && !report.HasProxysCredentials))
        {
            if (!report.IsUnlisted && tally.RefusesManyAccounts(now, name))
            {
                tally.LoginsOf(login.Service).Add(now, report.Reason, name, isUserSuspect: true);
            }
        }
        else if (login is { Blame: Blame.Unknown, MayBeProvoked: true })
        {
            tally.LoginsOf(login.Service).Add(now, report.Reason, (login.Client as IPEndPoint)?.Address.ToString() ?? "", isUserSuspect: true);
        }
        else if (login.Blame is Blame.Server or Blame.Unknown || login.IsLocal)
        {
            // A store refuses a master login for a barred user in the same words as a wrong master password.
            var mayBeUser = report.MayBeAboutCredentials && tally.Read().Served > 0;
            tally.LoginsOf(login.Service).Add(now, report.Reason, name, isUserSuspect: mayBeUser);
        }
    }
}

/// <summary>How the directory or a milter answers. Thread-safe.</summary>
public sealed class ServiceTally
{
    public FaultWatch Failures { get; } = new();

    public FaultWatch Slow { get; } = new();
}
