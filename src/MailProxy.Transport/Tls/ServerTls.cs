namespace MailProxy.Transport.Tls;

/// <summary>
/// The current TLS settings of listeners. After a reload, new handshakes use the new settings, and existing sessions keep the old ones. This class is
/// thread-safe.
/// </summary>
/// <param name="settings">The initial settings, which apply until <see cref="Replace"/> is called.</param>
public sealed class ServerTls(TlsServerSettings settings)
{
    private volatile Generation _generation = new(settings);

    /// <summary>The settings for new handshakes. The object stays the same until a reload, because transports cache data for each object.</summary>
    public TlsServerSettings Current => _generation.Settings;

    /// <summary>
    /// Returns the settings of <see cref="Current"/> with a single application protocol (ALPN), for example <c>imap</c>. The result is the same object until a
    /// reload.
    /// </summary>
    public TlsServerSettings For(string applicationProtocol) => _generation.For(applicationProtocol);

    /// <summary>
    /// Returns the certificate for the host name that a client asked for (SNI), with the intermediates. The host name may be null. This method is for servers
    /// that have their own SslStream.
    /// </summary>
    public SslStreamCertificateContext CertificateFor(string? serverName) => ServerTlsContext.Of(Current).Pick(serverName);

    /// <summary>
    /// Returns new options with the certificate for a host name, and with the allowed versions and ciphers. This method is for servers that have their own
    /// SslStream.
    /// </summary>
    public SslServerAuthenticationOptions OptionsFor(string? serverName) => ServerTlsContext.Of(Current).OptionsFor(serverName);

    public void Replace(TlsServerSettings next) => _generation = new(next);

    private sealed class Generation(TlsServerSettings settings)
    {
        private readonly ConcurrentDictionary<string, TlsServerSettings> _byProtocol = new(StringComparer.Ordinal);

        public TlsServerSettings Settings => settings;

        public TlsServerSettings For(string applicationProtocol) =>
            _byProtocol.GetOrAdd(applicationProtocol, static (name, all) => all with { ApplicationProtocols = [name] }, settings);
    }
}

/// <summary>The TLS settings of a listener. Settings never change: a reload creates a new object, and sessions keep the old one.</summary>
/// <param name="Certificates">The certificates with their private keys. The host name that a client asks for (SNI) is compared with the certificates' DNS
/// names, which may have wildcards. The first certificate is the default.</param>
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

    /// <summary>The intermediates of single certificates, by their thumbprints. A certificate that is not listed here gets <see cref="Intermediates"/>.</summary>
    public IReadOnlyDictionary<string, X509Certificate2Collection?> Chains { get; init; } = new Dictionary<string, X509Certificate2Collection?>();

    /// <summary>The CAs' answers that are sent with the certificates; null to send none.</summary>
    public OcspStaples? Staples { get; init; }

    public X509Certificate2Collection? IntermediatesOf(X509Certificate2 certificate) => Chains.GetValueOrDefault(certificate.Thumbprint, Intermediates);
}
