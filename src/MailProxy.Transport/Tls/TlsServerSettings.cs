namespace MailProxy.Transport.Tls;

/// <summary>The TLS settings of a listener. Settings never change: a reload creates a new object, and sessions keep the old one.</summary>
/// <param name="Certificates">The certificates with their private keys. The host name that a client asks for (SNI) is compared with the certificates' DNS
/// names, which may have wildcards. The first certificate is the default. See <see cref="CertificateChoice"/>.</param>
/// <param name="ApplicationProtocols">The supported application protocols (ALPN). If the list is empty, ALPN is not negotiated. If the list is not empty, a
/// client that offers only other protocols is refused.</param>
/// <param name="ClientAuthorities">The CAs that sign client certificates; null if clients are not asked for a certificate.</param>
/// <param name="RequireClientCertificate">True to refuse clients without a verified certificate.</param>
/// <param name="Intermediates">The CA certificates to send together with the server's certificate, as in a <c>fullchain.pem</c>.</param>
/// <param name="TicketKeys">The keys for session tickets. Listeners and nodes with the same keys, certificate and policy accept each other's tickets. If
/// <paramref name="TicketKeys"/> is null, these settings get their own random keys. SslStream ignores TicketKeys and always uses its own keys.</param>
public sealed record TlsServerSettings(
    IReadOnlyList<X509Certificate2> Certificates,
    IReadOnlyList<string> ApplicationProtocols,
    X509Certificate2Collection? ClientAuthorities = null,
    bool RequireClientCertificate = false,
    X509Certificate2Collection? Intermediates = null,
    TicketKeys? TicketKeys = null)
{
    public TlsPolicy Policy { get; init; } = TlsPolicy.Default;

    /// <summary>
    /// The intermediates for individual certificates, keyed by the certificate's thumbprint. A certificate that is not listed gets <see cref="Intermediates"/>.
    /// </summary>
    public IReadOnlyDictionary<string, X509Certificate2Collection?> Chains { get; init; } = new Dictionary<string, X509Certificate2Collection?>();

    /// <summary>The OCSP responses to staple to handshakes; null to turn stapling off.</summary>
    public OcspStaples? Staples { get; init; }

    /// <summary>Where each certificate comes from, usually its file. The key is the certificate's thumbprint.</summary>
    public IReadOnlyDictionary<string, string> Origins { get; init; } = new Dictionary<string, string>();

    /// <summary>The one of <see cref="Certificates"/> that does not come from a file; null if all do.</summary>
    internal ServerCertificate? Provided { get; init; }

    /// <summary>
    /// Finds a valid <see cref="ChainedCertificate"/> for a host name for which <see cref="Certificates"/> has no valid one. Its answers may change while these
    /// settings are in use.
    /// </summary>
    public Func<string, DateTimeOffset, ServerCertificate?>? FindMore { get; init; }

    /// <summary>Has the last word on client certificates; null if the TLS library has.</summary>
    internal ClientTrust? ClientTrust { get; init; }

    public X509Certificate2Collection? IntermediatesOf(X509Certificate2 certificate) =>
        Chains.GetValueOrDefault(certificate.Thumbprint, ChainedCertificate.IntermediatesOf(certificate) ?? Intermediates);
}
