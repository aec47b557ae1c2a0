namespace MailProxy.Operations.Users;

public sealed record AcceptUserLossRequest : Request<AcceptedUserLoss>;

/// <param name="Nodes">The proxies that had put mail off, or would have.</param>
public sealed record AcceptedUserLoss(IReadOnlyList<string> Nodes, IReadOnlyList<UnansweredProxy> Unanswered) : Answer
{
    internal override IReadOnlyList<UnansweredProxy> Silent => Unanswered;

    internal override string ToText() => Nodes.Count == 0
        ? $"No proxy {(Unanswered.Count == 0 ? "" : "that has answered ")}has lost users. Nothing was changed."
        : $"Mail for unknown addresses bounces again at {string.Join(", ", Nodes)}.";
}
