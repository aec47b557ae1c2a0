namespace MailProxy.Operations.Users;

public sealed record TestLoginRequest : Request<TestLoginAnswer>
{
    [Argument("USER", "The name as the user types it.")]
    public required string User { get; init; }

    [Option("As if logging in by this protocol.", Values = ["imap", "pop3", "submission", "sieve", "http"])]
    public string Protocol { get; init; } = "imap";

    [Option("As if coming from this address.", Placeholder = "ADDRESS")]
    public string? Client { get; init; }

    [Option("As if with this mechanism. OAUTHBEARER and XOAUTH2 ask for a token.", Values = ["PLAIN", "OAUTHBEARER", "XOAUTH2"])]
    public string Mechanism { get; init; } = "PLAIN";

    internal override string? Problem() => ClientProblem(Client);
}

/// <param name="Address">Who gets the mail for the tested name.</param>
/// <param name="Account">Null unless the account is disabled or expired.</param>
public sealed record TestLoginAnswer(string User, TestedAddress? Address, IReadOnlyList<string> Steps, AuthenticationOutcome? Account, TestVerdict? Verdict)
    : Answer
{
    internal override bool IsGood => Verdict?.Outcome == AuthenticationOutcome.Authenticated;

    // The text is printed step by step.
    internal override string? ToText() => null;
}

public sealed record TestedAddress(LookupOutcome Outcome, IReadOnlyList<TestedMember> Users, IReadOnlyList<string> Elsewhere, string Detail);

public sealed record TestedMember(string Name, string? Home);

public sealed record TestVerdict(AuthenticationOutcome Outcome, string Detail, TestedUser? User);

public sealed record TestedUser(string Name, string? Home, IReadOnlyDictionary<string, string> Attributes);
