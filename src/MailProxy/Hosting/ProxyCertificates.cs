using MailProxy.Certificates;
using MailProxy.Certificates.Acme;
using MailProxy.Certificates.Acme.Customers;
using MailProxy.Certificates.Ocsp;

namespace MailProxy.Hosting;

/// <summary>The certificates that a proxy presents to clients and to stores, and the services that keep them up to date.</summary>
internal sealed class ProxyCertificates : IAsyncDisposable
{
    private readonly AcmeRenewal? _acme;
    private readonly CustomerCertificates? _customers;
    private readonly OcspRefresh? _ocsp;
    private readonly string _node;
    private readonly TimeProvider _time;

    /// <summary>Reads the files, and contacts no server.</summary>
    /// <exception cref="IOException">A file is invalid.</exception>
    /// <param name="directory">Returns the directory, for customers' certificates. Null for a caller that serves nobody.</param>
    public ProxyCertificates(ProxyConfig config, ILoggerFactory loggers, ILogger logger, TimeProvider time, Func<IDirectoryProvider>? directory = null)
    {
        (_node, _time) = (config.Node.Name, time);
        var consul = config.Routing.Mode == RoutingMode.Consul ? config.Consul : null;
        var node = new AcmeNode(config.Node.Name, config.Node.HostName, config.Acme, consul);
        _acme = config.Acme.IsOn ? new AcmeRenewal(node, loggers, time) : null;
        Server = config.HasCertificates ? new ServerTlsFiles(config.Tls, _acme?.First, logger, time) : null;
        if (_acme is not null && config.Acme.HasCustomers && directory is not null)
        {
            _customers = new(node with { ListDomainsAsync = stop => directory().ListDomainsAsync(stop) }, _acme, loggers, time);
            Server!.AlsoServe(_customers.Find);
        }

        Stores = new StoreTlsFiles(config.Stores, logger, time);
        _ocsp = Server is null ? null : new OcspRefresh(Server.Tls, logger, time);
    }

    /// <summary>Null if the proxy has no certificate for clients.</summary>
    public ServerTlsFiles? Server { get; }

    public StoreTlsFiles Stores { get; }

    /// <summary>Problems with CAs, for <c>/readyz?verbose</c>. An entry is null if there is no problem.</summary>
    public IEnumerable<string?> Notices => [_acme?.Notice, _customers?.Notice, _ocsp?.Notice];

    /// <summary>Why customers' names may be missing; null if none are.</summary>
    public string? CustomersProblem => _customers?.NamesProblem;

    /// <exception cref="IOException">The port for ACME's challenges cannot be opened, and there is no valid certificate.</exception>
    public async Task StartAsync(CancellationToken cancellationToken)
    {
        await (_acme?.StartAsync(Server!, cancellationToken) ?? Task.CompletedTask);
        _ocsp?.Start();
    }

    /// <summary>Call this when the directory has started.</summary>
    public async Task StartCustomersAsync(CancellationToken cancellationToken)
    {
        if (_customers is not null)
        {
            await _customers.StartAsync(cancellationToken);
        }
    }

    /// <summary>Reads the files again, and retries a failed ACME order at once.</summary>
    public void Reload()
    {
        Server?.Reload();
        Stores.Reload();
        _acme?.TryNow();
        _customers?.TryNow();
    }

    /// <param name="servesBothTypes">False for the portable transport, which serves only one certificate for a name.</param>
    public AdminCertificates Report(bool servesBothTypes) =>
        new(_node, Server is null ? [] : CertificateListing.Of(Server.Tls.Current, servesBothTypes, _time.GetUtcNow()), _acme?.Report())
        {
            Customers = _customers?.Report(),
        };

    /// <summary>Begins to replace the certificate from ACME. Returns false if the proxy does not use ACME.</summary>
    public bool Renew(AdminRenewal request)
    {
        _acme?.Renew(request);
        return _acme is not null;
    }

    public async ValueTask DisposeAsync()
    {
        if (_customers is not null)
        {
            await _customers.DisposeAsync();
        }

        await (_acme?.DisposeAsync() ?? ValueTask.CompletedTask);
        await (_ocsp?.DisposeAsync() ?? ValueTask.CompletedTask);
        Server?.Dispose();
        Stores.Dispose();
    }
}
