namespace MailProxy.Operations.Proxies;

public sealed record ProxiesAnswer(IReadOnlyList<ProxyAnswer> Value) : Answer<IReadOnlyList<ProxyAnswer>>(Value)
{
    internal override IReadOnlyList<UnansweredProxy> Silent =>
        [.. Value.Where(proxy => proxy.Problem is not null).Select(proxy => new UnansweredProxy(proxy.Listed.Node, proxy.Problem!))];

    /// <summary>Returns "ready", or the reasons why the node is not ready. Also names other problems that the operator has to correct.</summary>
    internal static string Readiness(AdminNode node) => string.Join("; ", node.Checks
        .Where(check => check.Problem is not null || (check.NeedsCare && check.Detail is not null))
        .OrderBy(check => check.Problem is null)
        .Select(check => $"{check.Name}: {check.Problem ?? check.Detail}")
        .Prepend(node.IsReady ? "ready" : null)
        .OfType<string>());

    internal override string ToText()
    {
        var table = new TextTable("NODE", "VERSION", "STARTED", "APPLIED", "SESSIONS", "SPLICED", "STATE", "READINESS");
        foreach (var (proxy, node, _) in Value)
        {
            table.Add(
                proxy.Node,
                node?.Version ?? proxy.Version,
                proxy.Started?.ToString("yyyy-MM-dd HH:mm:ss'Z'", CultureInfo.InvariantCulture),
                proxy.Applied.ToString(CultureInfo.InvariantCulture),
                node?.Sessions.ToString(CultureInfo.InvariantCulture),
                node?.Spliced.ToString(CultureInfo.InvariantCulture),
                (node?.State ?? "no answer") + (proxy.HasLostConsul ? ", has lost Consul" : ""),
                node is null ? null : Readiness(node));
        }

        return table.ToString();
    }
}

public sealed record ProxiesRequest : Request<ProxiesAnswer>;

/// <summary>A running proxy. <see cref="Node"/> is null if the proxy does not answer.</summary>
public sealed record ProxyAnswer(ProxyListing Listed, AdminNode? Node, string? Problem);
