using System.Security.Cryptography.X509Certificates;

namespace MailProxy.Proxy.Login.Connect;

/// <summary>What the proxy trusts and shows when it connects to a store. New connections always get the present files. This class is thread-safe.</summary>
/// <param name="authorities">The trusted CAs, or null to trust the system's CAs.</param>
/// <param name="clientCertificate">The proxy's certificate for logins with EXTERNAL, or null if there is none.</param>
public sealed class StoreTlsIdentity(X509Certificate2Collection? authorities, X509Certificate2? clientCertificate)
{
    private volatile Files _files = new(authorities, clientCertificate);

    public X509Certificate2Collection? Authorities => _files.Authorities;

    public X509Certificate2? ClientCertificate => _files.ClientCertificate;

    /// <summary>Returns the same object for a host until the files change, because the transport keeps a TLS context for each object.</summary>
    public TlsClientSettings SettingsFor(string host)
    {
        var files = _files;
        return files.ByHost.GetOrAdd(host, static (name, own) => new TlsClientSettings(name, own.Authorities, own.ClientCertificate), files);
    }

    /// <summary>Uses the certificates of another object from now on.</summary>
    public void Take(StoreTlsIdentity next) => _files = next._files;

    private sealed record Files(X509Certificate2Collection? Authorities, X509Certificate2? ClientCertificate)
    {
        public ConcurrentDictionary<string, TlsClientSettings> ByHost { get; } = new(StringComparer.Ordinal);
    }
}
