using MailProxy.Directory.Providers.Static;
using MailProxy.Proxy.Login.Authenticate;
using MailProxy.Proxy.Sessions;

namespace MailProxy.Warmup;

/// <summary>Warms up every protocol of a proxy. The warm-up has its own listeners on free ports, its own directory and a fake store.</summary>
internal sealed class ProxyWarmup : IAsyncDisposable
{
    private const string Host = "localhost";

    private readonly WarmupRunner _runner = new();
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

        foreach (var script in WarmupScript.All.Where(script => hasTls || !script.IsEncrypted))
        {
            var listener = new ListenerOptions
            {
                Protocol = script.Protocol,
                Address = IPAddress.Loopback.ToString(),
                Port = 0,
                Tls = script.IsEncrypted ? ListenerTlsMode.Implicit : ListenerTlsMode.None,
            };
            _runner.Add(_transport, (served, stop) => _node.ServeAsync(served, listener, stop), script, client, time);
        }
    }

    /// <summary>
    /// Runs sessions until the JIT compiler has nothing more to do, or the time limit is reached. Errors are logged and never thrown, because a failed warm-up
    /// only makes the node slower for some seconds.
    /// </summary>
    /// <param name="limit">Maximum duration; zero for no warm-up.</param>
    public static async Task RunAsync(ProxyConfig config, TimeSpan limit, bool hasTls, ILogger logger, TimeProvider time, CancellationToken cancellationToken)
    {
        if (limit <= TimeSpan.Zero)
        {
            return;
        }

        logger.LogInformation("Warming up for at most {Seconds:0.##} s, then listening", limit.TotalSeconds);
        var began = time.GetTimestamp();
        using var end = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        end.CancelAfter(limit);
        try
        {
            int sessions;
            await using (var warmup = await OpenAsync(config, hasTls, time))
            {
                sessions = await warmup._runner.RunAsync(time, end.Token);
            }

            FreeMemory();
            logger.LogInformation("Warmed up with {Sessions} sessions in {Seconds:0.0} s", sessions, time.GetElapsedTime(began).TotalSeconds);
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            FreeMemory();
            logger.LogInformation("The warm-up ended at its limit of {Seconds:0.0} s (Rehearsal)", limit.TotalSeconds);
        }
        catch (Exception exception)
            when (exception is IOException or UnauthorizedAccessException or InvalidDataException or System.Net.Sockets.SocketException
                or ListenFailedException)
        {
            logger.LogWarning("The warm-up failed, so the first seconds will be slower: {Reason}", exception.Message);
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _runner.DisposeAsync();
        await _store.DisposeAsync();
        (_transport as IDisposable)?.Dispose();
        _node.Dispose();
        _accessLog?.Dispose();
        await _routing.DisposeAsync();
        await _directory.DisposeAsync();
    }

    private static void FreeMemory()
    {
        UnusedMemory.Compact();
        UnusedMemory.ReleaseNative();
    }

    private static async Task<ProxyWarmup> OpenAsync(ProxyConfig config, bool hasTls, TimeProvider time)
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
