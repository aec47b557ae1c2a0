namespace MailProxy.Operations.Cluster;

/// <summary>A proxy that has stopped in order is not asked, because it serves nobody. But its disk has a mail history and an audit.</summary>
internal static class StoppedProxies
{
    /// <summary>Returns none without Consul. If Consul does not answer, <see cref="ProxyNodes.ListAsync"/> says so.</summary>
    public static async Task<IReadOnlyList<StoppedProxy>> ListAsync(OperationCall call)
    {
        try
        {
            return call.Cluster.Proxies.Consul is { } consul ? await consul.Proxies.StoppedAsync(call.Stop) : [];
        }
        catch (ConsulException)
        {
            return [];
        }
    }

    /// <summary>Returns those that may have records from a time on.</summary>
    /// <param name="since">Null for any time.</param>
    public static IEnumerable<UnansweredProxy> RunningAfter(this IEnumerable<StoppedProxy> proxies, DateTimeOffset? since) =>
        from proxy in proxies
        where !(proxy.Since < since)
        let forget = $"mailproxy proxies forget {MoveApi.ShellWord.Of(proxy.Node)}"
        select new UnansweredProxy(proxy.Node, $"it has stopped. Start it, or if it is switched off for good: {forget}");
}
