using MailProxy.Http.Metrics;
using MailProxy.Logging;
using MailProxy.Nodes.Configuration;
using MailProxy.Nodes.Reloading;
using MailProxy.Routing.Catalog;
using MailProxy.Routing.Consul.Registration;
using MailProxy.Store.Access;
using MailProxy.Store.Access.Tokens;
using MailProxy.Store.Engine.Transfer;
using MailProxy.Store.Http;
using MailProxy.Store.Imap;
using MailProxy.Store.Lmtp;
using MailProxy.Store.ManageSieve;
using MailProxy.Store.Mime;
using MailProxy.Store.Moves;
using MailProxy.Store.Pop3;
using MailProxy.Transport;
using MailProxy.Transport.Linux;
using MailProxy.Transport.Portable;
using MailProxy.Transport.Serving;
using Microsoft.AspNetCore.Connections;
using Microsoft.Extensions.Logging.Abstractions;

namespace MailProxy.Store.Hosting;

/// <summary>A node of the reference store with all its parts: storage, servers and registration in Consul.</summary>
internal sealed class StoreHost : INode
{
    private static readonly TimeSpan StopGrace = TimeSpan.FromSeconds(5);

    private readonly NodeParts _parts = new();
    private readonly List<ConnectionServer> _servers = [];
    private readonly List<StoreHttpServer> _https = [];
    private readonly Dictionary<StoreService, int> _ports = [];
    private readonly StoreConfig _config;
    private readonly ILoggerFactory _loggers;
    private readonly ILogger<StoreHost> _logger;
    private readonly bool _ownsLoggers;
    private readonly TimeProvider _time;
    private readonly ConfigSource<StoreConfig>? _source;
    private StoreReload? _reload;
    private IMailTransport? _sharedTransport;
    private ServerTlsFiles? _tls;
    private CertificateWatch? _certificates;
    private StoreTokenVerifier? _tokens;
    private StoreEngine? _engine;
    private IdentityGuard? _identity;
    private ServingNode? _pair;
    private StoreMoves? _moves;
    private StoreRegistration? _registration;
    private bool _isStopped;

    private StoreHost(StoreConfig config, ConfigSource<StoreConfig>? source, ILoggerFactory loggers, bool ownsLoggers, TimeProvider time)
    {
        (_config, _source, _loggers, _ownsLoggers, _time) = (config, source, loggers, ownsLoggers, time);
        _logger = loggers.CreateLogger<StoreHost>();
        _parts.Add(ownsLoggers ? loggers : null);
    }

    public Task Failed => Task.WhenAny(_registration!.NameTaken, _engine!.MustRestart);

    public string Status =>
        string.Join(
            "; ",
            new[] { $"{_servers.Sum(server => server.Count)} sessions", _reload?.Notice, _certificates?.Notice, _pair?.Trouble, _identity?.Notice }
                .OfType<string>());

    /// <summary>Starts a store from its configuration file. The store reads the file again when it changes.</summary>
    public static async Task<INode> StartAsync(StoreConfig config, ConfigSource<StoreConfig> source, CancellationToken cancellationToken) =>
        await StartAsync(config, source, LoggingSetup.Create(config.Log), ownsLoggers: true, TimeProvider.System, cancellationToken);

    /// <summary>
    /// Starts a store in a process that it shares with other nodes. If <paramref name="source"/> is null, the store never reads its configuration again.
    /// </summary>
    /// <param name="pair">For a store that runs on two nodes (a pair): this node's storage, which is already open. The caller disposes it.</param>
    public static async Task<StoreHost> StartAsync(
        StoreConfig config, ConfigSource<StoreConfig>? source, ILoggerFactory loggers, bool ownsLoggers, TimeProvider time, CancellationToken cancellationToken,
        ServingNode? pair = null)
    {
        var host = new StoreHost(config, source, loggers, ownsLoggers, time) { _pair = pair };
        try
        {
            await host.StartAsync(cancellationToken);
            return host;
        }
        catch
        {
            await host.DisposeAsync();
            throw;
        }
    }

    /// <summary>Checks whether a store could start: reads all files that it needs, except the mail. Throws if a file cannot be used.</summary>
    public static void Try(StoreConfig config)
    {
        using var tokens = VerifierOf(config, NullLogger.Instance, TimeProvider.System);
        _ = new StoreAccess(config.Access, tokens);
        using var tls = config.UsesTls ? new ServerTlsFiles(config.Tls, NullLogger.Instance, TimeProvider.System) : null;
        using var pulls = StoreClients.MoveClient(config);
    }

    /// <summary>Waits until this store is registered in Consul, even if Consul does not answer for a long time.</summary>
    public Task RegisteredAsync(CancellationToken cancellationToken) => _registration!.RegisteredAsync(cancellationToken);

    public Task PingAsync() => (_sharedTransport as LinuxTransport)?.PingAsync() ?? Task.CompletedTask;

    public void Reload() => _ = _reload?.RunAsync(isAsked: true);

    public async Task StopAsync()
    {
        if (_isStopped)
        {
            return;
        }

        _isStopped = true;
        _logger.LogInformation("Store {Name} stops", _config.Node.Name);
        await (_reload?.DisposeAsync() ?? ValueTask.CompletedTask);
        if (_registration is not null)
        {
            await _registration.DisposeAsync();
        }

        await (_identity?.DisposeAsync() ?? ValueTask.CompletedTask);
        await Task.WhenAll(_servers.Select(server => server.StopAsync(StopGrace)));
        if (_https.Count > 0)
        {
            // The copying of users' mail is stopped before the HTTP servers, because some HTTP requests wait until the copying has ended.
            await (_moves?.StopAsync() ?? Task.CompletedTask);
            await Task.WhenAll(_https.Select(server => server.StopAsync()));
        }
    }

    public async ValueTask DisposeAsync()
    {
        await StopAsync();
        await _parts.DisposeAsync();
    }

    // Each part starts when it is created, because the next ones need it open.
    private async Task StartAsync(CancellationToken cancellationToken)
    {
        _config.LogWarnings(_logger);
        _identity = new(_config, _logger, _time);

        // Both may wait for Consul, so they run together. A second process with this name is told first, because its folder must not be adopted.
        var name = StoreRegistration.RequireNameAsync(_config.Consul, Registration(ConfiguredPorts()), cancellationToken);
        var folder = _identity.LookAsync(cancellationToken);
        await Task.WhenAll(name, folder).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await name;
        await folder;
        if (_ownsLoggers)
        {
            OpenFiles.CheckStore(_logger);
        }

        // A node of a pair has its listener already while it is the standby.
        if (_pair is null && _config.Metrics.EndPoint is { } metrics)
        {
            await _parts.Add(new MetricsListener(metrics, _loggers)).StartAsync(cancellationToken);
        }

        _engine = _pair?.Engine ?? _parts.Add(await StoreEngine.OpenAsync(_config.Store, new MimeKitMessageAnalyzer(), _logger, _time, cancellationToken));
        await _identity.StartAsync(_engine, cancellationToken);
        _tokens = _parts.Add(VerifierOf(_config, _logger, _time));
        var access = new StoreAccess(_config.Access, _tokens);
        _moves = _parts.Add(new StoreMoves(
            _engine, _config.Moves, _config.Node.Name, () => StoreClients.MoveClient(_reload?.Running ?? _config), _loggers.CreateLogger<StoreMoves>(),
            _time));
        _moves.Start();
        _tls = _parts.Add(_config.UsesTls ? new ServerTlsFiles(_config.Tls, _logger, _time) : null);
        UsedCertificate[] used =
            [.. UsedCertificates.OfServer(_tls), UsedCertificates.OfClientFile("Moves:ClientCertificate", _config.Moves.ClientCertificate)];
        _certificates = _parts.Add(new CertificateWatch(used, _logger, _time));
        _reload = new StoreReload(_config, _source, _tls, _tokens, access, _loggers, _time, _logger);
        foreach (var listener in _config.Listeners)
        {
            if (listener.Protocol == StoreProtocol.Http)
            {
                var tls = listener.Tls == ListenerTlsMode.Implicit ? _tls?.Tls : null;
                var server = new StoreHttpServer(EndPointOf(listener), _config.Node.Name, _engine, access, tls, _loggers, _moves);
                _https.Add(server);
                await server.StartAsync(cancellationToken);
                _ports[StoreService.Http] = server.Port;
                continue;
            }

            await BindAsync(listener, access, cancellationToken);
        }

        _parts.Add(DeskServer.TryStart(_engine));
        if (_config.Metrics.EndPoint is not null)
        {
            _parts.Add(new NodeMetrics(_certificates));
            _parts.Add(new EngineMetrics(_engine, () => _servers.Sum(server => server.Count), _pair is null ? null : () => _pair.Trouble is null));
        }

        _registration = Register();
        _reload.Follow();
        _logger.LogInformation("Store {Name} serves {Ports}", _config.Node.Name, string.Join(", ", _ports.Select(port => $"{port.Key} {port.Value}")));
    }

    private async Task BindAsync(StoreListenerOptions listener, StoreAccess access, CancellationToken cancellationToken)
    {
        var startTls = listener.Tls == ListenerTlsMode.StartTls ? _tls?.Tls : null;

        // The Linux transport has only a few threads, which must never wait for the disk. LMTP and POP3 sessions switch to the thread pool before disk I/O, so
        // they may use that transport. Sessions of other protocols do not switch.
        var transport = listener.Protocol is StoreProtocol.Lmtp or StoreProtocol.Pop3
            ? _sharedTransport ??= _parts.Add(TransportFactory.Create(_config.Transport, _time, _logger))
            : new PortableTransport(_time);
        var server = new ConnectionServer(
            transport,
            EndPointOf(listener),
            ServerFor(listener, access, startTls),
            new ConnectionServerOptions { ImplicitTls = listener.Tls == ListenerTlsMode.Implicit ? _tls?.Tls : null },
            _logger,
            _time);
        _servers.Add(_parts.Add(server));
        await server.BindAsync(cancellationToken);
        _ports[ServiceOf(listener)] = ((IPEndPoint)server.BoundEndPoint).Port;
    }

    private IPEndPoint EndPointOf(StoreListenerOptions listener) =>
        IPv6OnlyEndPoint.Beside(listener.EndPoint, _config.Listeners.Select(other => other.EndPoint));

    private Func<ConnectionContext, CancellationToken, Task> ServerFor(StoreListenerOptions listener, StoreAccess access, ServerTls? startTls)
    {
        var (host, limit) = (_config.Node.HostName, _config.Store.MaxMessageOctets);
        return listener.Protocol switch
        {
            StoreProtocol.Imap =>
                new ImapServer(
                    _engine!, access, new ImapServerOptions { HostName = host, StartTls = startTls, MessageLimit = limit }, _logger, _time).ServeAsync,
            StoreProtocol.Pop3 => new Pop3Server(
                _engine!, access, new Pop3ServerOptions { HostName = host, StartTls = startTls, Logins = _config.Pop3 }, _logger, _time).ServeAsync,
            StoreProtocol.Sieve => new ManageSieveServer(_engine!, access, startTls, _logger, _time).ServeAsync,
            _ => new LmtpServer(
                _engine!, access, new LmtpServerOptions { HostName = host, StartTls = startTls, MessageSizeLimit = limit }, _logger, _time).ServeAsync,
        };
    }

    private StoreRegistration Register()
    {
        var registration = new StoreRegistration(_config.Consul, Registration(_ports), _loggers, _time);
        registration.Start();
        return registration;
    }

    private StoreRegistrationOptions Registration(IReadOnlyDictionary<StoreService, int> ports) => new()
    {
        StoreId = _config.Node.Name,
        Address = _config.Node.ReachableAddress,
        Ports = ports,
        Warnings = () => [.. FindWarnings()],
        Admit = _identity!.AdmitAsync,
        Term = _pair?.Term ?? 0,
        IsExclusive = true,
        Listening = [.. _servers.Select(server => (IPEndPoint)server.BoundEndPoint)],
        Tls = TlsMode(),
        Login = _config.Access.TrustedClients.Count > 0 ? "external" : _tokens is not null ? "token" : "master",
    };

    private IEnumerable<StoreWarning> FindWarnings()
    {
        if (_engine!.Examine() is { } engine)
        {
            yield return engine;
        }

        if (OpenFiles.Trouble is { } files)
        {
            yield return new(StoreWarningCode.NoFileDescriptors, files);
        }

        if (_pair?.Trouble is { } pair)
        {
            yield return new(StoreWarningCode.NoStandby, pair);
        }

        if (_certificates?.Notice is { } certificates)
        {
            yield return new(StoreWarningCode.CertificateEnds, certificates);
        }
    }

    private Dictionary<StoreService, int> ConfiguredPorts()
    {
        var ports = new Dictionary<StoreService, int>();
        foreach (var listener in _config.Listeners)
        {
            ports[ServiceOf(listener)] = listener.EndPoint.Port;
        }

        return ports;
    }

    // IMAP and POP3 with implicit TLS are separate services: Imaps and Pop3s.
    private static StoreService ServiceOf(StoreListenerOptions listener) => (listener.Protocol, listener.Tls) switch
    {
        (StoreProtocol.Imap, ListenerTlsMode.Implicit) => StoreService.Imaps,
        (StoreProtocol.Imap, _) => StoreService.Imap,
        (StoreProtocol.Pop3, ListenerTlsMode.Implicit) => StoreService.Pop3s,
        (StoreProtocol.Pop3, _) => StoreService.Pop3,
        (StoreProtocol.Http, _) => StoreService.Http,
        (StoreProtocol.Sieve, _) => StoreService.Sieve,
        _ => StoreService.Lmtp,
    };

    // In Consul, a store has only one TLS mode for all its ports. The store registers the mode of its least secure listener, so that proxies can use every
    // port.
    private StoreTlsMode TlsMode()
    {
        var modes = _config.Listeners.Where(listener => listener.Protocol != StoreProtocol.Http).Select(listener => listener.Tls).Distinct().ToList();
        return modes switch
        {
            [ListenerTlsMode.Implicit] or [] => StoreTlsMode.Implicit,
            _ when modes.Contains(ListenerTlsMode.None) => StoreTlsMode.None,
            _ => StoreTlsMode.StartTls,
        };
    }

    private static StoreTokenVerifier? VerifierOf(StoreConfig config, ILogger logger, TimeProvider time) => config.Access.TokenKeysFile.Length == 0
        ? null
        : new StoreTokenVerifier(config.Access.TokenKeysFile, config.Access.TokenIssuer, config.Node.Name, logger, time);
}
