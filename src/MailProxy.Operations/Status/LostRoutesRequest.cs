using System.Text;
using MailProxy.Routing.Consul.Feeds;

namespace MailProxy.Operations.Status;

public sealed record LostRoutesRequest : Request<LostRoutesAnswer>
{
    [Option("Ask this proxy only.")]
    public string? Node { get; init; }
}

public sealed record LostRoutesAnswer(IReadOnlyList<LostKey> Value) : Answer<IReadOnlyList<LostKey>>(Value)
{
    internal IReadOnlyList<UnansweredProxy> Unanswered { get; init; } = [];

    internal override IReadOnlyList<UnansweredProxy> Silent => Unanswered;

    internal static string NoneLost(IReadOnlyList<UnansweredProxy> unanswered) =>
        $"No proxy {(unanswered.Count == 0 ? "" : "that has answered ")}uses a route that Consul has lost.";

    internal override string ToText() => Value.Count == 0 ? NoneLost(Unanswered)
        : string.Join('\n', Value.Select(lost => ControlCharacters.Escape($"{lost.Key} {Encoding.UTF8.GetString(lost.Value)}")));
}

public sealed record AcceptLossRequest : Request<AcceptedLoss>;

/// <param name="Nodes">The proxies that had lost routes.</param>
public sealed record AcceptedLoss(IReadOnlyList<string> Nodes, IReadOnlyList<UnansweredProxy> Unanswered) : Answer
{
    internal override IReadOnlyList<UnansweredProxy> Silent => Unanswered;

    internal override string ToText() =>
        Nodes.Count == 0 ? LostRoutesAnswer.NoneLost(Unanswered) : $"The lost routes are given up at {string.Join(", ", Nodes)}.";
}
