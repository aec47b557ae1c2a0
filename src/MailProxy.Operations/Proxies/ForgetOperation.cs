namespace MailProxy.Operations.Proxies;

/// <summary>
/// <c>mailproxy proxies forget</c> and <c>proxies prune</c> tell the cluster that proxies are switched off for good. Commands, moves of users,
/// pins and changes of a store's servers then do not wait for them.
/// </summary>
internal static class ForgetOperation
{
    private const string Advice = "Forget it only when it is switched off: it may still serve users.";

    public static async Task<ForgottenProxy> ForgetAsync(OperationCall call, ForgetProxyRequest request)
    {
        var known = await RosterOf(call).KnownAsync(call.Stop);
        if (known.FirstOrDefault(one => one.Node == request.Node) is not { } proxy)
        {
            throw new OperationException(known.Count == 0
                ? "No proxy is known."
                : $"No proxy '{request.Node}' is known. These are: {string.Join(", ", known.Select(one => one.Node))}.");
        }

        if (await TryForgetAsync(call, proxy) is { } refusal)
        {
            throw new OperationException(refusal);
        }

        return new(proxy.Node, Forgotten: true) { HadCopy = proxy.HasCopy };
    }

    public static async Task<PrunedProxies> PruneAsync(OperationCall call, PruneProxiesRequest request)
    {
        // Consul is read first. So each of these proxies began before the scheduler's list is made, whatever the clocks say.
        var group = (await RosterOf(call).KnownAsync(call.Stop)).Where(proxy => proxy.Group == request.Group).ToList();
        var living = await SchedulerList.ReadAsync(request, call.Stop);
        if (living.Count == 0)
        {
            throw new OperationException("The list of living proxies is empty, so nobody was forgotten. If all are gone, use 'mailproxy proxies forget'.");
        }

        if (group.Exists(IsRunning) && !group.Exists(proxy => living.Contains(proxy.Node)))
        {
            throw new OperationException(
                $"The list lacks every proxy of this group, also {group.Find(IsRunning)!.Node}, which runs. Nobody was forgotten. It must have each Node:Name.");
        }

        List<string> forgotten = [];
        List<KeptProxy> kept = [];
        foreach (var proxy in group.Where(proxy => !IsRunning(proxy) && !living.Contains(proxy.Node)))
        {
            if (await TryForgetAsync(call, proxy) is { } refusal)
            {
                kept.Add(new(proxy.Node, refusal));
            }
            else
            {
                forgotten.Add(proxy.Node);
            }
        }

        return new(forgotten, kept);
    }

    private static bool IsRunning(KnownProxy proxy) => proxy.Listing is { HasLostConsul: false };

    private static ProxyRoster RosterOf(OperationCall call) =>
        call.Cluster.Proxies.Consul?.Proxies ?? throw new OperationException("Routing:Mode is static: there is nothing to forget.");

    // Returns null if the proxy is forgotten, and otherwise why not.
    private static async Task<string?> TryForgetAsync(OperationCall call, KnownProxy proxy)
    {
        if (IsRunning(proxy))
        {
            return $"{proxy.Node} is running, or stopped running less than 30 s ago. {Advice}";
        }

        // Another proxy may have taken the address over.
        if (proxy.Listing is { } listing
            && await call.Cluster.Proxies.AskEachAsync([listing], ProxyRequests.Cluster.AskAsync, call.Stop) is [{ Value: { } answer }]
            && answer.Node == proxy.Node)
        {
            return $"{proxy.Node} has lost Consul, but its admin API answers. {Advice}";
        }

        return await RosterOf(call).TryForgetAsync(proxy, call.Stop) ? null : $"{proxy.Node} has just written to Consul again. {Advice}";
    }
}
