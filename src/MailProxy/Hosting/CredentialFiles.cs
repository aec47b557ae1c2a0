using System.Net.Security;
using MailProxy.Store.Moves;

namespace MailProxy.Hosting;

/// <summary>Reads the certificates and passwords that a node needs to connect to other servers.</summary>
internal static class CredentialFiles
{
    /// <exception cref="CertificateFileException">A certificate cannot be used.</exception>
    public static StoreTlsIdentity Load(StoreTlsOptions options) => new(
        options.Authorities.Length == 0 ? null : PemFiles.LoadCertificates(options.Authorities),
        options.ClientCertificate.Length == 0 ? null : PemFiles.LoadWithKey(options.ClientCertificate, options.ClientKey));

    /// <summary>Reads the trusted CAs and the account for a proxy's connections to relays.</summary>
    /// <exception cref="CertificateFileException">The CA certificates cannot be read.</exception>
    /// <exception cref="IOException">The password cannot be read.</exception>
    public static RelayAccess Load(RelayOptions options) => options is { Authorities.Length: 0, User.Length: 0 } ? RelayAccess.None : new RelayAccess(
        new StoreTlsIdentity(options.Authorities.Length == 0 ? null : PemFiles.LoadCertificates(options.Authorities), null),
        options.User.Length == 0 ? null : Account(options.User, options.PasswordFile));

    /// <summary>Reads the master account by which the proxy logs in at stores. Returns null if no master account is configured.</summary>
    /// <exception cref="IOException">The password cannot be read.</exception>
    public static MasterAccount? MasterAccount(StoreLegOptions options) =>
        string.IsNullOrEmpty(options.MasterUser) ? null : Account(options.MasterUser, options.MasterPasswordFile!);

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

    private static MasterAccount Account(string user, string passwordFile) => new(user, new Secret(Encoding.UTF8.GetBytes(PasswordFile.Read(passwordFile))));
}
