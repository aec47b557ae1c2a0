using MailProxy.Hosting.Api;
using MailProxy.Hosting.Draining;
using MailProxy.Hosting.Systemd;
using MailProxy.Http;
using MailProxy.Http.Health;
using MailProxy.Proxy.Sessions;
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

    private readonly ProxyConfig _config;
    private readonly ILoggerFactory _loggers;
    private readonly ILogger<ProxyNode> _logger;
    private readonly bool _ownsLoggers;
    private readonly TimeProvider _time;
    private readonly ProxyCertificates _tls;
    private readonly StoreTokenSigner? _tokens;
    private readonly GivenSockets _given = GivenSockets.OfProcess();
    private readonly IMailTransport _transport;
    private readonly LinuxTransport? _httpTransport;
    private readonly RedisCounts? _shared;
    private readonly SwitchingDirectory _directory;
    private readonly IRoutingSource _routing;
    private readonly ConsulRelays? _relays;
    private readonly StoreHealthMonitor _health;
    private readonly ProxyNode _proxy;
    private readonly HttpTier _http;
    private readonly AdminAccess? _access;
    private readonly AdminServer? _admin;
    private readonly AdminExtension? _commands;
    private readonly KnownProxies? _known;
    private readonly NodeListeners _listeners;
    private readonly NodeDrain _drain;
    private readonly ProxyReload _reload;
    private readonly MemoryTrim _trim;
    private readonly CertificateWatch _certificates;
    private readonly NodeMetrics _metrics;
    private readonly AccessLog? _accessLog;
    private readonly IReadinessCheck[] _checks;
    private TelemetryExport? _export;
    private ProxyRegistration? _registration;
    private bool _isBound;
    private bool _isStopped;

    private ProxyHost(ProxyConfig config, ConfigSource<ProxyConfig>? source, ILoggerFactory loggers, bool ownsLoggers, TimeProvider time)
    {
        (_config, _loggers, _ownsLoggers, _time) = (config, loggers, ownsLoggers, time);
        _logger = loggers.CreateLogger<ProxyNode>();
        _tls = new ProxyCertificates(config, loggers, _logger, time);
        _tokens = StoreTokenFile.Signer(config.Stores, _logger, time);
        _transport = TransportFactory.Create(config.Transport, time, _logger, _given);
        if (config.Tls.TicketKeys is not null && _transport is not LinuxTransport)
        {
            _logger.LogWarning("Tls:TicketKeys is not used: on the {Transport} transport each node has ticket keys of its own", _transport.Name);
        }

        if (_transport is LinuxTransport && !string.IsNullOrEmpty(config.Http.Listen))
        {
            // HTTP gets a separate transport with separate threads, because a web request can take much longer than a mail command and would delay mail
            // sessions.
            _httpTransport = new LinuxTransport(time, _logger, mayRing: config.Transport != TransportKind.Epoll) { Given = _given };
        }

        _shared = RedisCounts.Create(config.Shared, loggers, time);
        _directory = new SwitchingDirectory(UserDirectoryFactory.Create(config.Directory, loggers, time, _shared, config.Authentication.MasterSeparator), time);
        _routing = config.Routing.Mode == RoutingMode.Static ? new StaticRouting(config.Routing) : new RoutingService(config.Consul, loggers, time);
        _relays = config.Relay.PoolService.Length == 0 ? null : new ConsulRelays(config.Relay.PoolService, config.Consul, loggers, time);
        _health = new StoreHealthMonitor(config.Stores.Health, _logger, time, Random.Shared);
        var sharedLimits = _shared is null ? null : new SharedLimits(_shared);
        _proxy = new ProxyNode(
            ProxyReload.SettingsOf(config, _tls, _tokens), _transport, _directory, _routing.Router, _logger, time, Random.Shared,
            sharedLimits, _health, sharedLimits, _relays);
        _accessLog = AccessLog.Create(config.AccessLog, config.Node.Name, time);
        if (_accessLog is not null)
        {
            _proxy.RecordSessions(_accessLog.Add);
        }

        if (config.Telemetry.Collector.Length > 0)
        {
            _proxy.TraceLogins(config.Telemetry.TracedLogins);
        }

        _listeners = new NodeListeners(_transport, _proxy, _logger, time);
        _drain = new NodeDrain(_proxy.Sessions, _listeners, time, _logger);
        _trim = new MemoryTrim(time);
        _checks =
        [
            new ReadinessCheck("listeners", () => _isBound ? null : "not bound yet"),
            new ReadinessCheck("drain", () => IsDraining ? "this node is draining" : null),
            new ReadinessCheck("open files", () => OpenFiles.Unreadiness),
            new ReadinessCheck("configuration", () => null, () => _reload?.Notice, needsCare: true),
            new ReadinessCheck("certificates", () => null, CertificateNotice, needsCare: true),
            new ReadinessCheck("directory", () => _directory.Unreadiness, () => _directory.Notice, needsCare: true),
            new ReadinessCheck("routing", () => _routing.Router.Unreadiness, () => _routing.Detail),
            new ReadinessCheck("stores", () => Isolation, () => _health.Notice),
            new ReadinessCheck("relays", () => null, () => _proxy.RelayNotice),
            .. _shared is null ? Array.Empty<ReadinessCheck>() : [new ReadinessCheck("shared counts", () => null, () => _shared.Notice)],
            new ReadinessCheck("log", () => null, () => (loggers as LeveledLoggerFactory)?.Notice ?? _accessLog?.Notice),
        ];
        _http = new HttpTier(
            config.Http,
            _directory,
            _routing.Router,
            new StoreHttpClientSettings(
                _tls.Stores.Identity.SettingsFor, (store, user) => StoreTokenFile.Source(_reload!.Running.Stores, _tokens)(store, user))
            { Hold = () => _reload!.Running.Limits.Hold, Claims = _proxy.Claims },
            _checks,
            () => new AgentReport(IsDraining ? AgentState.Drain : IsReady ? AgentState.Ready : AgentState.Down),
            _tls.Server is null ? null : _tls.Server.Tls.OptionsFor,
            loggers,
            time,
            _health,
            OfferedServices.Of(config.Listeners),
            _shared?.SignOuts,
            _httpTransport);
        _access = config.Admin.IsOn ? new AdminAccess(config.Admin, _logger, time) : null;
        _certificates = new CertificateWatch(UsedCertificates.Of(_tls.Server, _tls.Stores.Identity, _access), _logger, time);
        _metrics = new NodeMetrics(() => IsReady && !IsDraining, _routing.Router, _directory, _certificates);
        _reload = new ProxyReload(
            config, source, new ReloadParts(_tls, _tokens, _access, _routing, _directory, _shared, _proxy, _listeners, () => IsDraining, loggers), time,
            _logger);
        if (_access is not null)
        {
            _known = config.Routing.Mode == RoutingMode.Consul ? new KnownProxies(config.Consul, time) : null;
            _commands = OperatorApi.ExtensionFor(config.Admin, source?.File, () => _reload.Running, new(_directory, _routing), _access, loggers, time);
            _admin = new AdminServer(
                new IPEndPoint(IPAddress.Parse(config.Admin.Address), config.Admin.Port),
                () => _access.Token,
                _access.Tls,
                new ProxyAdmin(
                    config.Node.Name, _proxy, _directory, _drain, _checks, () => _isStopped, PlanFor, () => _reload.RunAsync(isAsked: true), _routing.Router,
                    _http, _known, _tls, _transport),
                loggers,
                _commands);
        }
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
        await using var host = new ProxyHost(config, null, NullLoggerFactory.Instance, ownsLoggers: false, TimeProvider.System);
    }

    private static async Task<INode> StartAsync(
        ProxyConfig config, ConfigSource<ProxyConfig>? source, ILoggerFactory loggers, bool ownsLoggers, TimeProvider time, CancellationToken cancellationToken)
    {
        ProxyHost? host = null;
        try
        {
            host = new ProxyHost(config, source, loggers, ownsLoggers, time);
            await host.StartAsync(cancellationToken);
            return host;
        }
        catch
        {
            await (host?.DisposeAsync() ?? ValueTask.CompletedTask);
            if (host is null && ownsLoggers)
            {
                loggers.Dispose();
            }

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

    public async ValueTask DisposeAsync()
    {
        await StopAsync();
        await _reload.DisposeAsync();
        await _listeners.DisposeAsync();
        _trim.Dispose();
        _export?.Dispose();
        _metrics.Dispose();
        _certificates.Dispose();
        await _http.DisposeAsync();
        await (_admin?.DisposeAsync() ?? ValueTask.CompletedTask);
        _access?.Dispose();
        await ((_routing as RoutingService)?.LeaveServersAsync() ?? ValueTask.CompletedTask);
        _proxy.Dispose();
        _health.Dispose();

        // The transport is disposed after everything that opens connections.
        (_transport as IDisposable)?.Dispose();
        _httpTransport?.Dispose();
        _accessLog?.Dispose();
        await _tls.DisposeAsync();
        _tokens?.Dispose();
        await (_known?.DisposeAsync() ?? ValueTask.CompletedTask);
        await _routing.DisposeAsync();
        await (_relays?.DisposeAsync() ?? ValueTask.CompletedTask);
        await _directory.DisposeAsync();
        await (_shared?.DisposeAsync() ?? ValueTask.CompletedTask);
        if (_ownsLoggers)
        {
            _loggers.Dispose();
        }
    }

    private async Task StartAsync(CancellationToken cancellationToken)
    {
        ProxyReload.TellWarnings(_config, _logger);

        // If a port is in use, the operator should learn this before the warm-up, which takes seconds.
        SocketActivation.RequireUsed(_given, _config, _transport);
        PortTrial.Require([.. _config.Listeners.Select(listener => listener.EndPoint).Where(endPoint => _given.For(endPoint) is null)]);
        if (_config.Routing.Mode == RoutingMode.Consul)
        {
            await ConsulDatacenter.RequireOwnAsync(_config.Consul, _time, cancellationToken);
        }

        if (_ownsLoggers)
        {
            // The limit of open files is for the whole process, so nodes that share a process don't check it.
            OpenFiles.CheckProxy(_config, _logger);
        }

        _export = TelemetryExport.Start(_config.Telemetry, _config.Node.Name, _logger, _time);

        // The health checks start first, so that they can tell why the node is not ready yet.
        await _http.StartAsync(cancellationToken);
        await (_admin?.StartAsync(cancellationToken) ?? Task.CompletedTask);
        await _tls.StartAsync(cancellationToken);

        // With systemd's socket activation, the warm-up is skipped, because clients are already waiting.
        var rehearsal = _given.EndPoints.Any() ? TimeSpan.Zero : _config.Rehearsal;
        var warmup = ProxyWarmup.RunAsync(_config, rehearsal, hasTls: _tls.Server is not null, _logger, _time, cancellationToken);
        await (_shared?.StartAsync() ?? Task.CompletedTask);
        await _directory.StartAsync(cancellationToken);
        TakePart();
        _routing.Start();
        _relays?.Start();
        await RoutingStart.WaitAsync(_routing, _logger, _time, cancellationToken);
        await warmup;
        await _listeners.OpenAsync(_config.Listeners, cancellationToken);
        _isBound = true;
        _registration = RoutingStart.Register(_config, _http.AdminEndPoint, Bound, _loggers, _time);
        _reload.Follow();
        _logger.LogInformation(
            "Proxy {Name} serves {Listeners} on the {Transport} transport", _config.Node.Name,
            string.Join(", ", Bound.Select(entry => $"{entry.Listener.Name} {entry.Bound}").Concat(HttpAddresses())), _transport.Name);
    }

    // This method publishes the admin API's address in Consul, so call it only after the API has started.
    private void TakePart()
    {
        if (_routing is RoutingService consul)
        {
            var url = _admin is null ? null : ProxyAddresses.AdminUrl(_config.Admin, _admin.EndPoint, _config.Node);
            consul.TakePart(new MoveParticipation(_config.Node.Name, ProgramVersion.Text, url), _proxy.Presence);
            consul.CompareReach(_config.Node.Name, _health, () => IsReady && !IsDraining, _time);
            consul.KeepLastGood(_config.Routing.LastGood);
            consul.KeepOnOneServer(
                _config.Node.Name, _config.Routing.Servers, _config.Routing.LastGood, _proxy.ServerProbe, _proxy.UncountedUsersOf);
            _known?.Start();
        }
    }

    private string? CertificateNotice()
    {
        string[] all =
            [.. _reload.Refusals.Select(refusal => $"{refusal} The previous file stays in use"), .. _tls.Notices.Append(_certificates.Notice).OfType<string>()];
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
