using MailProxy.Routing.Consul.Registration;

namespace MailProxy.Routing.Consul.Membership;

/// <summary>
/// Lists the proxies that may serve users. A proxy that has lost Consul goes on serving, so it counts until it has
/// stopped in order, or until an operator forgets it. Each method throws <see cref="ConsulException"/> if Consul
/// refuses or does not answer.
/// </summary>
public sealed class ProxyRoster
{
    private readonly IConsulClient _consul;
    private readonly ConsulKeys _keys;

    internal ProxyRoster(IConsulClient consul, ConsulKeys keys) => (_consul, _keys) = (consul, keys);

    /// <summary>Returns the proxies in the order of their names.</summary>
    public async Task<IReadOnlyList<ProxyListing>> ListAsync(CancellationToken stop)
    {
        var pairs = (await _consul.Kv.ListAsync(_keys.Proxies, default, stop)).Value;
        var proxies = new SortedDictionary<string, ProxyListing>(StringComparer.Ordinal);

        // A key without a session came from a backup, or was written by hand.
        foreach (var pair in pairs.Where(pair => pair.Session is not null))
        {
            var node = pair.Key[_keys.Proxies.Length..];
            proxies[node] = ListingOf(node, LiveProxies.Read(pair));
        }

        var lasting = KnownIn(pairs, _keys);
        foreach (var (node, document) in lasting.Where(known => known.Value?.IsForgotten != true))
        {
            proxies.TryAdd(node, ListingOf(node, document) with { HasLostConsul = true });
        }

        // Proxies up to commit e2ebe377 write no lasting key, but Consul's check shows that they serve.
        foreach (var (node, _) in (await RegisteredAsync(stop)).Where(service => service.Value && !lasting.ContainsKey(service.Key)))
        {
            proxies.TryAdd(node, ListingOf(node, null) with { HasLostConsul = true });
        }

        return [.. proxies.Values];
    }

    /// <summary>Returns the proxies that Consul has as a service. The value is true if the proxy's checks pass.</summary>
    public async Task<IReadOnlyDictionary<string, bool>> RegisteredAsync(CancellationToken stop)
    {
        var services = await _consul.Health.ServiceAsync(ProxyRegistration.ServiceName, default, stop);
        return services.Value.GroupBy(instance => instance.Service.Id).ToDictionary(
            same => same.Key,
            same => same.Any(instance => instance.Checks.All(check => check.Status != HealthStatus.Critical)));
    }

    /// <summary>Takes a proxy off the list, until it starts again.</summary>
    public async Task ForgetAsync(string node, CancellationToken stop)
    {
        var registered = await RegisteredAsync(stop);
        var known = KnownIn((await _consul.Kv.ListAsync(_keys.Proxies, default, stop)).Value, _keys);

        // Only its own agent can remove a service for good, so a mark says that the service no longer counts.
        if (registered.ContainsKey(node))
        {
            var mark = new ProxyDocument { IsForgotten = true };
            await _consul.Kv.PutAsync(
                _keys.Known + node, JsonSerializer.SerializeToUtf8Bytes(mark, RoutingJson.Default.ProxyDocument), stop);
        }

        foreach (var (name, document) in known.Where(one => !registered.ContainsKey(one.Key)))
        {
            if (name == node || document?.IsForgotten == true)
            {
                await _consul.Kv.DeleteAsync(_keys.Known + name, stop);
            }
        }
    }

    /// <summary>Returns the lasting entries among the keys below <c>mailproxy/proxies/</c>, by node.</summary>
    internal static Dictionary<string, ProxyDocument?> KnownIn(IEnumerable<KvPair> pairs, ConsulKeys keys) => pairs
        .Where(pair => pair.Key.Length > keys.Known.Length && pair.Key.StartsWith(keys.Known, StringComparison.Ordinal))
        .ToDictionary(pair => pair.Key[keys.Known.Length..], LiveProxies.Read, StringComparer.Ordinal);

    // A proxy is listed even if the value of its key is not valid.
    private static ProxyListing ListingOf(string node, ProxyDocument? document) => new(
        node, document?.Version, document?.Started, document?.Applied ?? 0,
        Uri.TryCreate(document?.Admin, UriKind.Absolute, out var admin) ? admin : null);
}
