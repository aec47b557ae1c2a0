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

    /// <summary>Returns the proxies that Consul has as a service. The value is true if the proxy's checks pass.</summary>
    public async Task<IReadOnlyDictionary<string, bool>> RegisteredAsync(CancellationToken stop) =>
        (await Roster.ReadAsync(_consul, _keys, stop)).Registered;

    public async Task<IReadOnlyList<StoppedProxy>> StoppedAsync(CancellationToken stop) => (await Roster.ReadAsync(_consul, _keys, stop)).Stopped;

    /// <summary>Takes a proxy off the list, until it starts again.</summary>
    public async Task ForgetAsync(string node, CancellationToken stop)
    {
        var roster = await Roster.ReadAsync(_consul, _keys, stop);

        // Only its own agent can remove a service for good, so a mark says that the service no longer counts.
        if (roster.Registered.ContainsKey(node))
        {
            var mark = new ProxyDocument { IsForgotten = true };
            await _consul.Kv.PutAsync(
                _keys.Known + node, JsonSerializer.SerializeToUtf8Bytes(mark, RoutingJson.Default.ProxyDocument), stop);
        }

        var needless = roster.Forgotten.Except(roster.Stopped.Select(proxy => proxy.Node)).Union([node]);
        foreach (var name in needless.Where(name => !roster.Registered.ContainsKey(name)))
        {
            await _consul.Kv.DeleteAsync(_keys.Known + name, stop);
        }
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
