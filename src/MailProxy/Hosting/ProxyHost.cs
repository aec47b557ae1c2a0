using MailProxy.Hosting.Api;
using MailProxy.Hosting.Draining;
using MailProxy.Hosting.Systemd;
using MailProxy.Http;
using MailProxy.Http.Health;
using MailProxy.Proxy.Accounts;
using MailProxy.Proxy.History;
using MailProxy.Proxy.Sessions;
using MailProxy.Proxy.Traffic;
using MailProxy.Routing.Consul.Feeds;
using MailProxy.Routing.Consul.Registration;
using MailProxy.Routing.Health;
using MailProxy.Warmup;

namespace MailProxy.Hosting;

/// <summary>A proxy node with all its parts, such as directory, routing, sessions and listeners.</summary>
internal sealed class ProxyHost : INode
{
    // When the node stops, busy sessions have at least 5 seconds to end by themselves.
    private static readonly TimeSpan StopGrace = TimeSpan.FromSeconds(5);

    private readonly NodeParts _parts;
    private readonly ProxyConfig _config;
    private readonly ILoggerFactory _loggers;
    private readonly ILogger<ProxyNode> _logger;
    private readonly TimeProvider _time;
    private readonly ProxyCertificates _tls;
    private readonly GivenSockets _given = GivenSockets.OfProcess();
    private readonly IMailTransport _transport;
    private readonly LinuxTransport? _httpTransport;
    private readonly SwitchingDirectory _directory;
    private readonly LockingDirectory _logins;
    private readonly IRoutingSource _routing;
    private readonly ProxyNode _proxy;
    private readonly HttpTier _http;
    private readonly AdminServer? _admin;
    private readonly AdminExtension? _commands;
    private readonly NodeListeners _listeners;
    private readonly NodeDrain _drain;
    private readonly ProxyReload _reload;
    private readonly IReadinessCheck[] _checks;
    private Task _warmup = Task.CompletedTask;
    private ProxyRegistration? _registration;
    private bool _isBound;
    private bool _isStopped;

    private ProxyHost(NodeParts parts, ProxyConfig config, ConfigSource<ProxyConfig>? source, ILoggerFactory loggers, TimeProvider time)
    {
        (_parts, _config, _loggers, _time) = (parts, config, loggers, time);
        _logger = loggers.CreateLogger<ProxyNode>();
        _tls = parts.Add(new ProxyCertificates(config, loggers, _logger, time), (_, stop) => StartTlsAndWarmupAsync(stop));
        var tokens = parts.Add(StoreTokenFile.Signer(config.Stores, _logger, time));
        var shared = parts.Add(RedisCounts.Create(config.Shared, loggers, time), (counts, _) => counts!.StartAsync());
        _directory = parts.Add(
            new SwitchingDirectory(UserDirectoryFactory.Create(config.Directory, loggers, time, shared, config.Authentication.MasterSeparator), time),
            (directory, stop) => directory.StartAsync(stop).AsTask());
        var relays = parts.Add(
            config.Relay.PoolService.Length == 0 ? null : new ConsulRelays(config.Relay.PoolService, config.Consul, loggers, time), pool => pool!.Start());
        _routing = parts.Add<IRoutingSource>(
            config.Routing.Mode == RoutingMode.Static ? new StaticRouting(config.Routing) : new RoutingService(config.Consul, loggers, time),
            _ => StartRouting());
        var known = parts.Add(config.Admin.IsOn && _routing is RoutingService ? new KnownProxies(config.Consul, time) : null, proxies => proxies!.Start());
        var accessLog = parts.Add(AccessLog.Create(config.AccessLog, config.Node.Name, time));
        var history = parts.Add(config.History.Folder.Length == 0 ? null : new MailHistory(config.History, config.Node.Name, time));
        _logins = new LockingDirectory(_directory, _routing.Router);

        // The transports come before everything that opens connections. HTTP gets a separate transport with separate threads, because a web request can take
        // much longer than a mail command and would delay mail sessions.
        _transport = parts.Add(TransportFactory.Create(config.Transport, time, _logger, _given));
        _httpTransport = parts.Add(_transport is LinuxTransport && !string.IsNullOrEmpty(config.Http.Listen)
            ? new LinuxTransport(time, _logger, mayRing: config.Transport != TransportKind.Epoll) { Given = _given }
            : null);
        _proxy = AddProxy(tokens, shared, relays, accessLog);
        parts.AtEnd(() => (_routing as RoutingService)?.LeaveServersAsync() ?? ValueTask.CompletedTask);

        var access = parts.Add(config.Admin.IsOn ? new AdminAccess(config.Admin, _logger, time) : null);
        var certificates = parts.Add(new CertificateWatch(UsedCertificates.Of(_tls.Server, _tls.Stores.Identity, access), _logger, time));
        _listeners = new NodeListeners(_transport, _proxy, _logger, time);
        _drain = new NodeDrain(_proxy.Sessions, _listeners, time, _logger);
        _reload = new ProxyReload(
            config, source, new ReloadParts(_tls, tokens, access, _routing, _directory, shared, _proxy, _listeners, () => IsDraining, loggers), time, _logger);
        _checks = Checks(certificates, shared, () => accessLog?.Notice ?? history?.Notice);

        // The health checks and the admin API start first, so that they can tell why the node is not ready yet.
        _http = parts.Add(CreateHttp(tokens, shared), (http, stop) => http.StartAsync(stop), isEarly: true);
        var watch = AddWatches(accessLog, history);
        if (access is not null)
        {
            var audit = new AuditTrail(config.Node.Name, time);
            _commands = OperatorApi.ExtensionFor(config.Admin, source?.File, () => _reload.Running, new(_directory, _routing), access, audit, loggers, time);
            _admin = parts.Add(CreateAdmin(access, known, watch!, audit), (admin, stop) => admin.StartAsync(stop), isEarly: true);
        }

        parts.Add(new NodeMetrics(() => IsReady && !IsDraining, _routing.Router, _directory, certificates));
        parts.Add(new MemoryTrim(time));
        parts.Add(_listeners, (_, stop) => ListenAsync(stop));
        parts.Add(_reload, reload => reload.Follow());
    }

    public Task Failed { get; } = new TaskCompletionSource().Task;

    public string Status => string.Join("; ", _checks
        .Select(check => (check.Unreadiness ?? (check.NeedsCare ? check.Detail : null)) is { } problem ? $"{check.Name}: {problem}" : null)
        .Prepend($"{_listeners.Count} sessions")
        .OfType<string>());

    private bool IsDraining => _isStopped || _drain.State != DrainState.Serving;

    // Without a listener for health checks, no load balancer can see that this node is not ready. The node then closes its listeners without waiting.
    private TimeSpan Grace => _http.AdminEndPoint is null && _http.AgentCheckEndPoint is null ? TimeSpan.Zero : _reload.Running.Drain.Grace;

    private TimeSpan Patience => _reload.Running.Limits.Goodbye is var limit && limit > StopGrace ? limit : StopGrace;

    private string? Isolation => (_routing as RoutingService)?.Isolation;

    private bool IsReady => _isBound && (_directory.Unreadiness ?? _routing.Router.Unreadiness ?? OpenFiles.Unreadiness ?? Isolation) is null;

    public IReadOnlyList<(ListenerOptions Listener, EndPoint Bound)> Bound => _listeners.Bound;

    public HttpTier Http => _http;

    /// <summary>Starts a node from its configuration file. When the file changes, the node reads it again.</summary>
    public static Task<INode> StartAsync(ProxyConfig config, ConfigSource<ProxyConfig> source, CancellationToken cancellationToken) =>
        StartAsync(config, source, LoggingSetup.Create(config.Log), ownsLoggers: true, TimeProvider.System, cancellationToken);

    /// <summary>Starts a node in a process that it shares with other nodes. The node has no configuration file.</summary>
    public static Task<INode> StartAsync(
        ProxyConfig config, ILoggerFactory loggers, bool ownsLoggers, TimeProvider time, CancellationToken cancellationToken) =>
        StartAsync(config, null, loggers, ownsLoggers, time, cancellationToken);

    /// <summary>
    /// Checks whether a node could start: creates the node, and disposes it at once. Throws if the node cannot be created. Does not check whether ports are
    /// free, or whether other servers answer.
    /// </summary>
    public static async Task TryAsync(ProxyConfig config)
    {
        await using var parts = new NodeParts();
        _ = new ProxyHost(parts, config, null, NullLoggerFactory.Instance, TimeProvider.System);
    }

    private static async Task<INode> StartAsync(
        ProxyConfig config, ConfigSource<ProxyConfig>? source, ILoggerFactory loggers, bool ownsLoggers, TimeProvider time, CancellationToken cancellationToken)
    {
        var parts = new NodeParts();
        parts.Add(ownsLoggers ? loggers : null);
        try
        {
            var host = new ProxyHost(parts, config, source, loggers, time);
            await host.StartAsync(ownsProcess: ownsLoggers, cancellationToken);
            return host;
        }
        catch
        {
            await parts.DisposeAsync();
            throw;
        }
    }

    public Task PingAsync() => Task.WhenAll(new[] { _transport, _httpTransport }.OfType<LinuxTransport>().Select(transport => transport.PingAsync()));

    public void Reload() => _ = _reload.RunAsync(isAsked: true);

    public async Task StopAsync()
    {
        if (_isStopped)
        {
            return;
        }

        _isStopped = true;
        _logger.LogInformation("Proxy {Name} stops", _config.Node.Name);

        // The node deregisters from Consul first, so that load balancers stop sending connections before the listeners close.
        if (_registration is not null)
        {
            await _registration.DisposeAsync();
        }

        if (_isBound)
        {
            // Before the HTTP listener for users closes, load balancers need time to notice that the node stops. If a drain is already running, they have
            // noticed, and no wait is needed.
            var grace = _drain.State == DrainState.Serving ? Grace : TimeSpan.Zero;
            await Task.WhenAll(
                _drain.Begin(new DrainPlan(Grace, _reload.Running.Drain.Deadline, Patience, _reload.Running.Drain.LeastRate, "this node stops")),
                StopUsersHttpAsync(grace, _reload.Running.Drain.Deadline),
                _commands?.EndAsync(_reload.Running.Drain.Deadline) ?? Task.CompletedTask);
        }

        using var patience = new CancellationTokenSource(StopGrace, _time);
        await _http.StopAsync(patience.Token);
        await (_admin?.StopAsync(patience.Token) ?? Task.CompletedTask);
    }

    public ValueTask DisposeAsync() => _parts.DisposeAsync();

    private ProxyNode AddProxy(StoreTokenSigner? tokens, RedisCounts? shared, ConsulRelays? relays, AccessLog? accessLog)
    {
        if (_config.Tls.TicketKeys is not null && _transport is not LinuxTransport)
        {
            _logger.LogWarning("Tls:TicketKeys is not used: on the {Transport} transport each node has ticket keys of its own", _transport.Name);
        }

        var health = _parts.Add(new StoreHealthMonitor(_config.Stores.Health, _logger, _time, Random.Shared));
        var limits = shared is null ? null : new SharedLimits(shared);
        var proxy = _parts.Add(new ProxyNode(
            ProxyReload.SettingsOf(_config, _tls, tokens), _transport, _logins, _routing.Router, _logger, _time, Random.Shared, limits, health, limits,
            relays));
        if (accessLog is not null)
        {
            proxy.RecordSessions(accessLog.Add);
        }

        if (_config.Telemetry.Collector.Length > 0)
        {
            proxy.TraceLogins(_config.Telemetry.TracedLogins);
        }

        return proxy;
    }

    // Returns null if the node has neither an admin API nor metrics, so that nobody can ask for its problems.
    private NodeWatch? AddWatches(AccessLog? accessLog, MailHistory? history)
    {
        var isAsked = _config.Admin.IsOn || !string.IsNullOrEmpty(_config.Http.Admin) || _config.Telemetry.Collector.Length > 0;
        var traffic = isAsked ? new TrafficTally(_time) { LastLogins = _config.Admin.IsOn ? new(_time) : null } : null;
        _proxy.RecordTraffic(traffic, history is null ? null : history.Add);
        _parts.Add(new LockWatch(_routing.Router, _proxy.Sessions, _http.KickUser, _logger, _time));
        _parts.Add(
            new AccountWatch(_proxy, _directory, () => _http.Requests(null).Select(request => request.User!), _http.KickUser, _logger, _time),
            accounts => accounts.Start());
        IEnumerable<(string, long)> Dropped() =>
        [
            ("log", (_loggers as LeveledLoggerFactory)?.DroppedLately ?? 0), ("access log", accessLog?.DroppedLately ?? 0), ("mail history", history?.DroppedLately ?? 0),
        ];
        return _parts.Add(
            traffic is null ? null : new NodeWatch(
                new(_config.Node.Name, _proxy, _directory, _routing, traffic, history, _checks, Dropped, _time)
                { DirectoryOptions = () => _reload.Running.Directory }),
            watch => watch!.Start());
    }

    // In the order of the lines of /readyz?verbose.
    private IReadinessCheck[] Checks(CertificateWatch certificates, RedisCounts? shared, Func<string?> records) =>
    [
        new ReadinessCheck(CheckNames.Listeners, () => _isBound ? null : "not bound yet"),
        new ReadinessCheck(CheckNames.Drain, () => IsDraining ? "this node is draining" : null),
        new ReadinessCheck(CheckNames.OpenFiles, () => OpenFiles.Unreadiness),
        new ReadinessCheck(CheckNames.Configuration, () => null, () => _reload.Notice, needsCare: true),
        new ReadinessCheck(CheckNames.Certificates, () => null, () => CertificateNotice(certificates), needsCare: true),
        new ReadinessCheck(CheckNames.Directory, () => _directory.Unreadiness, () => _directory.Notice, needsCare: true),
        new ReadinessCheck(CheckNames.Routing, () => _routing.Router.Unreadiness, () => _routing.Detail),
        new ReadinessCheck(CheckNames.Stores, () => Isolation, () => _proxy.Health.Notice),
        new ReadinessCheck(CheckNames.Relays, () => null, () => _proxy.RelayNotice),
        .. shared is null ? Array.Empty<ReadinessCheck>() : [new ReadinessCheck(CheckNames.SharedCounts, () => null, () => shared.Notice)],
        new ReadinessCheck(CheckNames.Log, () => null, () => (_loggers as LeveledLoggerFactory)?.Notice ?? records()),
    ];

    private HttpTier CreateHttp(StoreTokenSigner? tokens, RedisCounts? shared) => new(
        _config.Http,
        _logins,
        _routing.Router,
        new StoreHttpClientSettings(_tls.Stores.Identity.SettingsFor, (store, user) => StoreTokenFile.Source(_reload.Running.Stores, tokens)(store, user))
        {
            Hold = () => _reload.Running.Limits.Hold,
            Patience = () => _reload.Running.Limits.StoreLogin,
            Claims = _proxy.Claims,
            Sources = host => _reload.Running.Stores.SourcesAt(host, _routing.Router),
        },
        _checks,
        () => new AgentReport(IsDraining ? AgentState.Drain : IsReady ? AgentState.Ready : AgentState.Down),
        _tls.Server is null ? null : _tls.Server.Tls.OptionsFor,
        _loggers,
        _time,
        _proxy.Health,
        OfferedServices.Of(_config.Listeners),
        shared?.SignOuts,
        _httpTransport);

    private AdminServer CreateAdmin(AdminAccess access, KnownProxies? known, NodeWatch watch, AuditTrail audit) => new(
        new IPEndPoint(IPAddress.Parse(_config.Admin.Address), _config.Admin.Port),
        () => access.Token,
        access.Tls,
        new ProxyAdmin(
            _config.Node.Name, _proxy, _directory, _drain, _checks, () => _isStopped, PlanFor, () => _reload.RunAsync(isAsked: true), _routing.Router, _http,
            known, _tls, _transport, watch.Node.Traffic.LastLogins!),
        _loggers,
        _commands,
        new WatchEndpoints(watch, audit, _loggers.CreateLogger("MailProxy.Admin")).Map);

    private async Task StartAsync(bool ownsProcess, CancellationToken cancellationToken)
    {
        ProxyReload.TellWarnings(_config, _logger);

        // If a port is in use, the operator should learn this before the warm-up, which takes seconds.
        SocketActivation.RequireUsed(_given, _config, _transport);
        PortTrial.Require([.. _config.Listeners.Select(listener => listener.EndPoint).Where(endPoint => _given.For(endPoint) is null)]);
        if (_config.Routing.Mode == RoutingMode.Consul)
        {
            await ConsulDatacenter.RequireOwnAsync(_config.Consul, _time, cancellationToken);
        }

        if (ownsProcess)
        {
            // The limit of open files is for the whole process, so nodes that share a process don't check it.
            OpenFiles.CheckProxy(_config, _logger);
        }

        _parts.Add(TelemetryExport.Start(_config.Telemetry, _config.Node.Name, _logger, _time));

        // The node stops before the export ends, so that the last sessions are exported.
        _parts.AtEnd(() => new(StopAsync()));
        await _parts.StartAsync(cancellationToken);
        _logger.LogInformation(
            "Proxy {Name} serves {Listeners} on the {Transport} transport", _config.Node.Name,
            string.Join(", ", Bound.Select(entry => $"{entry.Listener.Name} {entry.Bound}").Concat(HttpAddresses())), _transport.Name);
    }

    // The warm-up runs while the later parts start.
    private async Task StartTlsAndWarmupAsync(CancellationToken cancellationToken)
    {
        await _tls.StartAsync(cancellationToken);

        // With systemd's socket activation, the warm-up is skipped, because clients are already waiting.
        var rehearsal = _given.EndPoints.Any() ? TimeSpan.Zero : _config.Rehearsal;
        _warmup = ProxyWarmup.RunAsync(_config, rehearsal, hasTls: _tls.Server is not null, _logger, _time, cancellationToken);
    }

    private async Task ListenAsync(CancellationToken cancellationToken)
    {
        await RoutingStart.WaitAsync(_routing, _logger, _time, cancellationToken);
        await _warmup;
        await _listeners.OpenAsync(_config.Listeners, cancellationToken);
        _isBound = true;
        _registration = RoutingStart.Register(_config, _http.AdminEndPoint, Bound, _loggers, _time);
    }

    // This method publishes the admin API's address in Consul, so call it only after the API has started.
    private void StartRouting()
    {
        if (_routing is RoutingService consul)
        {
            var url = _admin is null ? null : ProxyAddresses.AdminUrl(_config.Admin, _admin.EndPoint, _config.Node);
            consul.TakePart(new MoveParticipation(_config.Node.Name, ProgramVersion.Text, url), _proxy.Presence);
            consul.CompareReach(_config.Node.Name, _proxy.Health, () => IsReady && !IsDraining, _time);
            consul.Pins.BeforeRemoval(pins => StaleHomes.Forget(pins, consul, _directory, _proxy.Settings.Stores));
            consul.KeepLastGood(_config.Routing.LastGood);
            consul.KeepOnOneServer(
                _config.Node.Name, _config.Routing.Servers, _config.Routing.LastGood, _proxy.ServerProbe, _proxy.UncountedUsersOf);
        }

        (_routing as StaticRouting)?.LoadLocks();
        _routing.Start();
    }

    private string? CertificateNotice(CertificateWatch certificates)
    {
        string[] all =
            [.. _reload.Refusals.Select(refusal => $"{refusal} The previous file stays in use"), .. _tls.Notices.Append(certificates.Notice).OfType<string>()];
        return all.Length == 0 ? null : string.Join("; ", all);
    }

    private DrainPlan PlanFor(TimeSpan? deadline) =>
        new(deadline < Grace ? deadline.Value : Grace, deadline ?? _reload.Running.Drain.Deadline, Patience, LeastRate: 0, "this node drains");

    private async Task StopUsersHttpAsync(TimeSpan grace, TimeSpan deadline)
    {
        if (_http.UserEndPoint is not null)
        {
            await Task.Delay(grace, _time);
            using var limit = new CancellationTokenSource(deadline > grace ? deadline - grace : TimeSpan.Zero, _time);
            await _http.StopUsersAsync(limit.Token);
        }
    }

    private IEnumerable<string> HttpAddresses() =>
        new[] { ("http", _http.UserEndPoint), ("admin", _http.AdminEndPoint), ("agent-check", _http.AgentCheckEndPoint), ("admin API", _admin?.EndPoint) }
            .Where(entry => entry.Item2 is not null)
            .Select(entry => $"{entry.Item1} {entry.Item2}");
}
