namespace MailProxy.Transport.Tls;

/// <summary>
/// SslStream's options for <see cref="TlsServerSettings"/>. The options live as long as the settings. Each settings object has its own certificate contexts. A
/// session ticket is therefore not valid with other settings, which may have other rules for client certificates (CVE-2025-23419).
/// </summary>
internal sealed class ServerTlsContext
{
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
        _certificates = new(settings, own => SslStreamCertificateContext.Create(own[0], settings.IntermediatesOf(own[0]), offline: settings.Staples is null));
    }

    public static ServerTlsContext Of(TlsServerSettings settings) => Known.GetValue(settings, static key => new ServerTlsContext(key));

    public SslStreamCertificateContext Pick(string? serverName) => _certificates.Pick(serverName);

    public SslServerAuthenticationOptions OptionsFor(string? serverName) =>
        new() { ServerCertificateContext = Pick(serverName), EnabledSslProtocols = _settings.Policy.Versions, CipherSuitesPolicy = _ciphers };

    public SslServerAuthenticationOptions OptionsFor(string? serverName, DateTimeOffset now, RemoteCertificateValidationCallback verifyClient)
    {
        var options = OptionsFor(serverName);
        options.ApplicationProtocols = _protocols;
        options.CertificateRevocationCheckMode = X509RevocationMode.NoCheck;

        // A resumed session skips the check of the client's certificate. If a certificate is requested, every handshake must therefore be a full one.
        options.AllowTlsResume = _settings.ClientAuthorities is null;
        if (_settings.ClientAuthorities is not null)
        {
            options.ClientCertificateRequired = true;
            options.CertificateChainPolicy = ChainPolicies.For(_settings.ClientAuthorities, now);
            options.RemoteCertificateValidationCallback = verifyClient;
        }

        return options;
    }
}
