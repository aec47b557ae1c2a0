namespace MailProxy.Routing.Catalog;

/// <summary>
/// Routes users without Consul, by the list of stores in the configuration. A user goes to the store that the directory names. If the directory names none, the
/// user goes to the first store of the list. If an auth_http service names each user's server, the list may be empty.
/// </summary>
public sealed class StaticRouting(RoutingOptions options) : IRoutingSource, IRouter
{
    private volatile Listing _listing = Listing.Of(options, null);

    /// <summary>Raised when the list of stores has changed.</summary>
    public event Action<RouteChange>? Changed;

    public IRouter Router => this;

    public string Detail => $"{_listing.Stores.Count} stores from the configuration";

    public IReadOnlyList<string> Problems => [];

    public IReadOnlyCollection<StoreNode> Stores => _listing.Stores.Values;

    public string? Unreadiness => null;

    public TimeSpan ViewAge => TimeSpan.Zero;

    public RouteDecision Route(string user, string? directoryHome)
    {
        if (directoryHome is null)
        {
            return _listing.Default;
        }

        return _listing.Stores.TryGetValue(directoryHome, out var node)
            ? new RouteDecision(RouteOutcome.Routed, node.Id, node, RouteReason.DirectoryHome, "home in the directory")
            : new RouteDecision(
                RouteOutcome.NoRoute, directoryHome, null, RouteReason.DirectoryHome,
                $"the user's home is {directoryHome}, but Routing:Stores has no such store");
    }

    /// <summary>Switches to a new list of stores. A session ends only if the new list routes its user to a different store id.</summary>
    public void Use(RoutingOptions next)
    {
        _listing = Listing.Of(next, _listing);
        Changed?.Invoke(RouteChange.Anybody);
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
