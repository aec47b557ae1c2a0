using MailProxy.Routing.Consul.Registration;

namespace MailProxy.Routing.Consul.Membership;

/// <summary>
/// The <see cref="Roster"/> for operators' commands. Each method throws <see cref="ConsulException"/> if Consul refuses or does
/// not answer.
/// </summary>
public sealed class ProxyRoster
{
    private readonly IConsulClient _consul;
    private readonly ConsulKeys _keys;

    internal ProxyRoster(IConsulClient consul, ConsulKeys keys) => (_consul, _keys) = (consul, keys);

    /// <summary>Returns the proxies in the order of their names.</summary>
    public async Task<IReadOnlyList<ProxyListing>> ListAsync(CancellationToken stop) =>
        [.. (await Roster.ReadAsync(_consul, _keys, stop)).Entries.Select(ListingOf)];

    /// <summary>Returns the names that Consul has in the service for load balancers. A proxy registers when its ports are open.</summary>
    public async Task<IReadOnlyList<string>> RegisteredAsync(CancellationToken stop) =>
        [.. (await _consul.Health.ServiceAsync(ProxyRegistration.ServiceName, default, stop)).Value.Select(instance => instance.Service.Id)];

    public async Task<IReadOnlyList<StoppedProxy>> StoppedAsync(CancellationToken stop) => (await Roster.ReadAsync(_consul, _keys, stop)).Stopped;

    /// <summary>Returns each name that runs, or of which a key is left, in their order.</summary>
    public async Task<IReadOnlyList<KnownProxy>> KnownAsync(CancellationToken stop)
    {
        var members = (await _consul.Kv.ListAsync(_keys.Members, new ConsulQuery(Consistent: true), stop)).Value;
        var proxies = (await _consul.Kv.ListAsync(_keys.Proxies, new ConsulQuery(Consistent: true), stop)).Value;
        var entries = new Roster(_keys, proxies, members).Entries.ToDictionary(entry => entry.Node, StringComparer.Ordinal);
        var lasting = (
            from folder in new[] { _keys.Members, _keys.Known, _keys.Copies }
            from pair in members.Concat(proxies)
            where pair.Key.Length > folder.Length && pair.Key.StartsWith(folder, StringComparison.Ordinal)
            select (Node: pair.Key[folder.Length..], Pair: pair)).ToLookup(key => key.Node, key => key.Pair, StringComparer.Ordinal);
        return [.. entries.Keys.Union(lasting.Select(keys => keys.Key)).Order(StringComparer.Ordinal).Select(Describe)];

        KnownProxy Describe(string node) => new(node, entries.TryGetValue(node, out var entry) ? ListingOf(entry) : null)
        {
            Keys = [.. lasting[node]],
            HasCopy = lasting[node].Any(pair => pair.Key == _keys.Copies + node),
            Group = entry?.Document?.Group,
        };
    }

    /// <summary>Deletes all lasting keys of a proxy, until it starts again. Returns false, and deletes none, if one has changed since.</summary>
    public async Task<bool> TryForgetAsync(KnownProxy proxy, CancellationToken stop)
    {
        List<TxnKvOperation> steps = [.. proxy.Keys.Select(pair => new TxnKvOperation { Verb = "delete-cas", Key = pair.Key, Index = pair.ModifyIndex })];
        var errors = (await _consul.Txn.ApplyAsync(steps, stop)).Errors ?? [];
        if (errors.FirstOrDefault(error => ConsulFaults.IsDenied(error.What)) is { } refusal)
        {
            throw new ConsulException(ConsulFault.Denied, $"the keys of {proxy.Node} cannot be deleted: {PrintableText.Of(refusal.What)}");
        }

        return errors.Count == 0;
    }

    private static ProxyListing ListingOf(RosterEntry entry)
    {
        var document = entry.Document;
        var admin = Uri.TryCreate(document?.Admin, UriKind.Absolute, out var url) ? url : null;
        return new(entry.Node, document?.Version, document?.Started, document?.Applied ?? 0, admin)
        {
            HasLostConsul = !entry.IsRunning,
            ServesNobody = !entry.ServesUsers,
        };
    }
}

/// <summary>What Consul has under a proxy's name.</summary>
/// <param name="Listing">Null if the proxy has stopped in order.</param>
public sealed record KnownProxy(string Node, ProxyListing? Listing)
{
    /// <summary>True if it reads the users from a copy on its own machine, so that pins wait for it.</summary>
    public bool HasCopy { get; init; }

    /// <summary>Its setting <c>Node:Group</c>. Null if it has none, or has stopped in order.</summary>
    public string? Group { get; init; }

    internal IReadOnlyList<KvPair> Keys { get; init; } = [];
}
