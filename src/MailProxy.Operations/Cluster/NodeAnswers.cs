namespace MailProxy.Operations.Cluster;

internal static class NodeAnswers
{
    public static IReadOnlyList<T> Values<T>(this IEnumerable<NodeAnswer<T>> answers)
        where T : class => [.. answers.Select(answer => answer.Value).OfType<T>()];

    public static IReadOnlyList<UnansweredProxy> Unanswered<T>(this IEnumerable<NodeAnswer<T>> answers)
        where T : class => [.. answers.Where(answer => answer.Problem is not null).Select(answer => new UnansweredProxy(answer.Proxy.Node, answer.Problem!))];
}
