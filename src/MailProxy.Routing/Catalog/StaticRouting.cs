namespace MailProxy.Routing.Catalog;

/// <summary>
/// Routes users without Consul, by the list of stores in the configuration. A user goes to the store that the directory names. If the directory names none, the
/// user goes to the first store of the list. If an auth_http service names each user's server, the list may be empty.
/// </summary>
public sealed class StaticRouting(RoutingOptions options) : IRoutingSource, IRouter
{
    private readonly Lock _gate = new();
    private volatile Listing _listing = Listing.Of(options, null);
    private volatile Dictionary<string, string> _locks = [];
    private Action<string, string>? _tellHomeless;

    /// <summary>Raised when the list of stores or the locks have changed.</summary>
    public event Action<RouteChange>? Changed;

    public IRouter Router => this;

    public string Detail => $"{_listing.Stores.Count} stores from the configuration";

    public IReadOnlyList<string> Problems => [];

    public IReadOnlyCollection<StoreNode> Stores => _listing.Stores.Values;

    public string? Unreadiness => null;

    public TimeSpan ViewAge => TimeSpan.Zero;

    public IReadOnlyDictionary<string, string> Locks => _locks;

    /// <summary>True if locks outlast a restart.</summary>
    public bool KeepsLocks => options.LockFile.Length > 0;

    public RouteDecision Route(string user, string? directoryHome)
    {
        if (directoryHome is null)
        {
            if (_tellHomeless is not null && _listing is { Stores.Count: > 1, Default.StoreId: { } first })
            {
                Interlocked.Exchange(ref _tellHomeless, null)?.Invoke(user, first);
            }

            return _listing.Default;
        }

        return _listing.Stores.TryGetValue(directoryHome, out var node)
            ? new RouteDecision(RouteOutcome.Routed, node.Id, node, RouteReason.DirectoryHome, "home in the directory")
            : new RouteDecision(
                RouteOutcome.NoRoute, directoryHome, null, RouteReason.DirectoryHome,
                $"the user's home is {directoryHome}, but Routing:Stores has no such store");
    }

    /// <summary>Logs the first user without a home who goes to the first of several stores.</summary>
    public void WarnOfHomeless(ILogger logger) => _tellHomeless = (user, store) => logger.LogWarning(
        "{User} has no home, and so goes to {Store}, the first of Routing:Stores. If the order of that list changes, such users see an empty mailbox. Give each user a home",
        user, store);

    /// <summary>Switches to a new list of stores. A session ends only if the new list routes its user to a different store id.</summary>
    public void Use(RoutingOptions next)
    {
        _listing = Listing.Of(next, _listing);
        Changed?.Invoke(RouteChange.Anybody);
    }

    /// <summary>Reads the locks of before the restart. Operators' commands need not call this.</summary>
    /// <exception cref="IOException">The file exists, and cannot be read.</exception>
    public void LoadLocks() => _locks = !File.Exists(options.LockFile) ? [] : File.ReadLines(options.LockFile).Select(line => line.Split('\t', 2))
        .Where(parts => parts[0].Trim().Length > 0).DistinctBy(parts => parts[0].Trim().ToLowerInvariant())
        .ToDictionary(parts => parts[0].Trim().ToLowerInvariant(), parts => parts.ElementAtOrDefault(1) ?? "");

    /// <summary>Locks a user out, or ends that.</summary>
    /// <param name="note">Who has locked the user; null to end the lock.</param>
    /// <exception cref="IOException">The change applies, but is not saved.</exception>
    public void SetLock(string user, string? note)
    {
        lock (_gate)
        {
            var locks = _locks.Where(entry => entry.Key != user).ToDictionary();
            if (note is not null)
            {
                locks[user] = _locks.GetValueOrDefault(user, PrintableText.Of(note));
            }

            _locks = locks;
            Changed?.Invoke(RouteChange.Nobody);
            if (KeepsLocks)
            {
                ReplacedFile.Write(options.LockFile, file => file.Write(Encoding.UTF8.GetBytes(string.Concat(locks.Select(one => $"{one.Key}\t{one.Value}\n")))));
            }
        }
    }

    public void Start()
    {
        // There is nothing to start. The node watches its configuration file, and calls Use when the list changes.
    }

    public Task ReadyAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public ValueTask DisposeAsync() => ValueTask.CompletedTask;

    private sealed record Listing(Dictionary<string, StoreNode> Stores, RouteDecision Default)
    {
        // Builds the list of stores. Addresses that are also in the previous list keep their health state. Removed addresses are no longer probed.
        public static Listing Of(RoutingOptions options, Listing? before)
        {
            var stores = options.Stores.Select(store => store.ToNode(before?.Stores.GetValueOrDefault(store.Id)?.Health))
                .ToDictionary(node => node.Id, StringComparer.Ordinal);
            foreach (var old in before?.Stores.Values ?? Enumerable.Empty<StoreNode>())
            {
                old.Health.Keep(stores.GetValueOrDefault(old.Id)?.Candidates.SelectMany(candidate => candidate.Endpoints) ?? []);
            }

            return new Listing(stores, options.Stores is [var first, ..]
                ? new RouteDecision(RouteOutcome.Routed, first.Id, stores[first.Id], RouteReason.Static, "first store of the configuration")
                : new RouteDecision(RouteOutcome.NoRoute, null, null, RouteReason.None, "the directory named no server, and Routing:Stores is empty"));
        }
    }
}
