namespace MailProxy.Moves.Ledger;

/// <summary>Lists the proxies that serve users, and the routes that each of them reports in <c>mailproxy/proxies/NODE</c>.</summary>
internal sealed class ServingProxies(RetryingConsul consul)
{
    public const string IfSwitchedOff = "If one is switched off for good, run: mailproxy proxies forget NODE";

    private static readonly TimeSpan Look = TimeSpan.FromMilliseconds(200);

    /// <summary>Returns each proxy's report, by the name of the proxy's node. The report is null if the proxy is silent, or its key is not valid.</summary>
    /// <param name="withFailing">True to list registered proxies even if their check fails, unless an operator has forgotten them.</param>
    public async Task<IReadOnlyDictionary<string, ProxyDocument?>> ListAsync(CancellationToken cancellationToken, bool withFailing = false)
    {
        var roster = await consul.RunAsync(() => Roster.ReadAsync(consul.Client, consul.Keys, cancellationToken), cancellationToken);
        var serving = roster.Entries.Where(entry => entry.IsRunning || entry.ServesUsers)
            .ToDictionary(entry => entry.Node, entry => entry.IsRunning ? entry.Document : null, StringComparer.Ordinal);
        foreach (var node in withFailing ? roster.Registered.Keys.Except(roster.Forgotten) : [])
        {
            serving.TryAdd(node, null);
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
                    $"After {patience.TotalSeconds:0} s these proxies do not report that they use the new routes: {string.Join(", ", behind)}. Look at their /readyz?verbose, then repeat the command. {IfSwitchedOff}");
            }

            await Task.Delay(Look, consul.Time, cancellationToken);
        }
    }

    /// <summary>Lists the proxies that have not loaded the pins and the slot table up to these Consul indexes.</summary>
    public static IReadOnlyList<string> Behind(IReadOnlyDictionary<string, ProxyDocument?> serving, ulong pins, ulong slots) =>
        NotReady(serving, node => serving[node] is { } reported && reported.Applied >= pins && reported.Slots >= slots);
}
