namespace MailProxy.Transport.Tls;

/// <summary>
/// SslStream's options for <see cref="TlsServerSettings"/>. The options live as long as the settings. Each settings object has its own certificate contexts. A
/// session ticket is therefore not valid with other settings, which may have other rules for client certificates (CVE-2025-23419).
/// </summary>
internal sealed class ServerTlsContext
{
    private const string RsaKey = "1.2.840.113549.1.1.1";

    private static readonly ConditionalWeakTable<TlsServerSettings, ServerTlsContext> Known = [];

    private readonly TlsServerSettings _settings;
    private readonly CertificateTable<SslStreamCertificateContext> _certificates;
    private readonly List<SslApplicationProtocol>? _protocols;
    private readonly CipherSuitesPolicy? _ciphers;

    private ServerTlsContext(TlsServerSettings settings)
    {
        _settings = settings;
        _protocols = settings.ApplicationProtocols.Count == 0 ? null : [.. settings.ApplicationProtocols.Select(name => new SslApplicationProtocol(name))];
        _ciphers = settings.Policy.ForSslStream();

        // SslStream cannot choose between an RSA and an ECDSA certificate, so it gets only the first. With offline set to false, SslStream fetches OCSP
        // responses itself.
        _certificates = new(settings, own => SslStreamChain.Create(own[0], settings.IntermediatesOf(own[0]), isOffline: settings.Staples is null));
    }

    public static ServerTlsContext Of(TlsServerSettings settings) => Known.GetValue(settings, static key => new ServerTlsContext(key));

    public SslStreamCertificateContext Pick(string? serverName, DateTimeOffset now) => _certificates.Pick(serverName, now);

    public SslServerAuthenticationOptions OptionsFor(string? serverName, DateTimeOffset now) =>
        new() { ServerCertificateContext = Pick(serverName, now), EnabledSslProtocols = _settings.Policy.Versions, CipherSuitesPolicy = _ciphers };

    /// <param name="offered">The client's cipher suites.</param>
    public SslServerAuthenticationOptions OptionsFor(
        string? serverName, List<TlsCipherSuite> offered, DateTimeOffset now, RemoteCertificateValidationCallback verifyClient)
    {
        var options = OptionsFor(serverName, now);

        // With a list of ciphers, SslStream resumes no sessions. So only clients that offer none of its modern ciphers get the system's list.
        if (!offered.Exists(suite => IsModern(suite, options)))
        {
            options.CipherSuitesPolicy ??= TlsPolicy.SystemCiphers;
        }

        options.ApplicationProtocols = _protocols;
        options.CertificateRevocationCheckMode = X509RevocationMode.NoCheck;
        if (_settings.ClientAuthorities is not null)
        {
            AskForCertificate(options, _settings.ClientAuthorities, now, verifyClient);
        }

        return options;
    }

    public static void AskForCertificate(
        SslServerAuthenticationOptions options, X509Certificate2Collection authorities, DateTimeOffset now, RemoteCertificateValidationCallback verifyClient)
    {
        // A resumed session skips the check of the client's certificate. If a certificate is requested, every handshake must therefore be a full one.
        options.AllowTlsResume = false;
        options.ClientCertificateRequired = true;
        options.CertificateChainPolicy = ChainPolicies.For(authorities, now);
        options.RemoteCertificateValidationCallback = verifyClient;
    }

    [SuppressMessage("Security", "CA5398", Justification = "The operator chooses among the versions that are safe.")]
    private static bool IsModern(TlsCipherSuite suite, SslServerAuthenticationOptions options) => suite switch
    {
        TlsCipherSuite.TLS_AES_128_GCM_SHA256 or TlsCipherSuite.TLS_AES_256_GCM_SHA384 => options.EnabledSslProtocols.HasFlag(SslProtocols.Tls13),
        TlsCipherSuite.TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256 or TlsCipherSuite.TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384 =>
            options.ServerCertificateContext!.TargetCertificate.GetKeyAlgorithm() == RsaKey,
        TlsCipherSuite.TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256 or TlsCipherSuite.TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384 =>
            options.ServerCertificateContext!.TargetCertificate.GetKeyAlgorithm() != RsaKey,
        _ => false,
    };
}
