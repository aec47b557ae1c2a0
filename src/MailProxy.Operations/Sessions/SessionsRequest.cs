using MailProxy.Http;

namespace MailProxy.Operations.Sessions;

public sealed record SessionsRequest : Request<SessionsAnswer>
{
    [Argument("USER", "Only sessions of this user; the name as for a login.")]
    public string? User { get; init; }

    [Option("Ask this proxy only.")]
    public string? Node { get; init; }

    [Option("Sessions of each proxy at most.", Min = 1, Max = 1_000_000)]
    public int Limit { get; init; } = 100;

    [Option("Only sessions at this store.")]
    public string? Store { get; init; }

    [Option("Only sessions from this address or network, such as 192.0.2.0/24.", Placeholder = "ADDRESS")]
    public string? Client { get; init; }

    [Option("Only sessions of this protocol.", Values = ["imap", "pop3", "submission", "sieve", "mx", "lmtp", "http"])]
    public string? Protocol { get; init; }

    internal override string? Problem() =>
        Client is not null && AdminTraceFilter.NetworkOf(Client) is null ? $"--client: '{Client}' is neither an IP address nor a network such as 192.0.2.0/24." : null;
}

public sealed record SessionsAnswer(IReadOnlyList<SessionLine> Sessions, int Total, IReadOnlyList<UnansweredProxy> Unanswered) : Answer
{
    internal override IReadOnlyList<UnansweredProxy> Silent => Unanswered;

    internal override string ToText()
    {
        var table = new TextTable("NODE", "SESSION", "PROTOCOL", "AGE", "PHASE", "IN", "OUT", "CLIENT", "USER", "STORE", "WHY", "TLS");
        foreach (var session in Sessions)
        {
            table.Add(
                session.Node, session.Id, session.Protocol, TextTable.Age(session.Seconds), session.IsEnding ? session.Phase + ", ending" : session.Phase,
                Amount.Size(session.BytesIn), Amount.Size(session.BytesOut), session.Client, session.User, session.Store, session.Why, session.Tls);
        }

        return $"{table}\n{(Sessions.Count == Total ? $"{Total} sessions." : $"{Sessions.Count} of {Total} sessions: --limit shows more of them.")}";
    }
}

/// <summary>A session with the name of its proxy.</summary>
public sealed record SessionLine(
    string Node, string Id, string Protocol, string Phase, double Seconds, string? Client, string? User, string? Store, string? Why, string Tls, long BytesIn,
    long BytesOut, int Messages, bool IsEnding)
{
    internal static SessionLine Of(string node, AdminSession session) => new(
        node, session.Id, session.Protocol, session.Phase, session.Seconds, session.Client, session.User, session.Store, session.Why, session.Tls,
        session.BytesIn, session.BytesOut, session.Messages, session.IsEnding);
}

public sealed record KickRequest : Request<KickAnswer>
{
    [Argument("USER", "All sessions of this user. Write the name as for a login.")]
    public string? User { get; init; }

    [Option("The session with this id, from mailproxy sessions or a log.")]
    public string? Id { get; init; }

    internal override string? Problem() => User is null == Id is null ? "Name either a user, or a session by --id." : null;
}

public sealed record KickAnswer(int Kicked, IReadOnlyList<KickedAt> Nodes) : Answer
{
    internal string? User { get; init; }

    internal string? Id { get; init; }

    // It is no error if a user has no sessions. But an unknown session id may be a typing mistake.
    internal override bool IsGood => Id is null || Kicked > 0;

    internal override IReadOnlyList<UnansweredProxy> Silent =>
        [.. Nodes.Where(node => node.Problem is not null).Select(node => new UnansweredProxy(node.Node, node.Problem!))];

    internal override string ToText() =>
        Kicked == 0 ? $"{User ?? Id} has no session{(Silent.Count > 0 ? " at the proxies that have answered" : "")}."
            : $"{Amount.Of(Kicked, "session")} of {User ?? Id} told to end.";
}

public sealed record KickedAt(string Node, int? Kicked, string? Problem);
