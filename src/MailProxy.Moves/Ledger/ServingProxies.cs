using MailProxy.Routing.Consul.Registration;

namespace MailProxy.Moves.Ledger;

/// <summary>Lists the proxies that serve users, and the routes that each of them reports in <c>mailproxy/proxies/NODE</c>.</summary>
internal sealed class ServingProxies(RetryingConsul consul)
{
    private static readonly TimeSpan Look = TimeSpan.FromMilliseconds(200);

    /// <summary>Returns each proxy's report, by the name of the proxy's node. The report is null if the proxy's key is missing or not valid.</summary>
    /// <param name="withFailing">True to list registered proxies even if their check fails, unless an operator has forgotten them.</param>
    public async Task<IReadOnlyDictionary<string, ProxyDocument?>> ListAsync(CancellationToken cancellationToken, bool withFailing = false)
    {
        // Keys that no Consul session holds are ignored, because they do not belong to running proxies.
        var nodes = await consul.ListAsync(consul.Keys.Proxies, cancellationToken);
        var serving = nodes.Where(pair => pair.Session is not null)
            .ToDictionary(pair => pair.Key[consul.Keys.Proxies.Length..], LiveProxies.Read, StringComparer.Ordinal);

        // A proxy has no key in mailproxy/proxies/ if its version is old, or if its Consul token may not write that key. Such a proxy is found by its service
        // in Consul.
        var services = await consul.RunAsync(
            () => consul.Client.Health.ServiceAsync(ProxyRegistration.ServiceName, default, cancellationToken), cancellationToken);
        var known = ProxyRoster.KnownIn(nodes, consul.Keys);
        foreach (var instance in services.Value)
        {
            var isPassing = instance.Checks.All(check => check.Status != HealthStatus.Critical);
            var isForgotten = known.GetValueOrDefault(instance.Service.Id)?.IsForgotten == true;
            if (isPassing || (withFailing && !isForgotten))
            {
                serving.TryAdd(instance.Service.Id, null);
            }
        }

        // A proxy may be frozen or cut off from Consul, and still have users' sessions open at a store that has several servers. So a proxy counts as serving
        // until its key in mailproxy/members/ is deleted, for example by 'mailproxy proxies forget'.
        var members = await consul.RunAsync(() => consul.Client.Kv.KeysAsync(consul.Keys.Members, default, cancellationToken), cancellationToken);
        foreach (var member in members.Value)
        {
            serving.TryAdd(member[consul.Keys.Members.Length..], null);
        }

        return serving;
    }

    /// <summary>Lists the proxies that read the users from a copy on their own machine, whether they run or not.</summary>
    public async Task<IReadOnlyList<string>> ListCopiesAsync(CancellationToken cancellationToken)
    {
        var keys = await consul.RunAsync(() => consul.Client.Kv.KeysAsync(consul.Keys.Copies, default, cancellationToken), cancellationToken);
        return [.. keys.Value.Select(key => key[consul.Keys.Copies.Length..])];
    }

    /// <summary>
    /// Returns the sorted names of the proxies that are not ready. If Consul lists no proxy at all, the result has one entry: a message that says so. An empty
    /// result would claim that all proxies are ready, although the Consul token might simply lack the right to read their keys.
    /// </summary>
    public static IReadOnlyList<string> NotReady(IReadOnlyDictionary<string, ProxyDocument?> serving, Func<string, bool> isReady) => serving.Count == 0
        ? ["(no live proxy is listed: does none run, or may this token not read them?)"]
        : [.. serving.Keys.Where(node => !isReady(node)).Order(StringComparer.Ordinal)];

    /// <summary>Waits until every proxy has loaded the pins (per-user routes) and the slot table up to at least these Consul indexes.</summary>
    /// <exception cref="MoveException">The wait timed out, and some proxies still use older routes. The message names these proxies.</exception>
    public async Task AwaitAsync(ulong pins, ulong slots, TimeSpan patience, CancellationToken cancellationToken)
    {
        var started = consul.Time.GetTimestamp();
        while (Behind(await ListAsync(cancellationToken), pins, slots) is { Count: > 0 } behind)
        {
            if (consul.Time.GetElapsedTime(started) >= patience)
            {
                throw new MoveException(
                    $"After {patience.TotalSeconds:0} s these proxies do not report that they use the new routes: {string.Join(", ", behind)}. Look at their /readyz?verbose (older versions do not report it), then repeat the command.");
            }

            await Task.Delay(Look, consul.Time, cancellationToken);
        }
    }

    /// <summary>Lists the proxies that have not loaded the pins and the slot table up to these Consul indexes.</summary>
    public static IReadOnlyList<string> Behind(IReadOnlyDictionary<string, ProxyDocument?> serving, ulong pins, ulong slots) =>
        NotReady(serving, node => serving[node] is { } reported && reported.Applied >= pins && reported.Slots >= slots);
}
