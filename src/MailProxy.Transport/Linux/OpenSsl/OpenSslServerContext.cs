using static MailProxy.Transport.Linux.OpenSsl.LibCrypto;
using static MailProxy.Transport.Linux.OpenSsl.LibSsl;

namespace MailProxy.Transport.Linux.OpenSsl;

/// <summary>
/// OpenSSL's contexts for <see cref="TlsServerSettings"/>. Each host name has a context with its certificates. The name in the ClientHello (SNI) selects the
/// context. The contexts may share ticket keys with each other, and with other listeners and nodes. <see cref="TicketPolicy"/> prevents the use of a ticket
/// with another certificate or policy (CVE-2025-23419).
/// </summary>
internal sealed unsafe class OpenSslServerContext
{
    // A client needs one ticket to reconnect. OpenSSL's default is two tickets, but the second would cost another encryption for each login.
    private const nuint TicketCount = 1;

    private static readonly ConditionalWeakTable<TlsServerSettings, OpenSslServerContext> Known = [];

    private readonly CertificateTable<SafeSslContext> _certificates;
    private readonly nint _number;
    private readonly OcspStaples? _staples;
    private readonly TimeProvider _time;

    // The thumbprint of each certificate. The key is OpenSSL's pointer to the certificate. This pointer stays valid as long as the certificate's context
    // exists.
    private readonly ConcurrentDictionary<nint, string> _thumbprints = new();

    private OpenSslServerContext(TlsServerSettings settings, TimeProvider time)
    {
        Protocols = [.. settings.ApplicationProtocols.Select(Encoding.ASCII.GetBytes)];
        Tickets = settings.ClientTrust is null ? settings.TicketKeys ?? TicketKeys.Generate(time) : null;
        (_staples, _time) = (settings.Staples, time);
        _number = CallbackTargets<OpenSslServerContext>.Add(this);
        _certificates = new(settings, certificates => ContextOf(certificates, settings));

        // If OpenSSL refuses the default certificate, this throws before a handshake has begun.
        _ = Pick(null);
    }

    ~OpenSslServerContext() => CallbackTargets<OpenSslServerContext>.Remove(_number);

    /// <summary>The supported ALPN names, in order of preference.</summary>
    public IReadOnlyList<byte[]> Protocols { get; }

    /// <summary>The keys of session tickets. Null if there is a <see cref="ClientTrust"/>, which needs the chain that only a full handshake has.</summary>
    public TicketKeys? Tickets { get; }

    public DateTimeOffset Now => _time.GetUtcNow();

    /// <summary>
    /// Returns the contexts for these settings. Throws <see cref="System.Security.Cryptography.CryptographicException"/> if OpenSSL refuses a certificate or
    /// key.
    /// </summary>
    /// <param name="settings">The TLS settings. Calls with the same settings object return the same contexts.</param>
    /// <param name="time">The clock that decides when random ticket keys change. Random keys are used if the settings contain no ticket keys.</param>
    public static OpenSslServerContext Of(TlsServerSettings settings, TimeProvider time) =>
        Known.TryGetValue(settings, out var known) ? known : Known.GetValue(settings, key => new OpenSslServerContext(key, time));

    public OpenSslSession NewSession(LinuxSocket socket, DateTimeOffset now)
    {
        var session = SSL_new(_certificates.Pick(null, now));
        SSL_set_accept_state(session);
        X509_VERIFY_PARAM_set_time(SSL_get0_param(session), now.ToUnixTimeSeconds());
        return new OpenSslSession(session, socket);
    }

    public SafeSslContext Pick(string? serverName) => _certificates.Pick(serverName, _time.GetUtcNow());

    /// <summary>
    /// Returns the OCSP response to staple for a certificate, or null if there is none. The argument is OpenSSL's pointer to the certificate.
    /// </summary>
    public byte[]? StapleOf(nint certificate) =>
        _thumbprints.TryGetValue(certificate, out var thumbprint) ? _staples?.Find(thumbprint, _time.GetUtcNow()) : null;

    private void ApplyClientPolicy(SafeSslContext context, TlsServerSettings settings)
    {
        _ = SSL_CTX_set_num_tickets(context, Tickets is null ? 0 : TicketCount);
        _ = SSL_CTX_set_options(context, Tickets is null ? SSL_OP_NO_TICKET : 0);
        if (settings.ClientAuthorities is null)
        {
            return;
        }

        ClientTicketCallbacks.Set(context, _number);
        _ = SSL_CTX_ctrl(context, SSL_CTRL_SET_MAX_CERT_LIST, HandshakeSize.MostInMessage, 0);
        context.Trust(settings.ClientAuthorities, sendNames: true);
        var mode = SSL_VERIFY_PEER | (settings.RequireClientCertificate ? SSL_VERIFY_FAIL_IF_NO_PEER_CERT : 0);
        SSL_CTX_set_verify(context, mode, VerifyCallback.Pointer);
    }

    private SafeSslContext ContextOf(IReadOnlyList<X509Certificate2> certificates, TlsServerSettings settings)
    {
        var context = SafeSslContext.Create(TLS_server_method());
        if (OpenSslPolicy.Apply(context, settings.Policy) is [var error, ..])
        {
            throw new CryptographicException(error);
        }

        ApplyClientPolicy(context, settings);

        // OpenSSL keeps one certificate for each type of key, and takes the one that the client supports.
        foreach (var certificate in certificates)
        {
            context.Use(certificate, settings.IntermediatesOf(certificate));
            _thumbprints[SSL_CTX_get0_certificate(context)] = certificate.Thumbprint;
        }

        _ = SSL_CTX_set_timeout(context, (nint)TicketKeys.TicketLifetime.TotalSeconds);
        var policy = TicketPolicy.Of(certificates[0], settings);
        fixed (byte* name = policy)
        {
            _ = SSL_CTX_set_session_id_context(context, name, (uint)policy.Length);
        }

        ServerCallbacks.Set(context, _number, Protocols.Count > 0, Tickets is not null, _staples is not null);
        return context;
    }
}
