namespace MailProxy.Operations.Cluster;

/// <param name="Value">The answer; null if the proxy did not answer.</param>
/// <param name="Problem">The reason why the proxy did not answer; null if it did.</param>
internal sealed record NodeAnswer<T>(ProxyListing Proxy, T? Value, string? Problem)
    where T : class;
