using System.Security.Cryptography.X509Certificates;

namespace MailProxy.Proxy.Login.Connect;

/// <summary>
/// The trusted CAs and the client certificate for the proxy's connections to stores. New connections always use the most recently loaded certificates. This
/// class is thread-safe.
/// </summary>
/// <param name="authorities">The trusted CAs, or null to trust the system's CAs.</param>
/// <param name="clientCertificate">The proxy's certificate for logins with EXTERNAL, or null if there is none.</param>
/// <param name="own">The stores that are verified in their own way, by id.</param>
public sealed class StoreTlsIdentity(
    X509Certificate2Collection? authorities, X509Certificate2? clientCertificate, IReadOnlyDictionary<string, StoreTrust>? own = null)
{
    private volatile Files _files = new(authorities, clientCertificate, own ?? new Dictionary<string, StoreTrust>());

    /// <summary>Another object after each loading of the certificates. Connections that were made before must not be used again.</summary>
    public object Version => _files;

    public X509Certificate2Collection? Authorities => _files.Authorities;

    public X509Certificate2? ClientCertificate => _files.ClientCertificate;

    public IReadOnlyDictionary<string, StoreTrust> Own => _files.Own;

    /// <summary>
    /// Returns the TLS settings for a host of a store. The same settings object is returned until the certificates change, because the transport keeps a
    /// separate TLS context for each settings object.
    /// </summary>
    public TlsClientSettings SettingsFor(string store, string host)
    {
        var files = _files;
        if (files.Own.TryGetValue(store, out var trust))
        {
            return files.OwnByHost.GetOrAdd(
                (store, host),
                static (key, of) => new(of.trust.Name ?? key.Host, of.trust.Authorities ?? of.files.Authorities, of.files.ClientCertificate),
                (trust, files));
        }

        return files.ByHost.GetOrAdd(host, static (name, common) => new(name, common.Authorities, common.ClientCertificate), files);
    }

    /// <summary>Replaces the certificates with those of <paramref name="next"/>.</summary>
    public void Take(StoreTlsIdentity next) => _files = next._files;

    private sealed record Files(
        X509Certificate2Collection? Authorities, X509Certificate2? ClientCertificate, IReadOnlyDictionary<string, StoreTrust> Own)
    {
        public ConcurrentDictionary<(string Store, string Host), TlsClientSettings> OwnByHost { get; } = new();

        public ConcurrentDictionary<string, TlsClientSettings> ByHost { get; } = new(StringComparer.Ordinal);
    }
}
