namespace MailProxy.Operations.Users;

public sealed record UnblockRequest : Request<UnblockAnswer>
{
    [Argument("USER", "The user whose logins are refused after too many attempts. Write the name as for a login.")]
    public string? User { get; init; }

    [Option("An address from which logins are refused (IPv6: its /64).", Placeholder = "ADDRESS")]
    public string? Client { get; init; }

    internal override string? Problem() => User is null && Client is null ? "Name a user, an address by --client, or both." : ClientProblem(Client);
}

public sealed record UnblockAnswer(int Forgotten, IReadOnlyList<ForgottenAt> Nodes) : Answer
{
    internal string Whom { get; init; } = "";

    internal override IReadOnlyList<UnansweredProxy> Silent => ForgottenAt.Unanswered(Nodes);

    internal override string ToText() => Forgotten == 0
        ? $"{Whom} was not blocked for wrong passwords. For locks and blocked networks, ask 'mailproxy user why'."
        : $"{Whom} may log in again: the wrong passwords are forgotten.";
}

/// <param name="Forgotten">The number of records that this proxy has deleted; null if it did not answer.</param>
public sealed record ForgottenAt(string Node, int? Forgotten, string? Problem)
{
    internal static IReadOnlyList<UnansweredProxy> Unanswered(IEnumerable<ForgottenAt> nodes) =>
        [.. nodes.Where(node => node.Problem is not null).Select(node => new UnansweredProxy(node.Node, node.Problem!))];
}
