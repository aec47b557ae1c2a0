namespace MailProxy.Moves.Ledger;

/// <summary>Lists the proxies that serve users, and the routes that each of them reports in <c>mailproxy/proxies/NODE</c>.</summary>
internal sealed class ServingProxies(RetryingConsul consul)
{
    public const string IfSwitchedOff = "If one is switched off for good, run: mailproxy proxies forget NODE";

    private static readonly TimeSpan Look = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan SchedulerLook = TimeSpan.FromSeconds(2);

    // For a proxy to read a million pins.
    private static readonly TimeSpan AllPinsTime = TimeSpan.FromMinutes(2);

    // The chart's job runs every minute. Kubernetes needs longer only if a whole machine is unreachable.
    private static readonly TimeSpan SchedulerTimeout = TimeSpan.FromMinutes(10);

    private volatile bool _hasWaitedInVain;
    private string? _said;

    /// <summary>Returns each proxy's report, by the name of the proxy's node. The report is null if the proxy is silent, or its key is not valid.</summary>
    public async Task<IReadOnlyDictionary<string, ProxyDocument?>> ListAsync(CancellationToken cancellationToken) =>
        (await ReadAsync(cancellationToken)).Entries.Where(entry => entry.IsRunning || entry.ServesUsers)
            .ToDictionary(entry => entry.Node, entry => entry.IsRunning ? entry.Document : null, StringComparer.Ordinal);

    /// <summary>
    /// Waits until the silent proxies that a scheduler has started are back or forgotten. Returns false if no scheduler starts proxies, or if it does not act.
    /// </summary>
    public async Task<bool> AwaitSchedulerAsync(Action<string> say, CancellationToken stop)
    {
        var began = consul.Time.GetTimestamp();
        var entries = (await ReadAsync(stop)).Entries;
        while (entries.Where(entry => entry.AwaitsScheduler).Select(entry => entry.Node).ToList() is [_, ..] silent)
        {
            if (_hasWaitedInVain || consul.Time.GetElapsedTime(began) >= SchedulerTimeout)
            {
                _hasWaitedInVain = true;
                return false;
            }

            var text = $"Waiting until these proxies answer again, or 'proxies prune' forgets them: {string.Join(", ", silent)}";
            if (Interlocked.Exchange(ref _said, text) != text)
            {
                say(text);
            }

            await Task.Delay(SchedulerLook, consul.Time, stop);
            entries = (await ReadAsync(stop)).Entries;
        }

        return entries.Any(entry => entry.Document?.Group is not null);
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
        var hasAskedScheduler = false;
        var hasRung = false;
        while (await ListAsync(cancellationToken) is var serving && Behind(serving, pins, slots) is { Count: > 0 } behind)
        {
            if (!hasRung && serving.Values.Any(reported => reported?.Heard is not null && reported.Applied < pins))
            {
                await consul.RunAsync(() => consul.RingAsync(consul.Keys.AllPinsBell, "", cancellationToken), cancellationToken);
                (hasRung, patience) = (true, patience + AllPinsTime);
            }

            var isLate = consul.Time.GetElapsedTime(started) >= patience;
            if (isLate && !hasAskedScheduler && await AwaitSchedulerAsync(_ => { }, cancellationToken))
            {
                (started, hasAskedScheduler) = (consul.Time.GetTimestamp(), true);
            }
            else if (isLate)
            {
                throw new MoveException(
                    $"After {patience.TotalSeconds:0} s these proxies do not report that they use the new routes: {string.Join(", ", behind)}. Look at their /readyz?verbose, then repeat the command. {IfSwitchedOff}");
            }

            await Task.Delay(Look, consul.Time, cancellationToken);
        }
    }

    /// <summary>Lists the proxies that have got no change of a pin with this Consul index, or a later one.</summary>
    public static IReadOnlyList<string> Deaf(IReadOnlyDictionary<string, ProxyDocument?> serving, ulong index) =>
        NotReady(serving, node => serving[node] is { } reported && (reported.Heard ?? reported.Applied) >= index);

    // Lists the proxies that have not loaded the pins and the slot table up to these Consul indexes.
    private static IReadOnlyList<string> Behind(IReadOnlyDictionary<string, ProxyDocument?> serving, ulong pins, ulong slots) =>
        NotReady(serving, node => serving[node] is { } reported && reported.Applied >= pins && reported.Slots >= slots);

    private Task<Roster> ReadAsync(CancellationToken stop) => consul.RunAsync(() => Roster.ReadAsync(consul.Client, consul.Keys, stop), stop);
}
