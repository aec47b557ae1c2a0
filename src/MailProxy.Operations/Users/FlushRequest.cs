namespace MailProxy.Operations.Users;

public sealed record FlushRequest : Request<FlushAnswer>
{
    [Argument("USER", "The canonical name, or an address.")]
    public required string User { get; init; }

    [Option("For proxies without an admin API: a proxy's Http:Admin address, ip:port or URL. Repeat for each proxy.", IsLocal = true)]
    public IReadOnlyList<string> Admin { get; init; } = [];
}

public sealed record FlushAnswer(string User, IReadOnlyList<ForgottenAt> Nodes) : Answer
{
    internal override IReadOnlyList<UnansweredProxy> Silent => ForgottenAt.Unanswered(Nodes);

    internal override string? ToText() => Nodes.Any(node => node.Problem is null)
        ? string.Join('\n', Nodes.Where(node => node.Problem is null).Select(node => $"{node.Node}: {node.Forgotten} cached answers about {User} deleted."))
        : null;
}
