using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using MailProxy.Transport.Tls;

namespace MailProxy.Http;

/// <summary>TLS for requests to stores and to other nodes.</summary>
public static class ClientTls
{
    /// <summary>Verifies servers' certificates without downloading anything, such as missing certificates or revocation lists.</summary>
    /// <param name="authorities">Trusted CAs; null to trust those of the operating system.</param>
    /// <param name="certificate">The client certificate with its key; null for none.</param>
    public static SslClientAuthenticationOptions Options(X509Certificate2Collection? authorities, X509Certificate2? certificate)
    {
        var policy = new X509ChainPolicy { RevocationMode = X509RevocationMode.NoCheck, DisableCertificateDownloads = true };
        if (authorities is not null)
        {
            policy.TrustMode = X509ChainTrustMode.CustomRootTrust;
            policy.CustomTrustStore.AddRange(authorities);
        }

        return new SslClientAuthenticationOptions
        {
            EnabledSslProtocols = SslProtocols.Tls12 | SslProtocols.Tls13,
            CertificateChainPolicy = policy,
            ClientCertificateContext = certificate is null ? null : ChainedCertificate.ContextOf(certificate),
        };
    }
}
