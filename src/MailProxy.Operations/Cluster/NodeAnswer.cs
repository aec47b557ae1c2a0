namespace MailProxy.Operations.Cluster;

/// <param name="Value">The answer; null if the proxy did not answer.</param>
/// <param name="Problem">The reason why the proxy did not answer; null if it did.</param>
internal sealed record NodeAnswer<T>(ProxyListing Proxy, T? Value, string? Problem)
    where T : class;

internal static class NodeAnswers
{
    public static IReadOnlyList<T> Values<T>(this IEnumerable<NodeAnswer<T>> answers)
        where T : class => [.. answers.Select(answer => answer.Value).OfType<T>()];

    public static IReadOnlyList<UnansweredProxy> Unanswered<T>(this IEnumerable<NodeAnswer<T>> answers)
        where T : class => [.. answers.Where(answer => answer.Problem is not null).Select(answer => new UnansweredProxy(answer.Proxy.Node, answer.Problem!))];
}
