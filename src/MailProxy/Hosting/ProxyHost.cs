using MailProxy.Hosting.Draining;
using MailProxy.Hosting.Systemd;
using MailProxy.Http;
using MailProxy.Nodes.Reloading;
using MailProxy.Operations.Admin.SingleProxy;
using MailProxy.Operations.Audit;
using MailProxy.Proxy.Accounts;
using MailProxy.Proxy.Sessions;
using MailProxy.Routing.Consul.Registration;
using Microsoft.AspNetCore.Builder;

namespace MailProxy.Hosting;

/// <summary>A proxy node: puts its parts together, starts them and stops them.</summary>
internal sealed class ProxyHost : INode
{
    // When the node stops, busy sessions have at least 5 seconds to end by themselves.
    private static readonly TimeSpan StopGrace = TimeSpan.FromSeconds(5);

    private readonly NodeParts _parts;
    private readonly ProxyConfig _config;
    private readonly ProxyCore _core;
    private readonly ProxyState _state;
    private readonly HttpTier _http;
    private readonly AdminServer? _admin;
    private readonly AdminExtension? _commands;
    private ProxyRegistration? _registration;
    private bool _hasServedUsers;

    private ProxyHost(
        NodeParts parts, ProxyConfig config, ConfigSource<ProxyConfig>? source, ILoggerFactory loggers, TimeProvider time, IMailTransport? transport = null)
    {
        (_parts, _config) = (parts, config);
        _core = new ProxyCore(parts, config, StartRouting, loggers, time, transport);
        var access = parts.Add(config.Admin.IsOn ? new AdminAccess(config.Admin, _core.Logger, time) : null);
        _state = new ProxyState(parts, _core, access, source);

        // The health checks and the admin API start first, so that they can tell why the node is not ready yet.
        _http = parts.Add(ProxyHttp.Create(_core, _state), (http, stop) => http.StartAsync(stop), isEarly: true);
        ProxyWatches.AddForAccounts(parts, _core, _http);
        var audit = access is null ? null : parts.Add(CreateAudit(config, config.Admin.CommandFile ?? source?.File, time));
        var watch = ProxyWatches.AddForTraffic(parts, _core, _state, access, audit);
        if (access is not null && audit is not null)
        {
            var running = new RunningParts(_core.Directory, _core.Routing);
            _commands = OperatorApi.ExtensionFor(config.Admin, source?.File, () => Running, running, access, audit, loggers, time);
            _admin = parts.Add(CreateAdmin(access, watch!, audit), (admin, stop) => admin.StartAsync(stop), isEarly: true);
        }

        parts.Add(new NodeMetrics(() => _state.IsServing, _core.Routing.Router, _core.Directory, _state.Expiry));
        parts.Add(new MemoryTrim(time));
        parts.Add(new BackgroundLoop(), loop => loop.Run(() => _core.Proxy.Health.Lateness.RunAsync(PassReactorsAsync, loop.Token)));
        parts.Add(new ExtensionProbes(_core, () => Running), probes => probes.Start());
        parts.Add(_state.Listeners, (_, stop) => ListenAsync(stop));
        parts.Add(_state.Reload, reload => reload.Follow());
    }

    public Task Failed { get; } = new TaskCompletionSource().Task;

    public string Status => _state.Status;

    private ProxyConfig Running => _state.Reload.Running;

    // Without a listener for health checks, no load balancer can see that this node is not ready. The node then closes its listeners without waiting.
    private TimeSpan Grace => _http.AdminEndPoint is null && _http.AgentCheckEndPoint is null ? TimeSpan.Zero : Running.Drain.Grace;

    private TimeSpan Patience => Running.Limits.Goodbye is var limit && limit > StopGrace ? limit : StopGrace;

    public IReadOnlyList<(ListenerOptions Listener, EndPoint Bound)> Bound => _state.Listeners.Bound;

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

    public static Task<INode> StartAsync(
        ProxyConfig config, ConfigSource<ProxyConfig>? source, ILoggerFactory loggers, bool ownsLoggers, TimeProvider time, CancellationToken stop) =>
        StartAsync(config, source, loggers, ownsLoggers, time, transport: null, stop);

    /// <param name="transport">Null for the one that the configuration names.</param>
    public static async Task<INode> StartAsync(
        ProxyConfig config, ConfigSource<ProxyConfig>? source, ILoggerFactory loggers, bool ownsLoggers, TimeProvider time, IMailTransport? transport,
        CancellationToken cancellationToken)
    {
        var parts = new NodeParts();
        parts.Add(ownsLoggers ? loggers : null);
        try
        {
            var host = new ProxyHost(parts, config, source, loggers, time, transport);
            await host.StartAsync(ownsProcess: ownsLoggers, cancellationToken);
            return host;
        }
        catch
        {
            await parts.DisposeAsync();
            throw;
        }
    }

    public Task PingAsync() =>
        Task.WhenAll(new[] { _core.Transport, _core.HttpTransport }.OfType<LinuxTransport>().Select(transport => transport.PingAsync()));

    public void Reload() => _ = _state.Reload.RunAsync(isAsked: true);

    public async Task StopAsync()
    {
        if (_state.IsStopped)
        {
            return;
        }

        _state.IsStopped = true;
        _core.Logger.LogInformation("Proxy {Name} stops", _config.Node.Name);

        // The node deregisters from Consul first, so that load balancers stop sending connections before the listeners close.
        if (_registration is not null)
        {
            await _registration.DisposeAsync();
        }

        if (_state.IsBound)
        {
            // Before the HTTP listener for users closes, load balancers need time to notice that the node stops. If a drain is already running, they have
            // noticed, and no wait is needed.
            var grace = _state.Drain.State == DrainState.Serving ? Grace : TimeSpan.Zero;
            await Task.WhenAll(
                _state.Drain.Begin(new DrainPlan(Grace, Running.Drain.Deadline, Patience, Running.Drain.LeastRate, "this node stops")),
                StopUsersHttpAsync(grace, Running.Drain.Deadline),
                _commands?.EndAsync(Running.Drain.Deadline) ?? Task.CompletedTask);
        }

        using var patience = new CancellationTokenSource(StopGrace, _core.Time);
        await _http.StopAsync(patience.Token);
        await (_admin?.StopAsync(patience.Token) ?? Task.CompletedTask);
    }

    public ValueTask DisposeAsync() => _parts.DisposeAsync();

    // The threads for HTTP do not count: no wait for a mail server runs on them. The portable transport has only the thread pool.
    private Task PassReactorsAsync(CancellationToken stop) =>
        _core.Transport is LinuxTransport linux ? linux.FinishRoundsAsync(stop) : Task.CompletedTask;

    private static AuditTrail CreateAudit(ProxyConfig config, string? file, TimeProvider time) =>
        new(config.Node.Name, time, file is null ? null : new AuditFile(ClusterConfiguration.AuditFileOf(config, file)));

    private AdminServer CreateAdmin(AdminAccess access, NodeWatch watch, AuditTrail audit)
    {
        var logger = _core.Loggers.CreateLogger(AdminServer.LogCategory);
        var node = new ProxyAdmin(_core, _state, _http, PlanFor, watch.Node.Traffic.LastLogins!);
        var endPoint = new IPEndPoint(IPAddress.Parse(_config.Admin.Address), _config.Admin.Port);
        return new AdminServer(endPoint, () => access.Token, access.Tls, Map, _core.Loggers, _commands, access.RoleOfNode);

        void Map(WebApplication routes)
        {
            NodeName.Require(routes, _config.Node.Name);
            new AuditEndpoints(audit, logger).Map(routes);
            new LockEndpoints(watch.Node, logger).Map(routes);
            new DirectoryEndpoints(watch.Node, logger).Map(routes);
            new AdminEndpoints(node, logger).Map(routes);
            new WatchEndpoints(watch, audit, logger).Map(routes);
        }
    }

    private async Task StartAsync(bool ownsProcess, CancellationToken cancellationToken)
    {
        _config.LogWarnings(_core.Logger);

        // If a port is in use, the operator should learn this before the warm-up, which takes seconds.
        SocketActivation.RequireUsed(_core.Given, _config, _core.Transport);
        PortTrial.Require([.. _config.Listeners.Select(listener => listener.EndPoint).Where(endPoint => _core.Given.For(endPoint) is null)]);
        if (_config.Routing.Mode == RoutingMode.Consul)
        {
            await ConsulDatacenter.RequireOwnAsync(_config.Consul, _core.Time, cancellationToken);
        }

        if (ownsProcess)
        {
            // The limit of open files is for the whole process, so nodes that share a process don't check it.
            OpenFiles.CheckProxy(_config.MostSessions, _core.Logger);
        }

        _parts.Add(TelemetryExport.Start(_config.Telemetry, _config.Node.Name, _core.Logger, _core.Time));

        // The node stops before the export ends, so that the last sessions are exported.
        _parts.AtEnd(() => new(StopAsync()));
        await _parts.StartAsync(cancellationToken);
        _core.Logger.LogInformation(
            "Proxy {Name} serves {Listeners} on the {Transport} transport", _config.Node.Name,
            string.Join(", ", Bound.Select(entry => $"{entry.Listener.Name} {entry.Bound}").Concat(HttpAddresses())), _core.Transport.Name);
    }

    private async Task ListenAsync(CancellationToken cancellationToken)
    {
        await RoutingStart.WaitAsync(_core.Routing, _core.Logger, _core.Time, cancellationToken);
        await _core.Warmup;
        await _state.Listeners.OpenAsync(_config.Listeners, cancellationToken);
        _state.IsBound = true;
        _registration = RoutingStart.Register(_config, _http.AdminEndPoint, Bound, _core.Loggers, _core.Time);
    }

    // This method publishes the admin API's address in Consul, so call it only after the API has started.
    private void StartRouting()
    {
        if (_core.Routing is RoutingService consul)
        {
            consul.Fix(_config.Stores.FixedStores());
            var url = _admin is null ? null : ProxyAddresses.AdminUrl(_config.Admin, _admin.EndPoint, _config.Node);
            var participation = new MoveParticipation(_config.Node.Name, ProgramVersion.Text, url)
            {
                Group = _config.Node.Group is "" ? null : _config.Node.Group,
                HasOwnUsers = () => Running.Directory.HasLocalCopy(),

                // A reload may add listeners, and sessions outlast a listener that it removes.
                ServesUsers = () => _hasServedUsers |= _state.HasListeners,
                Departure = DepartureAtStop,
            };
            consul.TakePart(participation, _core.Proxy.Presence);
            consul.CompareReach(_config.Node.Name, _core.Proxy.Health, () => _state.IsServing, _core.Time);
            consul.Pins.BeforeRemoval(pins => StaleHomes.Forget(pins, consul, _core.Directory, _core.Proxy.Settings.Stores));
            consul.KeepLastGood(_config.Routing.LastGood);
            consul.Locks.KeepIn(_config.Routing.LastGood.File is { Length: > 0 } routes ? $"{routes}.locks" : _config.Routing.LockFile);
            consul.AskPeersWith((peer, stop) => PeerClient.AskPlacesAsync(Running, peer, _core.Logger, stop));
            consul.KeepOnOneServer(
                _config.Node.Name, _config.Routing.Servers, _config.Routing.LastGood, _core.Proxy.Health, _core.Proxy.UncountedUsersOf);
        }

        // Of a users' file, the review of the configuration has warned already.
        if (_core.Routing is StaticRouting alone && _config.Directory.HasUnseenHomes())
        {
            alone.WarnOfHomeless(_core.Logger);
        }

        (_core.Routing as StaticRouting)?.LoadLocks();
        _core.Routing.Start();
    }

    private ProxyDeparture DepartureAtStop()
    {
        if (Running.Drain.Forget)
        {
            return ProxyDeparture.ForGood;
        }

        return _state.IsBound ? ProxyDeparture.ForAWhile : ProxyDeparture.FailedToStart;
    }

    private DrainPlan PlanFor(TimeSpan? deadline) =>
        new(deadline < Grace ? deadline.Value : Grace, deadline ?? Running.Drain.Deadline, Patience, LeastRate: 0, "this node drains");

    private async Task StopUsersHttpAsync(TimeSpan grace, TimeSpan deadline)
    {
        if (_http.UserEndPoint is not null)
        {
            await Task.Delay(grace, _core.Time);
            using var limit = new CancellationTokenSource(deadline > grace ? deadline - grace : TimeSpan.Zero, _core.Time);
            await _http.StopUsersAsync(limit.Token);
        }
    }

    private IEnumerable<string> HttpAddresses() =>
        new[] { ("http", _http.UserEndPoint), ("admin", _http.AdminEndPoint), ("agent-check", _http.AgentCheckEndPoint), ("admin API", _admin?.EndPoint) }
            .Where(entry => entry.Item2 is not null)
            .Select(entry => $"{entry.Item1} {entry.Item2}");
}
