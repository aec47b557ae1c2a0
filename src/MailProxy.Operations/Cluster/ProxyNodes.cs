using MailProxy.Moves.Ledger;
using MailProxy.Routing.Failover.Places;

namespace MailProxy.Operations.Cluster;

/// <summary>Finds the cluster's proxies in Consul, and sends them the requests of operators' commands.</summary>
internal sealed class ProxyNodes : IDisposable
{
    // A healthy node answers in milliseconds, so 5 seconds without an answer are a failure. A site that raises ProbeTimeout gives nodes longer too.
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(5);

    private readonly Lock _gate = new();
    private readonly ClusterSettings _config;
    private readonly TextWriter _notes;
    private readonly AdminClient _client;
    private Task<AdminCluster>? _known;

    public ProxyNodes(ClusterSettings config, TextWriter notes, TimeProvider time)
    {
        (_config, _notes, Time) = (config, notes, time);
        _client = new AdminClient(config.LoadAdminAccess(config.Stores.Health.ProbeTimeoutFor(Patience)));
        Consul = config.Routing.Mode == RoutingMode.Consul ? new ClusterAdmin(config.Consul, Time) : null;
    }

    public TimeProvider Time { get; }

    /// <summary>The cluster's data in Consul; null if the configuration does not use Consul.</summary>
    public ClusterAdmin? Consul { get; }

    /// <summary>The stores in Consul that have several servers; null if the configuration does not use Consul.</summary>
    public ServerAdmin? Servers => Consul?.Servers;

    /// <summary>
    /// True if there is a proxy to ask. Without Consul, the only known proxy is the one that uses this configuration. That proxy needs an admin API to answer.
    /// </summary>
    public bool CanAsk => Consul is not null || Own.Admin is not null;

    /// <summary>
    /// Lists all proxies that may serve. If Consul does not answer, asks the proxy to which this configuration belongs. That proxy remembers the last list
    /// that it got from Consul. If the configuration does not use Consul, returns only this proxy.
    /// </summary>
    public async Task<IReadOnlyList<ProxyListing>> ListAsync(CancellationToken cancellationToken)
    {
        if (Consul is null)
        {
            return [Own];
        }

        try
        {
            return await WithOwnAsync(await Consul.Proxies.ListAsync(cancellationToken), cancellationToken);
        }
        catch (ConsulException exception)
        {
            var known = (await KnownAsync(exception, cancellationToken)).Proxies.Select(
                proxy => new ProxyListing(proxy.Node, proxy.Version, proxy.Started, proxy.Applied, proxy.Admin));
            return [.. known.Where(proxy => proxy.Node != Own.Node).Append(Own).OrderBy(proxy => proxy.Node, StringComparer.Ordinal)];
        }
    }

    /// <summary>
    /// Lists all stores from Consul. If Consul does not answer, asks the proxy to which this configuration belongs. That proxy remembers the last list that it
    /// got from Consul. If the configuration does not use Consul, returns the stores in the configuration, whose health is not known.
    /// </summary>
    public async Task<IReadOnlyList<StoreListing>> StoresAsync(CancellationToken cancellationToken)
    {
        if (Consul is null)
        {
            return [.. _config.Routing.Stores.Select(store => new StoreListing(
                store.Id, store.Addresses.Count == 0 ? store.Address : string.Join(", ", store.Addresses.Select(entry => entry.Address)), store.Ports,
                StoreState.Online, "from the configuration; its health is not checked", null))];
        }

        try
        {
            return await Consul.StoresAsync(cancellationToken);
        }
        catch (ConsulException exception)
        {
            return await KnownStoresAsync(exception, cancellationToken);
        }
    }

    /// <summary>Finds the move that makes a user's logins wait. Returns null if the user is not being moved.</summary>
    public async Task<MoveListing?> FindMoveAsync(string user, CancellationToken cancellationToken)
    {
        if (Consul is null)
        {
            return null;
        }

        using var timeout = new CancellationTokenSource(Patience, Time);
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, timeout.Token);
        using var ledger = new MoveLedger(_config.Consul, Time);
        return await ledger.PinAsync(user, limit.Token) is { Move: { } id } ? await ledger.FindAsync(id, limit.Token) : null;
    }

    /// <summary>Finds a failover that waits for proxies. Returns null if the store has none.</summary>
    public async Task<StoppedTakeover?> FindFailoverAsync(string store, CancellationToken cancellationToken)
    {
        var listings = Servers is null ? [] : await Servers.ListAsync(cancellationToken);
        return listings.Where(listing => listing.Store == store).SelectMany(listing => listing.Waits).FirstOrDefault();
    }

    /// <summary>Sends a request to all proxies at the same time, or to one proxy.</summary>
    /// <param name="only">The name of the only proxy to ask; null to ask all.</param>
    /// <returns>The answers in the order of the proxies' names. The list is empty if no proxy runs, or if none has the given name.</returns>
    public async Task<IReadOnlyList<NodeAnswer<T>>> AskAsync<T>(
        string? only, Func<AdminClient, Uri, CancellationToken, Task<AdminAnswer<T>>> ask, CancellationToken cancellationToken)
        where T : class =>
        await AskEachAsync((await ListAsync(cancellationToken)).Where(proxy => only is null || proxy.Node == only), ask, cancellationToken);

    /// <summary>Sends a request to these proxies at the same time.</summary>
    public async Task<IReadOnlyList<NodeAnswer<T>>> AskEachAsync<T>(
        IEnumerable<ProxyListing> proxies, Func<AdminClient, Uri, CancellationToken, Task<AdminAnswer<T>>> ask, CancellationToken cancellationToken)
        where T : class
    {
        return await Task.WhenAll(proxies.Select(async proxy =>
        {
            if (proxy.Admin is null)
            {
                return new NodeAnswer<T>(proxy, null, NoAdmin(proxy));
            }

            var answer = await ask(_client, UrlOf(proxy), cancellationToken);
            var problem = $"{answer.Problem ?? "the answer is empty"}{(proxy.HasLostConsul ? $"; {LostConsul(proxy)}" : "")}";
            return new NodeAnswer<T>(proxy, answer.Value, answer.Value is null ? problem : null);
        }));
    }

    /// <summary>Does the same as <see cref="AskAsync"/>. If Consul lists no proxy, as it may after a restore, asks the proxy of this configuration.</summary>
    public async Task<IReadOnlyList<NodeAnswer<T>>> AskAnyAsync<T>(
        Func<AdminClient, Uri, CancellationToken, Task<AdminAnswer<T>>> ask, CancellationToken cancellationToken)
        where T : class
    {
        var answers = await AskAsync(null, ask, cancellationToken);
        if (answers.Count > 0 || Own.Admin is null || (await ask(_client, Own.Admin, cancellationToken)).Value is not { } own)
        {
            return answers;
        }

        await _notes.WriteLineAsync($"Consul lists no proxy, so only {Own.Node} was asked.");
        return [new(Own, own, null)];
    }

    /// <summary>Does the same as <see cref="AskAsync"/>, but needs at least one proxy.</summary>
    /// <exception cref="OperationException">No proxy runs, or none has the given name.</exception>
    public async Task<IReadOnlyList<NodeAnswer<T>>> AskSomeAsync<T>(
        string? only, Func<AdminClient, Uri, CancellationToken, Task<AdminAnswer<T>>> ask, CancellationToken cancellationToken)
        where T : class =>
        await AskAsync(only, ask, cancellationToken) is { Count: > 0 } answers ? answers : throw OperationException.NoProxy(only);

    /// <summary>Sends a request to one proxy, and returns its answer.</summary>
    /// <exception cref="OperationException">No proxy has this name, or it does not answer.</exception>
    public async Task<T> AskOneAsync<T>(string node, Func<AdminClient, Uri, CancellationToken, Task<AdminAnswer<T>>> ask, CancellationToken cancellationToken)
        where T : class
    {
        var answer = (await AskSomeAsync(node, ask, cancellationToken))[0];
        return answer.Value ?? throw new OperationException($"{node}: {answer.Problem}");
    }

    /// <summary>Asks each proxy for its state. The list is empty if there is no proxy to ask.</summary>
    public async Task<IReadOnlyList<NodeAnswer<AdminNode>>> StatesAsync(CancellationToken cancellationToken) =>
        CanAsk ? await AskAsync(null, ProxyRequests.Node.AskAsync, cancellationToken) : [];

    /// <summary>Sends a request to all proxies, and waits until the last answer has ended. An answer can take minutes.</summary>
    /// <param name="follow">
    /// Runs the request at one proxy. The string argument is the proxy's name. Returns null if the proxy answered, otherwise the reason why it did not.
    /// </param>
    public async Task<IReadOnlyList<NodeAnswer<string>>> FollowAsync(
        Func<AdminClient, string, Uri, CancellationToken, Task<string?>> follow, CancellationToken cancellationToken) =>
        await Task.WhenAll((await ListAsync(cancellationToken)).Select(async proxy => new NodeAnswer<string>(
            proxy, null,
            proxy.Admin is null ? NoAdmin(proxy) : await follow(_client, proxy.Node, UrlOf(proxy), cancellationToken))));

    private ProxyListing Own => _config.Own;

    // Without Consul, the address comes from this configuration, and cannot be stale.
    private Uri UrlOf(ProxyListing proxy) => ReferenceEquals(proxy, Own) ? proxy.Admin! : NodeName.With(proxy.Admin!, proxy.Node);

    private static string LostConsul(ProxyListing proxy) =>
        $"it has lost Consul too. If it is switched off for good: mailproxy proxies forget {MoveApi.ShellWord.Of(proxy.Node)}";

    private static string NoAdmin(ProxyListing proxy) => proxy.HasLostConsul
        ? $"no admin API of it is known, and {LostConsul(proxy)}"
        : "it has no admin API; set Admin:Port in its configuration";

    // A proxy that has not reached Consul since its start serves with saved routes, and is in no list.
    private async Task<IReadOnlyList<ProxyListing>> WithOwnAsync(IReadOnlyList<ProxyListing> listed, CancellationToken cancellationToken)
    {
        var isMissing = listed.Count > 0 && Own.Admin is not null && !listed.Any(proxy => proxy.Node == Own.Node && proxy.Admin is not null);
        if (!isMissing || (await ProxyRequests.Cluster.AskAsync(_client, Own.Admin!, cancellationToken)).Value?.Node != Own.Node)
        {
            return listed;
        }

        var others = listed.Where(proxy => proxy.Node != Own.Node);
        return [.. others.Append(Own with { HasLostConsul = true }).OrderBy(proxy => proxy.Node, StringComparer.Ordinal)];
    }

    private async Task<IReadOnlyList<StoreListing>> KnownStoresAsync(ConsulException problem, CancellationToken cancellationToken) =>
    [
        .. (await KnownAsync(problem, cancellationToken)).Stores.Select(store => new StoreListing(
            store.Id, store.Address,
            store.Ports.Where(port => Enum.TryParse<StoreService>(port.Key, ignoreCase: true, out _))
                .ToDictionary(port => Enum.Parse<StoreService>(port.Key, ignoreCase: true), port => port.Value),
            Enum.TryParse<StoreState>(store.State, ignoreCase: true, out var state) ? state : StoreState.Offline, store.Detail, null)),
    ];

    // All callers share one request, so that the message about Consul is printed only once.
    private Task<AdminCluster> KnownAsync(ConsulException problem, CancellationToken cancellationToken)
    {
        lock (_gate)
        {
            return _known ??= AskOwnAsync(problem, cancellationToken);
        }
    }

    private async Task<AdminCluster> AskOwnAsync(ConsulException problem, CancellationToken cancellationToken)
    {
        var own = Own;
        var answer = own.Admin is null
            ? new AdminAnswer<AdminCluster>(null, "its admin API is off")
            : await ProxyRequests.Cluster.AskAsync(_client, own.Admin, cancellationToken);
        if (answer.Value is not { } cluster)
        {
            throw new ConsulException(
                problem.Fault, $"{problem.Message}. {own.Node}, the node of this configuration, does not answer either: {answer.Problem}");
        }

        await _notes.WriteLineAsync(string.Create(
            CultureInfo.InvariantCulture,
            $"Consul does not answer, so this is what {cluster.Node} knew {cluster.Seconds:0} s ago: {problem.Message}"));
        return cluster;
    }

    public void Dispose()
    {
        _client.Dispose();
        Consul?.Dispose();
    }
}
