namespace MailProxy.Routing.Catalog;

/// <summary>
/// Routes users without Consul, by the list of stores in the configuration: by the user's home, then by the domain, then to the default store. If an auth_http
/// service names each user's server, the list may be empty.
/// </summary>
public sealed class StaticRouting(RoutingOptions options) : IRoutingSource, IRouter
{
    private readonly Lock _gate = new();
    private volatile Listing _listing = Listing.Of(options, null);
    private Dictionary<string, string> _written = [];
    private volatile IReadOnlyDictionary<string, string> _locks = new Dictionary<string, string>();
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

    public RouteDecision Route(string user, string? directoryHome)
    {
        if (directoryHome is null)
        {
            var listing = _listing;
            if (listing.Domains.Count > 0 && user.LastIndexOf('@') is >= 0 and var at && listing.Domains.TryGetValue(user[(at + 1)..], out var ofDomain))
            {
                return ofDomain;
            }

            if (_tellHomeless is not null && listing is { Stores.Count: > 1, IsDefaultNamed: false, Default.StoreId: { } first })
            {
                Interlocked.Exchange(ref _tellHomeless, null)?.Invoke(user, first);
            }

            return listing.Default;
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
    public void LoadLocks() => Apply(LockFile.Read(options.LockFile));

    /// <summary>Locks a user out, or ends that.</summary>
    /// <param name="note">Who has locked the user; null to end the lock.</param>
    /// <exception cref="IOException">The change applies, but is not saved.</exception>
    public void SetLock(string user, string? note)
    {
        lock (_gate)
        {
            var locks = _written.Where(entry => LockNames.InAscii(entry.Key) != LockNames.InAscii(user)).ToDictionary();
            if (note is not null)
            {
                locks[user] = _locks.GetValueOrDefault(user, PrintableText.Of(note));
            }

            Apply(locks);
            Changed?.Invoke(RouteChange.Nobody);
            LockFile.Write(options.LockFile, locks);
        }
    }

    public void Start()
    {
        // There is nothing to start. The node watches its configuration file, and calls Use when the list changes.
    }

    public Task ReadyAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public ValueTask DisposeAsync() => ValueTask.CompletedTask;

    private void Apply(Dictionary<string, string> locks) =>
        (_written, _locks) = (locks, DomainForm.WithOtherNames(locks, FrozenDictionary<string, string>.Empty));

    private sealed record Listing(Dictionary<string, StoreNode> Stores, RouteDecision Default)
    {
        public required IReadOnlyDictionary<string, RouteDecision> Domains { get; init; }

        public bool IsDefaultNamed { get; init; }

        // Builds the list of stores. Addresses that are also in the previous list keep their health state. Removed addresses are no longer probed.
        public static Listing Of(RoutingOptions options, Listing? before)
        {
            var stores = options.Stores.Select(store => store.ToNode(before?.Stores.GetValueOrDefault(store.Id)?.Health))
                .ToDictionary(node => node.Id, StringComparer.Ordinal);
            foreach (var old in before?.Stores.Values ?? Enumerable.Empty<StoreNode>())
            {
                old.Health.Keep(stores.GetValueOrDefault(old.Id)?.Candidates.SelectMany(candidate => candidate.Endpoints) ?? []);
            }

            var domains = new Dictionary<string, RouteDecision>(StringComparer.Ordinal);
            foreach (var store in options.Stores)
            {
                foreach (var domain in store.Domains.Select(domain => domain.ToLowerInvariant()))
                {
                    domains[domain] = new(RouteOutcome.Routed, store.Id, stores[store.Id], RouteReason.Domain, $"domain {domain} in the configuration");
                }
            }

            return new Listing(stores, DefaultOf(options, stores))
            {
                Domains = DomainForm.WithOtherNames(domains, FrozenDictionary<string, string>.Empty),
                IsDefaultNamed = options.DefaultStore.Length > 0,
            };
        }

        private static RouteDecision DefaultOf(RoutingOptions options, Dictionary<string, StoreNode> stores)
        {
            if (stores.TryGetValue(options.DefaultStore, out var named))
            {
                return new(RouteOutcome.Routed, named.Id, named, RouteReason.Static, "Routing:DefaultStore");
            }

            return options.Stores is [var first, ..]
                ? new(RouteOutcome.Routed, first.Id, stores[first.Id], RouteReason.Static, "first store of the configuration")
                : new(RouteOutcome.NoRoute, null, null, RouteReason.None, "the directory named no server, and Routing:Stores is empty");
        }
    }
}
