using System.Net.Security;
using MailProxy.Store.Moves;

namespace MailProxy.Store.Hosting;

/// <summary>How a store connects to other stores.</summary>
internal static class StoreClients
{
    /// <summary>
    /// Creates the HTTP client with which a store copies a user's mail from another store. The client uses the certificates in the section Moves, or else those
    /// of the listeners.
    /// </summary>
    /// <exception cref="CertificateFileException">A certificate cannot be used.</exception>
    public static HttpClient MoveClient(StoreConfig config) => PullClients.Create(StoreClientTls(config), config.Moves.PullConnections);

    /// <summary>Reads the certificate that a store presents to other stores, and the CAs that sign those stores' certificates.</summary>
    public static SslClientAuthenticationOptions StoreClientTls(StoreConfig config)
    {
        var (certificate, key) = config.Moves.ClientCertificate.Length > 0
            ? (config.Moves.ClientCertificate, config.Moves.ClientKey)
            : (config.Tls.Certificate, config.Tls.Key ?? config.Tls.Certificate);
        var authorities = config.Moves.Authorities.Length > 0 ? config.Moves.Authorities : config.Tls.ClientAuthorities;
        return PullClients.ClientOptions(
            string.IsNullOrEmpty(certificate) ? null : PemFiles.LoadWithKey(certificate, key!),
            string.IsNullOrEmpty(authorities) ? null : PemFiles.LoadCertificates(authorities));
    }
}
