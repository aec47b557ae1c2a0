using MailProxy.Certificates;
using MailProxy.Certificates.Acme;
using MailProxy.Certificates.Ocsp;

namespace MailProxy.Hosting;

/// <summary>The certificates that a proxy presents to clients and to stores, and the services that keep them up to date.</summary>
internal sealed class ProxyCertificates : IAsyncDisposable
{
    private readonly AcmeRenewal? _acme;
    private readonly OcspRefresh? _ocsp;
    private readonly string _node;
    private readonly TimeProvider _time;

    /// <summary>Reads the files, and contacts no server.</summary>
    /// <exception cref="IOException">A file is invalid.</exception>
    public ProxyCertificates(ProxyConfig config, ILoggerFactory loggers, ILogger logger, TimeProvider time)
    {
        (_node, _time) = (config.Node.Name, time);
        var consul = config.Routing.Mode == RoutingMode.Consul ? config.Consul : null;
        _acme = config.Acme.IsOn ? new AcmeRenewal(new AcmeNode(config.Node.Name, config.Node.HostName, config.Acme, consul), loggers, time) : null;
        Server = config.HasCertificates ? new ServerTlsFiles(config.Tls, _acme?.First, logger, time) : null;
        Stores = new StoreTlsFiles(config.Stores, logger, time);
        _ocsp = Server is null ? null : new OcspRefresh(Server.Tls, logger, time);
    }

    /// <summary>Null if the proxy has no certificate for clients.</summary>
    public ServerTlsFiles? Server { get; }

    public StoreTlsFiles Stores { get; }

    /// <summary>Problems with CAs, for <c>/readyz?verbose</c>. An entry is null if there is no problem.</summary>
    public IEnumerable<string?> Notices => [_acme?.Notice, _ocsp?.Notice];

    /// <exception cref="IOException">The port for ACME's challenges cannot be opened, and there is no valid certificate.</exception>
    public async Task StartAsync(CancellationToken cancellationToken)
    {
        await (_acme?.StartAsync(Server!, cancellationToken) ?? Task.CompletedTask);
        _ocsp?.Start();
    }

    /// <summary>Reads the files again, and retries a failed ACME order at once.</summary>
    public void Reload()
    {
        Server?.Reload();
        Stores.Reload();
        _acme?.TryNow();
    }

    /// <param name="servesBothTypes">False for the portable transport, which serves only one certificate for a name.</param>
    public AdminCertificates Report(bool servesBothTypes) =>
        new(_node, Server is null ? [] : CertificateListing.Of(Server.Tls.Current, servesBothTypes, _time.GetUtcNow()), _acme?.Report());

    /// <summary>Begins to replace the certificate from ACME. Returns false if the proxy does not use ACME.</summary>
    public bool Renew(AdminRenewal request)
    {
        _acme?.Renew(request);
        return _acme is not null;
    }

    public async ValueTask DisposeAsync()
    {
        await (_acme?.DisposeAsync() ?? ValueTask.CompletedTask);
        await (_ocsp?.DisposeAsync() ?? ValueTask.CompletedTask);
        Server?.Dispose();
        Stores.Dispose();
    }
}
