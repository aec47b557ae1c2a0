namespace MailProxy.Proxy.Sessions;

/// <summary>The summary of a session for the access log. It is created when the session has ended.</summary>
/// <param name="Id">The session's id, which is also in the log.</param>
/// <param name="Listener">The name of the listener, such as <c>imaps</c>.</param>
public sealed record SessionRecord(string Id, string Listener)
{
    public IPEndPoint? Client { get; init; }

    /// <summary>The proxy's address to which the client connected.</summary>
    public IPEndPoint? Local { get; init; }

    /// <summary>The user's name in the directory, or null if nobody logged in.</summary>
    public string? User { get; init; }

    /// <summary>The master user who logged in as <see cref="User"/>.</summary>
    public string? Master { get; init; }

    /// <summary>The SASL mechanism, such as <c>PLAIN</c>.</summary>
    public string? Mechanism { get; init; }

    public string? Store { get; init; }

    /// <summary>The server that served the user. Set only if the store has several servers and keeps each user on one of them.</summary>
    public string? Server { get; init; }

    /// <summary>The routing rule that chose the store.</summary>
    public string? Why { get; init; }

    /// <summary>The label of the last failure, such as <c>bad_credentials</c>, or null if there was none.</summary>
    public string? Failure { get; init; }

    /// <summary>A description of the last failure. It may contain the user name that the client typed.</summary>
    public string FailureDetail { get; init; } = "";

    public int FailedLogins { get; init; }

    public string EndedBy { get; init; } = "";

    public string Tls { get; init; } = "";

    public long BytesIn { get; init; }

    public long BytesOut { get; init; }

    /// <summary>The number of messages that the proxy has accepted from the client.</summary>
    public int Messages { get; init; }

    public TimeSpan Elapsed { get; init; }

    /// <summary>The phases that took at least a millisecond, each with its duration.</summary>
    public IReadOnlyList<(SessionPhase Phase, TimeSpan Time)> Phases { get; init; } = [];

    /// <summary>
    /// Creates the record. Returns null if the session had no login attempt, no message and no failure, as with a load balancer's health check.
    /// </summary>
    internal static SessionRecord? Of(SessionContext session) =>
        session.User is null && session.FailedLogins == 0 && session.Messages == 0 && session.Failure is null ? null
        : new SessionRecord(session.Id, session.Listener.Name)
        {
            Client = session.Client,
            Local = session.Local,
            User = session.User,
            Master = session.Master,
            Mechanism = session.Mechanism,
            Store = session.Route?.StoreId,
            Server = session.Route?.Store?.Server,
            Why = session.Route?.Detail,
            Failure = session.Failure is { } failure ? FailureTable.Of(failure).Metric : null,
            FailureDetail = session.FailureDetail,
            FailedLogins = session.FailedLogins,
            EndedBy = session.EndedBy,
            Tls = session.TlsText,
            BytesIn = session.BytesIn,
            BytesOut = session.BytesOut,
            Messages = session.Messages,
            Elapsed = session.Elapsed,
            Phases = PhasesOf(session),
        };

    // Lists the phases that took at least a millisecond. In most logins, no phase takes that long. The loop is kept cheap, because there are thousands of
    // logins a second.
    private static List<(SessionPhase Phase, TimeSpan Time)> PhasesOf(SessionContext session)
    {
        var phases = new List<(SessionPhase, TimeSpan)>();
        foreach (var phase in SessionPhases.All)
        {
            if (session.TimeIn(phase) is { Ticks: >= TimeSpan.TicksPerMillisecond } time)
            {
                phases.Add((phase, time));
            }
        }

        return phases;
    }
}
