namespace MailProxy.Transport.Tls;

/// <summary>SslStream's options for <see cref="TlsClientSettings"/>. The options stay in memory as long as that settings object does.</summary>
internal sealed class ClientTlsContext
{
    private static readonly ConditionalWeakTable<TlsClientSettings, ClientTlsContext> Known = [];

    private readonly TlsClientSettings _settings;
    private readonly SslStreamCertificateContext? _certificate;
    private readonly List<SslApplicationProtocol>? _protocols;

    private ClientTlsContext(TlsClientSettings settings)
    {
        _settings = settings;
        _certificate = settings.ClientCertificate is null ? null : ChainedCertificate.ContextOf(settings.ClientCertificate);
        _protocols = settings.ApplicationProtocol is null ? null : [new SslApplicationProtocol(settings.ApplicationProtocol)];
    }

    public static ClientTlsContext Of(TlsClientSettings settings) => Known.GetValue(settings, static key => new ClientTlsContext(key));

    public SslClientAuthenticationOptions Options(DateTimeOffset now, RemoteCertificateValidationCallback verifyServer) => new()
    {
        TargetHost = AbsoluteNames.ForTls(_settings.TargetHost),
        EnabledSslProtocols = SslProtocols.Tls12 | SslProtocols.Tls13,
        ClientCertificateContext = _certificate,
        ApplicationProtocols = _protocols,
        CertificateRevocationCheckMode = X509RevocationMode.NoCheck,
        CertificateChainPolicy = ChainPolicies.For(_settings.Authorities, now),
        RemoteCertificateValidationCallback = verifyServer,
    };
}

/// <summary>Settings for connecting to a server with TLS.</summary>
/// <param name="TargetHost">The server's name. The name is sent to the server (SNI), and must be in the server's certificate.</param>
/// <param name="Authorities">The trusted CAs, or null to trust those of the system.</param>
/// <param name="ClientCertificate">The proxy's certificate with its private key, for SASL EXTERNAL; null if there is none. A
/// <see cref="ChainedCertificate"/> is sent with its chain.</param>
/// <param name="ApplicationProtocol">The application protocol to offer (ALPN), or null to offer none.</param>
public sealed record TlsClientSettings(
    string TargetHost,
    X509Certificate2Collection? Authorities,
    X509Certificate2? ClientCertificate,
    string? ApplicationProtocol = null);
