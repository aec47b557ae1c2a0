using MailProxy.Directory.Providers.Static;
using MailProxy.Proxy.Login.Authenticate;
using MailProxy.Proxy.Sessions;

namespace MailProxy.Warmup;

/// <summary>Warms up every protocol of a proxy. The warm-up has its own listeners on free ports, its own directory and a fake store.</summary>
internal sealed class ProxyWarmup : WarmupRunner
{
    private const string Host = "localhost";

    private readonly WarmupStore _store;
    private readonly IMailTransport _transport;
    private readonly StaticUserDirectory _directory = new(new StaticDirectoryOptions { Password = $"{{PLAIN}}{WarmupScript.Password}" });
    private readonly StaticRouting _routing;
    private readonly ProxyNode _node;
    private readonly AccessLog? _accessLog;

    private ProxyWarmup(IMailTransport transport, WarmupStore store, StaticStoreOptions address, bool hasTls, bool hasAccessLog, TimeProvider time)
    {
        (_transport, _store) = (transport, store);
        _routing = new StaticRouting(new RoutingOptions { Mode = RoutingMode.Static, Stores = [address] });
        var (server, client) = hasTls ? CreateTls(time.GetUtcNow()) : default;
        var settings = new ProxySettings(
            Host, server, ClearTextPolicy.Always, new LimitOptions(), new StoreLegOptions { Login = StoreLoginMethod.Password },
            new StoreTlsIdentity(null, null),
            Master: null, new RelayOptions());
        _node = new ProxyNode(settings, _transport, _directory, _routing, NullLogger<ProxyNode>.Instance, time, Random.Shared);
        if (hasAccessLog)
        {
            _accessLog = AccessLog.Discarding(Host, time);
            _node.RecordSessions(_accessLog.Add);
        }

        foreach (var script in WarmupScript.ForProxy.Where(script => hasTls || !script.IsEncrypted))
        {
            var listener = new ListenerOptions
            {
                Protocol = script.Protocol,
                Address = IPAddress.Loopback.ToString(),
                Port = 0,
                Tls = script.IsEncrypted ? ListenerTlsMode.Implicit : ListenerTlsMode.None,
            };
            Add(_transport, (served, stop) => _node.ServeAsync(served, listener, stop), script, client, time);
        }
    }

    /// <param name="limit">Maximum duration; zero for no warm-up.</param>
    public static Task RunAsync(ProxyConfig config, TimeSpan limit, bool hasTls, ILogger logger, TimeProvider time, CancellationToken cancellationToken)
    {
        if (limit > TimeSpan.Zero)
        {
            logger.LogInformation("Warming up for at most {Seconds:0.##} s, then listening", limit.TotalSeconds);
        }

        return RunAsync(() => OpenAsync(config, hasTls, time), limit, logger, time, cancellationToken);
    }

    public override async ValueTask DisposeAsync()
    {
        await base.DisposeAsync();
        await _store.DisposeAsync();
        (_transport as IDisposable)?.Dispose();
        _node.Dispose();
        _accessLog?.Dispose();
        await _routing.DisposeAsync();
        await _directory.DisposeAsync();
    }

    private static async Task<WarmupRunner> OpenAsync(ProxyConfig config, bool hasTls, TimeProvider time)
    {
        var transport = TransportFactory.Create(config.Transport, time, NullLogger.Instance);
        var store = new WarmupStore(transport, time);
        try
        {
            return new ProxyWarmup(transport, store, await store.StartAsync(), hasTls, hasAccessLog: config.AccessLog.Target.Length > 0, time);
        }
        catch
        {
            await store.DisposeAsync();
            (transport as IDisposable)?.Dispose();
            throw;
        }
    }

    // Creates a CA and a certificate in memory, only for the warm-up. The test client might not trust the proxy's real certificate.
    private static (ServerTls Server, TlsClientSettings Client) CreateTls(DateTimeOffset now)
    {
        var (from, to) = (now.AddDays(-1), now.AddDays(1));
        var issuer = CertificateIssuer.Create("rehearsal", from, to);
        return (new ServerTls(new TlsServerSettings([issuer.IssueServer(Host, [Host], [], from, to)], [])), new TlsClientSettings(Host, [issuer.Root], null));
    }
}
