using MailProxy.Proxy.Accounts;
using MailProxy.Proxy.Login;
using MailProxy.Proxy.Login.Route;
using MailProxy.Proxy.SessionList;
using MailProxy.Transport;

namespace MailProxy.Proxy;

/// <summary>A proxy node without listeners. The node serves connections that its caller has accepted.</summary>
public sealed class ProxyNode : IDisposable
{
    /// <summary>The name of the <see cref="System.Diagnostics.ActivitySource"/> with the traces of logins.</summary>
    public const string TraceSource = LoginTrace.SourceName;

    private readonly IMailTransport _transport;
    private readonly IRouter _router;
    private readonly SessionIds _ids;
    private readonly OwnListeners _own = new();
    private readonly StoreHealthMonitor? _ownHealth;
    private readonly IRelayPool? _relays;
    private readonly PreLoginBudget? _budget;
    private volatile NodeServices _services;

    public ProxyNode(
        ProxySettings settings, IMailTransport transport, IUserDirectory directory, IRouter router, ILogger<ProxyNode> logger, TimeProvider time, Random random,
        SharedParts? parts = null)
    {
        var (sharedSessions, health, sharedRates, relays) = parts ?? new();
        KnownUsers = parts?.KnownUsers ?? new(SuccessMemory.Empty());
        _budget = parts?.Budget;
        var limits = settings.Limits;
        (_transport, _router, _relays) = (transport, router, relays);
        _ownHealth = health is null ? new StoreHealthMonitor(settings.Stores.Health, logger, time, random) : null;
        Health = health ?? _ownHealth!;
        ProbeStores(settings, time);
        Deadlines = new(time);
        Limits = new ConnectionLimits(limits.Connections, limits.ConnectionsPerAddress);
        _ids = new(random);
        var shared = new SessionServices(
            settings,
            directory,
            RoutingOf(settings, time),
            ConnectorOf(settings, time),
            new ReturningUsers(Health, settings.Stores.Health),
            new UserClaims(router),
            new SessionCounts(limits, sharedSessions),
            Deadlines,
            new SessionMetrics(() => router.ViewAge, time),
            logger,
            time,
            random)
        {
            LoginRates = new(sharedRates, time),
            Attempts = new(KnownUsers.Memory, Health.Lateness, null, time),
            KnownUsers = KnownUsers,
            Bounces = new(KnownUsers, directory, () => Settings.Watch, logger, time),
        };
        _services = new NodeServices(
            shared,
            new LoginServices(shared, new SessionRegistry(router), new LearntMailExtensions(router, time)),
            new RelayServices(shared, SmarthostOf(settings, logger, time, random), new SubmissionRates(sharedRates, time)));
        Health.Sessions = new OpenSessions(_services.Login.Registry);
        Sessions = new LiveSessions(_services.Login.Registry, Deadlines);
    }

    public StoreHealthMonitor Health { get; }

    /// <summary>
    /// Tells whether a user has sessions or logins on this node. A user is moved to another store only after the user's sessions and logins have ended.
    /// </summary>
    public IUserPresence Presence => new UserPresence(_services.Login.Registry, Claims);

    /// <summary>HTTP requests must claim their users here too, so that a move waits for them.</summary>
    public UserClaims Claims => _services.Shared.Claims;

    public LiveSessions Sessions { get; }

    public ReferralCircles Circles { get; } = new();

    public AttemptRecorder Attempts => _services.Shared.Attempts;

    public UserSample KnownUsers { get; }

    public UnknownAddresses UnknownAddresses => _services.Shared.UnknownAddresses;

    public BounceGuard Bounces => _services.Shared.Bounces;

    internal SessionDeadlines Deadlines { get; }

    public RefusedLogins RefusedLogins => _services.Shared.RefusedLogins;

    public LoginHistory Logins => _services.Shared.Metrics.Logins;

    public SenderTally Senders => _services.Relay.Senders;

    /// <summary>The settings with which new sessions begin.</summary>
    public ProxySettings Settings => _services.Shared.Settings;

    public LoginTranscripts Transcripts => _services.Shared.Transcripts;

    /// <summary>
    /// Returns the name of the user whose password the client must send. Normally this is the name that the client sent. For a name such as
    /// <c>alice@example.org*admin</c> (see <see cref="MasterName"/>), it is the master user, <c>admin</c>.
    /// </summary>
    public string LoginOf(string typedName) => MasterName.Of(typedName, _services.Shared.Settings.MasterSeparator)?.Master ?? typedName;

    /// <summary>The number of sessions that are connected to a store.</summary>
    public int LinkedSessions => _services.Login.Registry.Count;

    /// <summary>The number of per-user session counters that are not zero. It is 0 if there are no sessions, or if no per-user limit is set.</summary>
    public int CountedUsers => _services.Shared.SessionCounts.Entries;

    public ConnectionLimits Limits { get; }

    /// <summary>The problem of the smarthosts, as one line for <c>/readyz?verbose</c>, or null if there is none.</summary>
    public string? RelayNotice => _services.Relay.Smarthost?.Notice;

    /// <summary>
    /// Returns the logins, sessions and deliveries that began while the store had only one server. They are missing from the counters for each server.
    /// </summary>
    // Logins are read first, so that none is missed while it becomes a session.
    public IEnumerable<UncountedUse> UncountedUsersOf(string store) =>
        Claims.UncountedAt(store).Concat(_services.Login.Registry.UncountedUsersOf(store));

    /// <summary>Checks a password for the directory provider <c>store</c>.</summary>
    public Task<AuthenticationResult> TryAtStoreAsync(DirectoryUser user, AuthenticationRequest request, CancellationToken stop) =>
        new Login.SharedPasswordCheck(user, request, _services.Login, _router, _ids.Next()).RunAsync(stop);

    public RouteReport RouteOf(DirectoryUser user, MailProtocol protocol) => RouteInspection.Inspect(_router, _services.Shared.Settings.Stores, user, protocol);

    /// <summary>Connects to every address of the user's store, and returns which addresses work.</summary>
    public Task<IReadOnlyList<StoreAddressLook>> LookAtStoreAsync(DirectoryUser user, MailProtocol protocol, CancellationToken cancellationToken) =>
        StoreInspection.LookAsync(
            RouteInspection.Decide(_router, _services.Shared.Settings.Stores, user, protocol).Decision, protocol, user.Name, Health, cancellationToken);

    /// <summary>Asks the stores' submission services for their extensions, unless these are known. Only one call may run at a time.</summary>
    public Task ProbeExtensionsAsync(CancellationToken stop) => Settings.Submission.Mode == SubmissionMode.Splice
        ? _services.Login.HomeExtensions.ProbeAsync(new PeerTrials(Settings, _transport, _services.Shared.Time), stop)
        : Task.CompletedTask;

    /// <summary>Uses new settings for new connections. Existing sessions keep the settings with which they started. Thread-safe.</summary>
    public void Use(ProxySettings settings)
    {
        Limits.Use(settings.Limits.Connections, settings.Limits.ConnectionsPerAddress);
        _services.Shared.SessionCounts.Use(settings.Limits);
        ProbeStores(settings, _services.Relay.Time);
        _services.Shared.Traffic?.Options = settings.Watch;
        var before = _services.Relay;
        _services = _services.With(
            _services.Shared.With(settings, RoutingOf(settings, before.Time), ConnectorOf(settings, before.Time)),
            SmarthostOf(settings, before.Logger, before.Time, before.Random));

        // Dispose only stops the health probes of the old smarthosts. Open transactions can still use the old smarthosts.
        before.Smarthost?.Dispose();
    }

    /// <summary>Sets a method that gets the record of each ended session, for the access log. It must not block. Call this before the first session.</summary>
    public void RecordSessions(Action<SessionRecord> record) =>
        _services = _services.With(_services.Shared with { Record = record }, _services.Relay.Smarthost);

    /// <summary>Sets where logins and mail are counted, and where each recipient's fate is kept. Call this before the first session.</summary>
    public void RecordTraffic(TrafficTally? traffic, MailHistory? history)
    {
        traffic?.Options = Settings.Watch;
        var attempts = new AttemptRecorder(Attempts.Memory, Health.Lateness, traffic, _services.Shared.Time);
        _services = _services.With(_services.Shared with { Attempts = attempts, Traffic = traffic, History = history }, _services.Relay.Smarthost);
    }

    /// <summary>Sets the fraction of logins that are traced, from 0 (none) to 1 (all). Call this before the first session.</summary>
    public void TraceLogins(double share) =>
        _services = _services.With(_services.Shared with { TracedLogins = share }, _services.Relay.Smarthost);

    /// <summary>Sets the addresses on which this node listens, so that it never mistakes one of them for a store and connects to itself.</summary>
    public void SetOwnListeners(IReadOnlyList<System.Net.EndPoint> bound) => _own.Set(bound);

    public ConnectionServerOptions ServerOptions(ListenerOptions listener) => new()
    {
        MaxConnections = listener.Connections,
        PeersSpeakForClients = listener.ProxyHeader != ProxyHeaderMode.Off,
        Limits = Limits,
        Budget = _budget ?? PreLoginBudget.OfProcess,
        IsFront = listener.Trusted.IsEmpty ? null : peer => listener.Trusted.Contains(peer as IPEndPoint),
        Refused = _ => _services.Shared.Metrics.Failed(listener.Name, ProxyFailure.TooManySessions),
        RefusedPeer = (peer, limit) => _services.Shared.Attempts.LimitReached(listener, peer, limit),
        OnRefused = listener.Tls == ListenerTlsMode.Implicit
            ? null
            : connection => GoodbyeLines.RefuseAsync(connection, listener.Protocol!.Value, ProxyFailure.TooManySessions),
    };

    /// <summary>
    /// Serves an accepted connection. Returns when the session has ended, or when the user has logged in. The session of a logged-in user then goes on without
    /// this method. Errors of the client or store cause no exception.
    /// </summary>
    public Task ServeAsync(ServedConnection served, ListenerOptions listener, CancellationToken stop)
    {
        // A session keeps these services to its end, even when the settings are reloaded.
        var services = _services;
        var now = services.Shared.Time.GetTimestamp();
        return AcceptedConnection.ServeAsync(
            services, new SessionContext(_ids.Next(), listener, served.Connection, services.Shared.Time, now), served, now, stop);
    }

    public void Dispose()
    {
        Deadlines.Dispose();
        _services.Relay.IdleConnections.Dispose();
        _services.Relay.Smarthost?.Dispose();
        _services.Login.Registry.Dispose();
        _services.Shared.Metrics.Dispose();
        _ownHealth?.Dispose();
    }

    private void ProbeStores(ProxySettings settings, TimeProvider time)
    {
        var probe = new StoreProbe(_transport, settings.StoreTls, settings.HostName, settings.Stores) { Timeouts = ProbeTimeouts.Of(settings, time) };
        Health.ProbeWith(probe, settings.Limits.UntilStoreGreets());
        Health.Trial = new StandbyTrial(_transport, settings, time);
    }

    private UserRouting RoutingOf(ProxySettings settings, TimeProvider time) =>
        new(_router, new StoreAddressing(_router, settings.Stores), Circles, settings.Limits.Hold, time);

    private StoreConnector ConnectorOf(ProxySettings settings, TimeProvider time) =>
        new(_transport, settings.StoreTls, _own, settings.Limits, Health, time) { Stores = settings.Stores };

    private SmarthostConnector? SmarthostOf(ProxySettings settings, ILogger logger, TimeProvider time, Random random)
    {
        var pool = settings.Relay.Smarthost.Length > 0 && settings.Relay.TryParseSmarthosts(out var addresses)
            ? new FixedRelays("smarthost", addresses, settings.Relay.SmarthostTls)
            : _relays;
        if (pool is null)
        {
            return null;
        }

        var health = new StoreHealthMonitor(settings.Stores.Health, logger, time, random);
        var probe = new StoreProbe(_transport, settings.RelayAccess.Tls, settings.HostName) { Timeouts = ProbeTimeouts.Of(settings, time) };
        health.ProbeWith(probe, settings.Limits.UntilStoreGreets());
        var connector = new StoreConnector(_transport, settings.RelayAccess.Tls, _own, settings.Limits, health, time) { Lateness = Health.Lateness };
        return new SmarthostConnector(pool, connector, health, settings.RelayAccess, settings.Relay.TellClient);
    }
}

/// <summary>What a node's sessions share with other nodes, or with the rest of their process.</summary>
/// <param name="Sessions">Counts each user's sessions on all nodes. If null, only the sessions on this node are counted.</param>
/// <param name="Health">The monitor that knows which stores are down. If null, the node creates its own monitor.</param>
/// <param name="Rates">Counts the messages that each user sends through all nodes. If null, only the messages through this node are counted.</param>
/// <param name="Relays">The smarthosts (servers that take mail for other domains) to use if the settings name none.</param>
public sealed record SharedParts(
    ISharedSessions? Sessions = null, StoreHealthMonitor? Health = null, ISharedRates? Rates = null, IRelayPool? Relays = null)
{
    /// <summary>Brings the memory of successes with it. If null, the node keeps its own.</summary>
    public UserSample? KnownUsers { get; init; }

    /// <summary>If null, the node uses the budget of its process.</summary>
    public PreLoginBudget? Budget { get; init; }
}
