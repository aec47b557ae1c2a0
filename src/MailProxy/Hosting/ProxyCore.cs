using MailProxy.Directory.Pipeline.Access;
using MailProxy.Proxy.Accounts;
using MailProxy.Proxy.Attempts;
using MailProxy.Proxy.History;
using MailProxy.Proxy.Traffic;
using MailProxy.Routing.Consul.Feeds;
using MailProxy.Routing.Health;
using MailProxy.Warmup;

namespace MailProxy.Hosting;

/// <summary>Builds the parts of a proxy that sessions need: certificates, directory, routing, records and transports.</summary>
internal sealed class ProxyCore
{
    private readonly UserSample _knownUsers;

    /// <param name="startRouting">Called when it is the turn of <see cref="Routing"/> to start.</param>
    /// <param name="transport">Null for the one that the configuration names.</param>
    public ProxyCore(NodeParts parts, ProxyConfig config, Action startRouting, ILoggerFactory loggers, TimeProvider time, IMailTransport? transport)
    {
        (Config, Loggers, Time) = (config, loggers, time);
        Logger = loggers.CreateLogger<ProxyNode>();
        Certificates = parts.Add(new ProxyCertificates(config, loggers, Logger, time, () => Directory!), (_, stop) => StartTlsAndWarmupAsync(stop));
        Tokens = parts.Add(StoreTokenFile.Signer(config.Stores, Logger, time));
        Shared = parts.Add(RedisCounts.Create(config.Shared, loggers, time), (counts, _) => counts!.StartAsync());
        var saved = parts.Add(
            config.History.Folder.Length == 0 ? null : new SuccessFile(config.History.Folder, config.Node.Name, Logger, time), file => file!.Start());
        _knownUsers = new(saved?.Memory ?? SuccessMemory.Empty());
        var isAsked = config.Admin.IsOn || !string.IsNullOrEmpty(config.Http.Admin) || config.Telemetry.Collector.Length > 0;
        Traffic = isAsked ? new TrafficTally(time) { LastLogins = config.Admin.IsOn ? new(time) : null } : null;
        Directory = parts.Add(new SwitchingDirectory(CreateDirectory(config), time), StartDirectoryAsync);
        var relays = parts.Add(
            config.Relay.PoolService.Length == 0 ? null : new ConsulRelays(config.Relay.PoolService, config.Consul, loggers, time), pool => pool!.Start());
        Routing = parts.Add<IRoutingSource>(
            config.Routing.Mode == RoutingMode.Static ? new StaticRouting(config.Routing) : new RoutingService(config.Consul, loggers, time),
            _ => startRouting());
        Known = parts.Add(config.Admin.IsOn && Routing is RoutingService ? new KnownProxies(config.Consul, time) : null, proxies => proxies!.Start());
        AccessLog = parts.Add(AccessLog.Create(config.AccessLog, config.Node.Name, loggers.CreateLogger("MailProxy.Proxy"), time));
        History = parts.Add(config.History.Folder.Length == 0 ? null : new MailHistory(config.History, config.Node.Name, time));
        Blocked = parts.Add(new BlockedNetworks(config.Limits.BlockedNetworksFile, Logger, time));
        Logins = new LockingDirectory(Directory, Routing.Router);

        // The transports come before everything that opens connections. HTTP gets a separate transport with separate threads, because a web request can take
        // much longer than a mail command and would delay mail sessions.
        Transport = transport ?? parts.Add(TransportFactory.Create(config.Transport, time, Logger, Given));
        HttpTransport = parts.Add(Transport is LinuxTransport && !string.IsNullOrEmpty(config.Http.Listen)
            ? new LinuxTransport(time, Logger, mayRing: config.Transport != TransportKind.Epoll) { Given = Given }
            : null);
        Proxy = AddProxy(parts, relays);
        parts.AtEnd(() => (Routing as RoutingService)?.LeaveServersAsync() ?? ValueTask.CompletedTask);
    }

    /// <summary>The configuration at the start. A reload does not change it.</summary>
    public ProxyConfig Config { get; }

    public ILoggerFactory Loggers { get; }

    public ILogger<ProxyNode> Logger { get; }

    public TimeProvider Time { get; }

    public ProxyCertificates Certificates { get; }

    public StoreTokenSigner? Tokens { get; }

    public RedisCounts? Shared { get; }

    /// <summary>Null if the node has neither an admin API nor metrics, so that nobody can ask for its problems.</summary>
    public TrafficTally? Traffic { get; }

    public SwitchingDirectory Directory { get; }

    /// <summary>The directory as logins see it: locked users are refused.</summary>
    public LockingDirectory Logins { get; }

    public IRoutingSource Routing { get; }

    /// <summary>The proxies that Consul lists; null without Consul or without an admin API.</summary>
    public KnownProxies? Known { get; }

    public AccessLog? AccessLog { get; }

    public MailHistory? History { get; }

    public BlockedNetworks Blocked { get; }

    public IMailTransport Transport { get; }

    public LinuxTransport? HttpTransport { get; }

    public ProxyNode Proxy { get; }

    public GivenSockets Given { get; } = GivenSockets.OfProcess();

    public Task Warmup { get; private set; } = Task.CompletedTask;

    public IDirectoryProvider CreateDirectory(ProxyConfig config) =>
        UserDirectoryFactory.Create(
            config.Directory, Loggers, Time, Shared, config.Authentication.MasterSeparator, Traffic,
            (user, request, stop) => Proxy.TryAtStoreAsync(user, request, stop), _knownUsers);

    private ProxyNode AddProxy(NodeParts parts, ConsulRelays? relays)
    {
        if (Config.Tls.TicketKeys is not null && Transport is not LinuxTransport)
        {
            Logger.LogWarning("Tls:TicketKeys is not used: on the {Transport} transport each node has ticket keys of its own", Transport.Name);
        }

        var health = parts.Add(new StoreHealthMonitor(Config.Stores.Health, Logger, Time, Random.Shared));
        var limits = Shared is null ? null : new SharedLimits(Shared);
        var proxy = parts.Add(new ProxyNode(
            ProxyReload.SettingsOf(Config, this), Transport, Logins, Routing.Router, Logger, Time, Random.Shared,
            new SharedParts(limits, health, limits, relays) { KnownUsers = _knownUsers }));
        proxy.RecordTraffic(Traffic, History);
        if (AccessLog is not null)
        {
            proxy.RecordSessions(AccessLog.Add);
        }

        if (Config.Telemetry.Collector.Length > 0)
        {
            proxy.TraceLogins(Config.Telemetry.TracedLogins);
        }

        return proxy;
    }

    private async Task StartDirectoryAsync(SwitchingDirectory directory, CancellationToken stop)
    {
        await directory.StartAsync(stop);
        await Certificates.StartCustomersAsync(stop);
    }

    // The warm-up runs while the later parts start.
    private async Task StartTlsAndWarmupAsync(CancellationToken cancellationToken)
    {
        await Certificates.StartAsync(cancellationToken);

        // With systemd's socket activation, the warm-up is skipped, because clients are already waiting.
        var rehearsal = Given.EndPoints.Any() ? TimeSpan.Zero : Config.Rehearsal;
        Warmup = ProxyWarmup.RunAsync(Config, rehearsal, hasTls: Certificates.Server is not null, Logger, Time, cancellationToken);
    }
}
