using MailProxy.Routing.Consul;
using MailProxy.Routing.Consul.Membership;
using MailProxy.Routing.Failover.Coordination;
using MailProxy.Routing.Failover.Places;
using Microsoft.Extensions.Logging.Abstractions;

namespace MailProxy.Routing;

/// <summary>
/// Provides the routes from Consul, and watches Consul until this object is disposed. While Consul does not answer, the last known routes stay in use.
/// </summary>
public sealed class RoutingService : IRoutingSource
{
    private readonly BackgroundLoop _loop = new();
    private readonly IConsulClient _consul;
    private readonly FeedContext _context;
    private readonly RouteLoss _loss;
    private readonly Router _router;
    private readonly ServerPlaces _places;
    private readonly ConsulOptions _options;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private IReadOnlyList<IFeed> _feeds;
    private RoutingSnapshotWriter? _lastGood;
    private ProxyMembership? _membership;
    private MoveConfirmer? _confirmer;
    private int _disposed;

    /// <summary>Uses the Consul agent whose address is in the options or in Consul's environment variables.</summary>
    /// <exception cref="ConsulException">The address of Consul is not valid. To avoid this exception, call <see cref="ConsulOptions.Validate"/>
    /// first.</exception>
    public RoutingService(ConsulOptions options, ILoggerFactory loggers, TimeProvider time)
        : this(
            options, ConsulClients.Create(options.WithMoreConnections(FolderPlan.MostWatches), time), loggers, time, Random.Shared,
            new WatchOptions { Wait = options.WaitTime })
    {
    }

    internal RoutingService(ConsulOptions options, IConsulClient consul, ILoggerFactory loggers, TimeProvider time, Random random, WatchOptions watch)
    {
        (_options, _consul, _time) = (options, consul, time);
        _logger = loggers.CreateLogger("MailProxy.Routing");
        _router = new Router(
            options.Prefix, () => _feeds?.Max(feed => feed.Status.Age) ?? TimeSpan.Zero,
            () => FeedProblems.Of(_feeds!, consul.Address).Append(_places!.LoadProblem).OfType<RoutingProblem>().Select(problem => problem.Text), _logger)
        { Homes = new(time) };
        Pins = new(_router);
        Locks = new(_router, _logger);
        _loss = new RouteLoss(consul.Kv, new ConsulKeys(options.Prefix), () => _feeds!, time, _logger);
        _context = new FeedContext(consul, options.Prefix, _router, watch, time, random, _logger)
        {
            Loss = _loss,
            IsProxy = () => _membership is not null,
        };
        _feeds = RoutingFeeds.Create(options.StoreServiceName, _context);
        _places = new ServerPlaces(_context);
        _router.Suspect = _places.Suspect;
    }

    public IRouter Router => _router;

    public ProxyPins Pins { get; }

    public ProxyLocks Locks { get; }

    /// <summary>True while this proxy cannot keep its session in Consul, so that it probably misses changes too.</summary>
    public bool HasLostConsul => _membership?.Problem is not null;

    /// <summary>True while Consul has routes that this proxy could not load, so that it routes nobody.</summary>
    public bool IsSuspended => _router.IsSuspended;

    /// <summary>The reason why this proxy should get no users although it has routes (see <see cref="StoreReach"/>). Otherwise null.</summary>
    public string? Isolation => _membership is { IsRefused: true } refused ? refused.Problem : Reach?.Unreadiness;

    /// <summary>When this proxy found that Consul has lost routes, which stay in use. Null if it has not.</summary>
    public DateTimeOffset? LostSince => _loss.Since;

    public IReadOnlyList<StoppedTakeover> StoppedTakeovers => [.. _places.Stopped];

    public IReadOnlyList<TableDoubt> TableDoubts => [.. _places.Doubts];

    public IReadOnlyList<StandbyState> Standbys => [.. _places.Standbys];

    /// <summary>For each store that a route names and Consul does not list: a text for the operator.</summary>
    public IReadOnlyList<string> RoutesToUnlistedStores => _router.RoutesToUnlistedStores;

    /// <inheritdoc cref="IFeed.IsLoading"/>
    internal bool IsLoading => _feeds.Any(feed => feed.IsLoading);

    internal RoutingView View => _router.View;

    internal StoreReach? Reach => _membership?.Reach;

    private string? DirectLocksProblem => Locks.Direct is [var first, ..] names
        ? $"{names.Count} lock(s) or unlock(s), such as that of {first}, came by the admin API and not from Consul: see 'mailproxy locks'"
        : null;

    /// <summary>Ignores the registrations that contradict these. Call this before the routes are read, and when the settings change.</summary>
    public void Fix(IEnumerable<FixedStore> stores) => _feeds.OfType<CatalogFeed>().Single().Fix(stores);

    public IReadOnlyList<string> Problems => [.. CodedProblems.Select(problem => problem.Text)];

    public IReadOnlyList<RoutingProblem> CodedProblems
    {
        get
        {
            string?[] others = [_membership?.Problem, DirectLocksProblem];
            RoutingProblem?[] all =
            [
                .. FeedProblems.Of(_feeds, _consul.Address), .. others.OfType<string>().Select(RoutingProblem.Other), _confirmer?.Problem,
                .. _lastGood?.Problems ?? [], .. _places.Problems,
            ];
            return [.. all.OfType<RoutingProblem>()];
        }
    }

    public string Detail
    {
        get
        {
            var view = _router.View;
            var slots = view.Slots is null ? "no slots" : $"{view.Slots.Count} slots";
            var counts = $"{view.Stores.Count} stores, {view.Pins.Count} pins, {view.Domains.Count} domains, {slots}";
            var heard = _router.Ready.IsCompleted
                ? $"{counts}; confirmed {_router.ViewAge.TotalSeconds:0} s ago by {_consul.Address}"
                : $"no routes from {_consul.Address} yet, for {_router.ViewAge.TotalSeconds:0} s";
            return string.Join("; ", [heard, .. Problems]);
        }
    }

    /// <summary>
    /// Lists this proxy in Consul. A move puts a user on hold, which makes the user's new logins wait. Each listed proxy confirms the hold when the user's last
    /// session at that proxy has ended. Call this before <see cref="Start"/>.
    /// </summary>
    public void TakePart(MoveParticipation participation, IUserPresence presence)
    {
        var keys = new ConsulKeys(_options.Prefix);
        var pins = _feeds.OfType<KvMapFeed<Pin>>().First();
        var slots = _feeds.OfType<SlotFeed>().First();
        _feeds = [.. _feeds, RoutingFeeds.CreateLocks(_context)];
        _router.ServesUsers = true;
        _membership = new ProxyMembership(
            _consul, keys, participation, () => new(pins.Applied, slots.Applied, slots.Count, pins.Heard), _context.Watch, _time, _logger);
        Pins.WarnIfMany(_logger);
        _confirmer = new MoveConfirmer(_consul, keys, participation.NodeId, presence, _router, _time, _logger);
    }

    /// <summary>Lets this proxy find its <see cref="Isolation"/>, and help the others to find theirs. Call this after <see cref="TakePart"/>.</summary>
    /// <param name="isServing">Returns true if this proxy is ready and does not drain.</param>
    public void CompareReach(string node, StoreHealthMonitor health, Func<bool> isServing, TimeProvider time) =>
        _membership!.Reach = new StoreReach(_consul.Kv, new ConsulKeys(_options.Prefix), node, _router, health, isServing, time, _logger);

    /// <summary>
    /// Makes sure that each user is on only one server at a time, if the user's store has several servers. Call this before <see cref="Start"/>.
    /// </summary>
    /// <param name="node">The name of this proxy's node, which is unique in the cluster.</param>
    /// <param name="keep">The settings for the saved routes on disk.</param>
    /// <param name="uncountedUsersOf">Returns the users whose sessions began when the store had only one server. These sessions are not counted.</param>
    public void KeepOnOneServer(
        string node, ServerOptions options, RoutingSnapshotOptions keep, StoreHealthMonitor health,
        Func<string, IEnumerable<UncountedUse>> uncountedUsersOf) =>
        _places.TakePart(node, options, keep.File, health, uncountedUsersOf);

    /// <summary>Says how this proxy asks a peer for its <see cref="TellPeerAsync"/>. Call this before <see cref="Start"/>.</summary>
    /// <param name="ask">Gets the URL of the peer's admin API, and returns null if that does not answer.</param>
    public void AskPeersWith(Func<Uri, CancellationToken, Task<PeerTables?>> ask) => _places.AskPeer = ask;

    /// <inheritdoc cref="ServerPlaces.TellPeerAsync"/>
    public Task<PeerTables> TellPeerAsync(TimeSpan limit, CancellationToken stop) => _places.TellPeerAsync(limit, stop);

    /// <summary>
    /// Tells the other proxies that this proxy no longer uses any store that has several servers. Call this after the last session has ended, and before the
    /// transport is disposed.
    /// </summary>
    public ValueTask LeaveServersAsync() => _places.DisposeAsync();

    /// <summary>
    /// Saves the routes on disk if the options name a file. Operators' commands do not save the routes. Call this before <see cref="Start"/>.
    /// </summary>
    public void KeepLastGood(RoutingSnapshotOptions keep) =>
        _lastGood = keep.File.Length == 0 ? null : new RoutingSnapshotWriter(keep, _options, _feeds, _router, _time, _logger)
        {
            Loss = _loss,
            IsProxyRefused = () => _membership?.IsRefused == true,
        };

    /// <summary>Saves the locks now, those from Consul too, so that they also apply after a crash while Consul is down.</summary>
    /// <exception cref="IOException">They apply, but are not saved.</exception>
    public void SaveLocks()
    {
        Locks.Save();
        _lastGood?.Flush();
    }

    /// <summary>Lists the routes that Consul has lost, and that this proxy still uses.</summary>
    /// <exception cref="ConsulException">Consul did not answer, or refused the request.</exception>
    public async Task<IReadOnlyList<LostKey>> FindLostAsync(CancellationToken stop)
    {
        if (LostSince is null)
        {
            return [];
        }

        return [.. await _loss.FindAsync(stop)];
    }

    /// <summary>Stops using the routes that Consul has lost, within a second. Returns false if there are none.</summary>
    public bool AcceptLoss() => _loss.Accept();

    /// <summary>Asks Consul one question. The watches notice a Consul that hangs only after <c>Consul:WaitTime</c>.</summary>
    /// <exception cref="ConsulException">Consul did not answer, or refused the request.</exception>
    public Task PingAsync(CancellationToken stop) => _loss.ReadAsync(default, stop);

    /// <summary>
    /// For a command that runs in a proxy: takes pins, domains and the stores' states from that proxy, as long as they are
    /// what Consul has. Call this before <see cref="Start"/>.
    /// </summary>
    internal void Borrow(RoutingService proxy)
    {
        foreach (var feed in _feeds)
        {
            feed.Borrow(proxy._feeds.Single(other => other.Name == feed.Name));
        }
    }

    public void Start()
    {
        _lastGood?.Seed();
        _places.Start();
        _membership?.Start();
        if (_membership is not null)
        {
            _loop.Run(() => new LeaderWatch(_consul, _time).RunAsync(_loop.Token));
        }

        _loop.Start(() => Task.WhenAll(
            WatchAsync(), Task.Run(() => _lastGood?.RunAsync(_loop.Token) ?? Task.CompletedTask), Reach?.RunAsync(_loop.Token) ?? Task.CompletedTask));
    }

    public Task ReadyAsync(CancellationToken cancellationToken) => _router.Ready.WaitAsync(cancellationToken);

    public async ValueTask DisposeAsync()
    {
        if (Interlocked.Exchange(ref _disposed, 1) != 0)
        {
            return;
        }

        await _places.DisposeAsync();
        await _loop.DisposeAsync();
        _lastGood?.WriteIfDue();
        await (_confirmer?.DisposeAsync() ?? ValueTask.CompletedTask);
        await (_membership?.DisposeAsync() ?? ValueTask.CompletedTask);
        _consul.Dispose();
    }

    // The proxy must be listed in Consul before it loads routes. When a user is moved, only the listed proxies have to confirm the move. An unlisted proxy
    // could miss the move and send the user to the old store.
    private async Task WatchAsync()
    {
        if (_membership is not null)
        {
            try
            {
                await _membership.ListedAsync.WaitAsync(_loop.Token);
            }
            catch (OperationCanceledException) when (_loop.IsStopping)
            {
                return;
            }
        }

        var origin = _membership is null
            ? Task.CompletedTask : new BlockingWatch<KvPair?>(_loss, _context.Watch, _time, _context.Random, NullLogger.Instance).RunAsync(_loop.Token);
        await Task.WhenAll(_feeds.Select(feed => Task.Run(() => feed.RunAsync(_loop.Token))).Append(origin));
    }
}
