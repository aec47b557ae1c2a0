namespace MailProxy.Operations.Cluster;

/// <summary>Names the proxies that a change in Consul does not reach.</summary>
internal static class UnreachedProxies
{
    /// <summary>Returns null if every proxy has its session in Consul.</summary>
    public static async Task<string?> DescribeAsync(OperationCall call)
    {
        using var consul = new ClusterAdmin(call.Cluster.Settings.Consul, call.Cluster.Time);
        try
        {
            var lost = (await consul.Proxies.ListAsync(call.Stop)).Where(proxy => proxy.HasLostConsul).Select(proxy => proxy.Node).ToList();
            return lost.Count == 0 ? null
                : $"The change is in Consul, but has not reached {string.Join(", ", lost)}, which has lost Consul. "
                    + "Repair or stop that proxy. If it is switched off for good: mailproxy proxies forget NODE";
        }
        catch (ConsulException exception)
        {
            return $"The change is in Consul, but it is not known whether all proxies get it: {exception.Message}";
        }
    }
}
