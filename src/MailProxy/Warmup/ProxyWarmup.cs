using MailProxy.Directory.Providers.Static;
using MailProxy.Proxy.Login.Authenticate;
using MailProxy.Proxy.Sessions;

namespace MailProxy.Warmup;

/// <summary>Warms up every protocol of a proxy, with its own listeners on free ports, its own directory and a fake store.</summary>
internal sealed class ProxyWarmup : WarmupRunner
{
    private readonly WarmupStore _store = new();
    private readonly IMailTransport _transport;
    private readonly StaticUserDirectory _directory = new(new StaticDirectoryOptions { Password = $"{{PLAIN}}{WarmupScript.Password}" });
    private readonly StaticRouting _routing;
    private readonly ProxyNode _node;

    /// <param name="tls">The proxy's certificates; null to warm up without TLS.</param>
    public ProxyWarmup(TransportKind transport, ServerTls? tls, TimeProvider time)
    {
        _transport = TransportFactory.Create(transport, time, NullLogger.Instance);
        var store = new StaticStoreOptions { Id = "rehearsal", Address = IPAddress.Loopback.ToString(), Tls = StoreTlsMode.None };
        foreach (var service in WarmupStore.Services)
        {
            store.Ports[service] = _store.Port(service);
        }

        _routing = new StaticRouting(new RoutingOptions { Mode = RoutingMode.Static, Stores = [store] });
        var settings = new ProxySettings(
            "localhost", tls, ClearTextPolicy.Always, new LimitOptions(), new StoreLegOptions { Login = StoreLoginMethod.Password },
            new StoreTlsIdentity(null, null),
            Master: null, new RelayOptions());
        _node = new ProxyNode(settings, _transport, _directory, _routing, NullLogger<ProxyNode>.Instance, time, Random.Shared);
        foreach (var script in WarmupScript.ForProxy.Where(script => tls is not null || !script.IsEncrypted))
        {
            var listener = new ListenerOptions
            {
                Protocol = script.Protocol,
                Address = IPAddress.Loopback.ToString(),
                Port = 0,
                Tls = script.IsEncrypted ? ListenerTlsMode.Implicit : ListenerTlsMode.None,
            };
            Add(new ConnectionServer(
                _transport, listener.EndPoint, (served, stop) => _node.ServeAsync(served, listener, stop), new ConnectionServerOptions(), NullLogger.Instance,
                time), script);
        }
    }

    /// <param name="limit">Maximum duration; zero for no warm-up.</param>
    public static Task RunAsync(ProxyConfig config, TimeSpan limit, ServerTls? tls, ILogger logger, TimeProvider time, CancellationToken cancellationToken)
    {
        if (limit > TimeSpan.Zero)
        {
            logger.LogInformation("Warming up for at most {Seconds:0.##} s, then listening", limit.TotalSeconds);
        }

        return RunAsync(() => Task.FromResult<WarmupRunner>(new ProxyWarmup(config.Transport, tls, time)), limit, logger, time, cancellationToken);
    }

    public override async ValueTask DisposeAsync()
    {
        await base.DisposeAsync();
        (_transport as IDisposable)?.Dispose();
        _node.Dispose();
        await _routing.DisposeAsync();
        await _directory.DisposeAsync();
        _store.Dispose();
    }
}
