namespace MailProxy.Transport.Tls;

/// <summary>A certificate with its key, and with the certificates that follow it in its file. TLS sends them all (RFC 8446 4.4.2).</summary>
public sealed class ChainedCertificate : X509Certificate2
{
    private readonly X509Certificate2Collection? _intermediates;

    public ChainedCertificate(X509Certificate2 certificate, X509Certificate2Collection? intermediates)
        : base(certificate) => _intermediates = intermediates;

    /// <summary>Returns what SslStream needs to present a certificate. If <see cref="PemFiles.LoadWithKey"/> has read it, its chain is sent too.</summary>
    public static SslStreamCertificateContext ContextOf(X509Certificate2 certificate) => SslStreamChain.Create(certificate, IntermediatesOf(certificate));

    internal static X509Certificate2Collection? IntermediatesOf(X509Certificate2 certificate) => (certificate as ChainedCertificate)?._intermediates;
}
