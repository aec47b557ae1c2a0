using MailProxy.Routing.Consul.Feeds;

namespace MailProxy.Operations.Status;

/// <summary><c>mailproxy routes lost</c> and <c>routes accept-loss</c>.</summary>
internal static class RouteLossOperations
{
    /// <summary>Lists nothing if two proxies remember a key differently, because one of them has missed a change.</summary>
    public static async Task<LostRoutesAnswer> ListAsync(OperationCall call, LostRoutesRequest request)
    {
        var answers = await call.Cluster.Proxies.AskSomeAsync(
            request.Node, ProxyRequests.LostRoutes.AskAsync, call.Stop);
        var byKey = answers.SelectMany(answer => answer.Value ?? []).ToLookup(lost => lost.Key);
        return byKey.FirstOrDefault(values => values.Any(one => !one.Value.SequenceEqual(values.First().Value))) is { } disputed
            ? throw new OperationException($"The proxies remember {PrintableText.Of(disputed.Key)} differently. Compare their lists with --node, and choose one.")
            : new([.. byKey.Select(values => values.First()).OrderBy(lost => lost.Key, StringComparer.Ordinal)]) { Unanswered = answers.Unanswered() };
    }

    public static async Task<AcceptedLoss> AcceptAsync(OperationCall call, AcceptLossRequest _)
    {
        var answers = await call.Cluster.Proxies.AskSomeAsync(
            null, ProxyRequests.AcceptLoss.AskAsync, call.Stop);
        return new([.. answers.Where(answer => answer.Value is { IsDone: true }).Select(answer => answer.Proxy.Node)], answers.Unanswered());
    }
}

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
