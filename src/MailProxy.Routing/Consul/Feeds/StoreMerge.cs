namespace MailProxy.Routing.Consul.Feeds;

/// <summary>Joins all Consul services with the same id into one store with several addresses.</summary>
internal static class StoreMerge
{
    /// <param name="instances">The instances of the store, always in the same order. The list is not empty. The first healthy instance decides the store's
    /// settings.</param>
    public static StoreNode Of(IReadOnlyList<StoreInstance> instances, StoreHealth health, ISet<string> problems)
    {
        if (instances.Any(instance => instance.Term > 0))
        {
            // The store is an active/standby pair, so only one node serves. If the previously active node crashed, its registration is still in Consul. A
            // healthy node is preferred. Among equally healthy nodes, the one that became active last (the highest term) wins.
            instances = [instances.OrderBy(instance => instance.IsOut).ThenByDescending(instance => instance.Term).First()];
        }

        if (!instances.All(instance => instance.IsSilent))
        {
            // If a Consul agent does not answer, its machine may be gone and the store may run elsewhere. Such a machine is therefore not used. Exception: if
            // none of the store's agents answers, no machine is left out for this reason.
            instances = [.. instances.Select(instance => instance.IsSilent ? instance with { IsOut = true, Detail = "its Consul agent is silent" } : instance)];
        }

        var first = instances.FirstOrDefault(instance => !instance.IsOut) ?? instances[0];
        var candidates = new List<StoreCandidate>();
        foreach (var instance in instances.OrderByDescending(instance => instance == first))
        {
            if (instance.Tls != first.Tls || instance.Login != first.Login || instance.ProxyHeader != first.ProxyHeader)
            {
                problems.Add(
                    $"store {first.Id}: meta tls, login or proxy on node {instance.Node} differs from that on node {first.Node}; the address {instance.Address} is ignored");
            }
            else if (!candidates.Exists(other => other.Address == instance.Address && other.Ports.Values.Intersect(instance.Ports.Values).Any()))
            {
                candidates.Add(new StoreCandidate(instance.Address, instance.Ports, health, instance.Weight, instance.IsOut, instance.Detail, instance.Node));
            }
            else
            {
                problems.Add($"store {first.Id}: the address {instance.Address} is registered on more than one node; node {instance.Node} is ignored");
            }
        }

        health.Keep(candidates.SelectMany(candidate => candidate.Endpoints));
        var state = first.IsOut ? StoreState.Offline : StoreState.Online;
        return new StoreNode(first.Id, first.Address, first.Ports, first.Tls, first.Login, state, DetailOf(candidates))
        {
            IsSpreadFree = first.IsSpreadFree,
            ProxyHeader = first.ProxyHeader,
        }.With(health, candidates);
    }

    private static string DetailOf(List<StoreCandidate> candidates) => candidates.Count == 1
        ? candidates[0].Detail
        : string.Join("; ", candidates.Where(candidate => candidate.Detail.Length > 0).Select(candidate => $"{candidate.Address}: {candidate.Detail}"));
}

/// <summary>An instance of the store service in Consul, which is one address of a store.</summary>
/// <param name="Login">The method with which proxies log in at the store, or null if each proxy's own setting decides.</param>
/// <param name="IsOut">True if the address must not be used, because Consul reports a critical check or maintenance mode for it.</param>
/// <param name="IsSilent">True if the Consul agent on the node does not answer, so that the results of the checks are old.</param>
internal sealed record StoreInstance(
    string Id, string Node, string Address, FrozenDictionary<StoreService, int> Ports, StoreTlsMode Tls, string? Login, int Weight, bool IsOut, string Detail,
    bool IsSilent = false)
{
    /// <summary>True if the operator allows a user to be on several servers of the store at the same time.</summary>
    public bool IsSpreadFree { get; init; }

    /// <summary>
    /// For a node of an active/standby pair: a number above 0 that grows with each takeover. The node with the highest term became active last. 0 for other
    /// stores.
    /// </summary>
    public ulong Term { get; init; }

    /// <summary>The kind of PROXY header at the start of connections to the store (meta key <c>proxy</c>).</summary>
    public StoreProxyHeader ProxyHeader { get; init; }
}
