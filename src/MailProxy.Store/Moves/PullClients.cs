using System.Net.Security;
using System.Security.Cryptography.X509Certificates;

namespace MailProxy.Store.Moves;

/// <summary>
/// Makes HTTPS clients for requests to other stores, with mutual TLS. The clients trust only the configured CAs, and not those of the system.
/// </summary>
public static class PullClients
{
    private static readonly TimeSpan ConnectLimit = TimeSpan.FromSeconds(10);

    // The maximum time to wait for an answer. The time is long, because one answer can list 256 messages, and the other store may have to read each one to
    // compute its digest. Fetching a message has its own limit (UserPull.Stall).
    private static readonly TimeSpan AnswerLimit = TimeSpan.FromMinutes(5);

    /// <param name="certificate">This store's certificate with its key, or null if the client shows no certificate to other stores.</param>
    /// <param name="authorities">The CAs of the other stores' certificates, or null if no store is trusted.</param>
    public static SslClientAuthenticationOptions ClientOptions(X509Certificate2? certificate, X509Certificate2Collection? authorities) => new()
    {
        CertificateChainPolicy = TrustOnly(authorities),
        ClientCertificateContext = certificate is null ? null : ChainedCertificate.ContextOf(certificate),
    };

    /// <param name="connections">The maximum number of connections at the same time.</param>
    public static HttpClient Create(SslClientAuthenticationOptions tls, int connections)
    {
        var handler = RenewedHandler.Of(() => new SocketsHttpHandler
        {
            AllowAutoRedirect = false,
            UseProxy = false,
            UseCookies = false,
            PooledConnectionLifetime = KeptConnections.GreatestAge,
            ConnectTimeout = ConnectLimit,
            MaxConnectionsPerServer = connections,
            SslOptions = tls,
            ConnectCallback = Dialer.ConnectHttpAsync,
        });
        return new HttpClient(handler) { MaxResponseContentBufferSize = PullSource.MaxAnswerOctets, Timeout = AnswerLimit };
    }

    /// <summary>Returns a store's TLS server settings. The store asks proxies and other stores for their client certificates.</summary>
    internal static SslServerAuthenticationOptions ServerOptions(ServerTls tls)
    {
        var isRequired = tls.Current.RequireClientCertificate;
        var common = tls.OptionsFor(null);
        return new SslServerAuthenticationOptions
        {
            ServerCertificateContext = common.ServerCertificateContext,
            EnabledSslProtocols = common.EnabledSslProtocols,
            CipherSuitesPolicy = common.CipherSuitesPolicy,
            ClientCertificateRequired = true,
            CertificateChainPolicy = TrustOnly(tls.Current.ClientAuthorities),
            RemoteCertificateValidationCallback = (_, certificate, _, errors) => certificate is null ? !isRequired : errors == SslPolicyErrors.None,

            // TLS sessions are not resumed, because a resumed session skips the check of the client's certificate.
            AllowTlsResume = false,
        };
    }

    /// <summary>
    /// Returns a policy that trusts only certificates of the given CAs, and downloads nothing during a handshake. Without CAs, no certificate is trusted.
    /// </summary>
    internal static X509ChainPolicy TrustOnly(X509Certificate2Collection? authorities)
    {
        var policy = new X509ChainPolicy
        {
            RevocationMode = X509RevocationMode.NoCheck,
            DisableCertificateDownloads = true,
            TrustMode = X509ChainTrustMode.CustomRootTrust,
        };
        policy.CustomTrustStore.AddRange(authorities ?? []);
        return policy;
    }
}
