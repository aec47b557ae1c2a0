using System.Security.Cryptography.X509Certificates;
using MailProxy.Directory;
using Microsoft.Extensions.Logging.Abstractions;

namespace MailProxy.Moves;

/// <summary>Gives the move commands access to Consul, the directory and the stores. The addresses come from a proxy's settings.</summary>
/// <param name="directory">Returns the directory, which is started. It belongs to the caller.</param>
internal sealed class MoveContext(
    ConsulOptions consul, Func<CancellationToken, Task<IDirectoryProvider>> directory, StoreReach stores, MoveCaller caller, TimeProvider time)
    : IAsyncDisposable
{
    // The time limit for loading the routes. It is long enough for Consul to elect a new leader first.
    private static readonly TimeSpan LoadLimit = TimeSpan.FromSeconds(30);

    // A proxy's router will not do. It keeps routes, homes and stores that Consul and the directory no longer have, and a
    // move from the wrong store would leave the user's mail behind.
    private readonly RoutingService _routing = new(consul, NullLoggerFactory.Instance, time);
    private SetAsideBook? _setAside;
    private SavedMail? _saved;
    private bool _isStarted;

    /// <summary>The routes of the proxy that runs the command, which spare loading them. Null in a terminal.</summary>
    public RoutingService? ProxyRoutes { get; init; }

    /// <summary>True if the stores check the passwords of some users.</summary>
    public bool AsksStores { get; init; }

    public TimeProvider Time => time;

    public MoveLedger Moves { get; } = new(consul, time);

    public RouteLedgers Routes { get; } = new(consul, time);

    public StoreApiClients Clients { get; } = new(stores);

    public CopyTools Copying => stores.Copying;

    public IForeignStores Foreign => stores.Foreign;

    public DeletingSettings Deleting => stores.Deleting;

    public SetAsideBook SetAside => LazyInitializer.EnsureInitialized(ref _setAside, () => new(this, caller.Notes));

    public SavedMail Saved => LazyInitializer.EnsureInitialized(ref _saved, () => new(this));

    public string Operator => caller.Name;

    /// <summary>Standard error.</summary>
    public TextWriter Notes => caller.Notes;

    public Jobs.JobRights? Unattended => caller.Unattended;

    public IRouter Router => _routing.Router;

    public required Pins.PinTools PinTools { get; init; }

    /// <summary>Returns the store that the other rules name for a user with this home.</summary>
    public string? StoreWithoutPin(string user, string? home) => _routing.Pins.StoreWithoutPin(user, home);

    /// <summary>Returns the user with exactly this name as the directory has them now, or null if it has none.</summary>
    /// <exception cref="MoveException">The directory gave no answer.</exception>
    public async Task<DirectoryUser?> RereadAsync(string user, CancellationToken stop) =>
        (await LookUpAsync(user, stop)).Users.FirstOrDefault(found => found.Name == user) is { } one ? one with { Home = one.Home is "" ? null : one.Home } : null;

    /// <exception cref="MoveException">The routes could not be loaded from Consul.</exception>
    public async Task StartAsync(CancellationToken stop)
    {
        StartRouting();
        Moves.Consul.PinCount = Routes.Consul.PinCount = () => _routing.Pins.Count;
        await directory(stop);
        try
        {
            await RoutingReadiness.WaitAsync(_routing, LoadLimit, caller.Notes, time, stop);
        }
        catch (TimeoutException)
        {
            throw new MoveException($"Consul gave no routes within {LoadLimit.TotalSeconds:0} s: {_routing.Detail}");
        }
    }

    /// <exception cref="MoveException">The directory gave no answer.</exception>
    public async Task<LookupResult> LookUpAsync(string user, CancellationToken stop) =>
        await (await directory(stop)).LookUpAfreshAsync(user, stop) is var found && found.Outcome == LookupOutcome.TemporarilyUnavailable
            ? throw new MoveException($"The directory did not answer about {user}: {found.Detail}. Repeat the command when it answers.")
            : found;

    /// <summary>True only if the directory says so. Some directories take every domain.</summary>
    public async Task<bool> IsUnknownDomainAsync(string domain, CancellationToken stop) =>
        (await (await directory(stop)).LookUpAfreshAsync($"postmaster@{domain}", stop)).Outcome == LookupOutcome.NotOurDomain;

    public async Task<bool> IsDisabledAsync(string user, CancellationToken stop) =>
        (await (await directory(stop)).InspectAsync(user, "imap", stop)).Outcome == AuthenticationOutcome.Disabled;

    /// <summary>Returns the user with this name or address.</summary>
    /// <exception cref="MoveException">There is no such user, or the directory gave no answer.</exception>
    public async Task<DirectoryUser> FindUserAsync(string name, CancellationToken stop) => OwnerOf(name, await LookUpAsync(name, stop)) switch
    {
        { Outcome: LookupOutcome.Found, Users: [var user] } => ConsulKey.NameProblem(user.Name) is { } problem
            ? throw new MoveException($"{user.Name} cannot be moved or held, because this name cannot be a key in Consul: {problem}.")
            : user,
        { Outcome: LookupOutcome.Found } found => throw new MoveException($"{name} stands for {found.Users.Count} users: name one of them."),
        _ => throw new MoveException($"The directory knows no user {name}."),
    };

    /// <summary>Returns the store, or null if Consul does not list it.</summary>
    public StoreNode? NodeOf(string store) => _routing.View.Stores.GetValueOrDefault(store);

    /// <summary>Returns the store at the user's server. On shared storage, only one server of a store may open the user's mail.</summary>
    public StoreNode ServerOf(string store, string user, string? pinned)
    {
        var node = NodeOf(store) ?? throw new MoveException($"Consul lists no store {store}");
        return node.Placement?.Decide(user, pinned, RouteReason.Pin, "").Store ?? node;
    }

    /// <param name="store">At the user's server, if the store has several.</param>
    public IStoreCopies CopiesAt(StoreNode store) =>
        StoreKinds.Of(store) == StoreKind.Reference ? new ReferenceCopies(this, store) : Foreign.CopiesAt(this, store);

    /// <summary>Returns the names of all users, or null if the directory cannot list them.</summary>
    public async Task<IEnumerable<string>?> ListDirectoryAsync(CancellationToken stop) => (await ReadDirectoryAsync(stop)).Names;

    /// <summary>Returns the names of all users, or the reason why the directory gives none.</summary>
    public async Task<UserListing> ReadDirectoryAsync(CancellationToken stop) => await (await directory(stop)).ListUsersAsync(stop);

    /// <exception cref="MoveException">Consul does not list the store, or it is offline.</exception>
    public StoreNode RequireStore(string store)
    {
        var node = NodeOf(store) ?? throw new MoveException(
            $"There is no store {store}. Consul lists: {string.Join(", ", Router.Stores.Select(known => known.Id).Order(StringComparer.Ordinal))}.");
        return node.State != StoreState.Offline ? node : throw new MoveException($"{store} is offline ({node.StateDetail}). Nothing was changed.");
    }

    /// <summary>The same for the store of an old copy, which an operator may have set offline: <c>stores remove</c> demands that state.</summary>
    public StoreNode RequireOldStore(string store) => NodeOf(store) is { IsSetOffline: true } node ? node : RequireStore(store);

    /// <exception cref="MoveException">The store does not take new users.</exception>
    public StoreNode RequireTarget(string store) => RequireStore(store) is { State: StoreState.Online } node
        ? node
        : throw new MoveException($"{store} is draining, so it takes no users. Set it online first: mailproxy stores online {store}. Nothing was changed.");

    /// <exception cref="MoveException">The server is drained, or the store keeps users together.</exception>
    public async Task RequireUndrainedAsync(string store, string server, CancellationToken stop)
    {
        using var cluster = new ClusterAdmin(consul, time);
        var listing = (await cluster.Servers.ListAsync(stop)).FirstOrDefault(one => one.Store == store);
        if (listing is { Spread: not MailProxy.Routing.Failover.Places.ServerSpread.One })
        {
            throw new MoveException($"{store} has the spread {listing.Spread.ToString().ToLowerInvariant()}, so no single user can have another server.");
        }

        if (listing?.Servers.FirstOrDefault(known => known.Name == server) is { State: "draining" or "drained" } found)
        {
            throw new MoveException($"{server} is {found.State} and takes no users. Run 'mailproxy servers online {store} {server}' first.");
        }
    }

    public async ValueTask DisposeAsync()
    {
        Clients.Dispose();
        Moves.Dispose();
        Routes.Dispose();
        await _routing.DisposeAsync();
    }

    private void StartRouting()
    {
        if (_isStarted)
        {
            return;
        }

        _isStarted = true;
        if (ProxyRoutes is not null)
        {
            _routing.Borrow(ProxyRoutes);
        }

        _routing.Fix(stores.FixedStores);
        _routing.Start();
    }

    // The address of a user who forwards mail and keeps a copy stands for other users too.
    private static LookupResult OwnerOf(string name, LookupResult found) =>
        found.Users.FirstOrDefault(user => user.Name.Equals(name, StringComparison.OrdinalIgnoreCase)) is { } owner ? found with { Users = [owner] } : found;
}

/// <summary>What a move needs to reach the stores.</summary>
/// <param name="ClientCertificate">The certificate that MailProxy presents to the stores, or null if the settings name none.</param>
/// <param name="Authorities">The certificate authorities to trust for the stores' certificates, or null to trust the system's list.</param>
internal sealed record StoreReach(X509Certificate2? ClientCertificate, X509Certificate2Collection? Authorities, CopyTools Copying, IForeignStores Foreign)
{
    /// <summary>The stores whose registrations must agree with the settings.</summary>
    public IReadOnlyList<FixedStore> FixedStores { get; init; } = [];

    /// <summary>Carries the requests to the move API and to doveadm. Null for HTTPS over TCP.</summary>
    public HttpMessageHandler? Network { get; init; }

    /// <summary>The stores whose certificates are verified in their own way, by id.</summary>
    public IReadOnlyDictionary<string, StoreTrust>? OwnTrust { get; init; }

    public DeletingSettings Deleting { get; init; } = new("", TimeSpan.FromSeconds(90));
}

/// <param name="Name">The operator's name, which is written into the locks and records of moves.</param>
/// <param name="Notes">Receives the reason for a long wait.</param>
/// <param name="Unattended">Not null if a node resumes moves by itself. Each must then fit the job and the pin, and both stores must answer.</param>
internal sealed record MoveCaller(string Name, TextWriter Notes, Jobs.JobRights? Unattended = null);
