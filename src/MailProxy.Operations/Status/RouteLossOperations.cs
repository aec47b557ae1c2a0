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
