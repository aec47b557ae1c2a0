using System.Security.Cryptography.X509Certificates;

namespace MailProxy.Proxy.Login.Connect;

/// <summary>
/// The trusted CAs and the client certificate for the proxy's connections to stores. New connections always use the most recently loaded certificates. This
/// class is thread-safe.
/// </summary>
/// <param name="authorities">The trusted CAs, or null to trust the system's CAs.</param>
/// <param name="clientCertificate">The proxy's certificate for logins with EXTERNAL, or null if there is none.</param>
public sealed class StoreTlsIdentity(X509Certificate2Collection? authorities, X509Certificate2? clientCertificate)
{
    private volatile Files _files = new(authorities, clientCertificate);

    /// <summary>Another object after each loading of the certificates. Connections that were made before must not be used again.</summary>
    public object Version => _files;

    public X509Certificate2Collection? Authorities => _files.Authorities;

    public X509Certificate2? ClientCertificate => _files.ClientCertificate;

    /// <summary>
    /// Returns the TLS settings for a host. The same settings object is returned until the certificates change, because the transport keeps a separate TLS
    /// context for each settings object.
    /// </summary>
    public TlsClientSettings SettingsFor(string host)
    {
        var files = _files;
        return files.ByHost.GetOrAdd(host, static (name, own) => new TlsClientSettings(name, own.Authorities, own.ClientCertificate), files);
    }

    /// <summary>Replaces the certificates with those of <paramref name="next"/>.</summary>
    public void Take(StoreTlsIdentity next) => _files = next._files;

    private sealed record Files(X509Certificate2Collection? Authorities, X509Certificate2? ClientCertificate)
    {
        public ConcurrentDictionary<string, TlsClientSettings> ByHost { get; } = new(StringComparer.Ordinal);
    }
}
