using static MailProxy.Transport.Linux.OpenSsl.LibCrypto;
using static MailProxy.Transport.Linux.OpenSsl.LibSsl;

namespace MailProxy.Transport.Linux.OpenSsl;

/// <summary>
/// OpenSSL's context for <see cref="TlsClientSettings"/>, with the tickets that the server has sent. The context lives as long as the settings. Each settings
/// object has its own tickets. So a ticket is never used with another server name, CA or client certificate.
/// </summary>
internal sealed unsafe class OpenSslClientContext
{
    private static readonly ConditionalWeakTable<TlsClientSettings, OpenSslClientContext> Known = [];

    private readonly SafeSslContext _context = SafeSslContext.Create(TLS_client_method(), ClientLibrary.Handle);
    private readonly KeptTickets _tickets = new();
    private readonly VerifiedCertificate _server = new();
    private readonly long _ownExpiresAt = long.MaxValue;
    private readonly TimeProvider _time;
    private readonly string _targetHost;
    private readonly bool _isAddress;
    private readonly byte[]? _protocols;
    private readonly nint _number;

    private OpenSslClientContext(TlsClientSettings settings, TimeProvider time)
    {
        _time = time;
        _targetHost = AbsoluteNames.ForTls(settings.TargetHost);
        _isAddress = IPAddress.TryParse(_targetHost, out _);
        if (settings.Authorities is null)
        {
            _ = SSL_CTX_set_default_verify_paths(_context);
        }
        else
        {
            _context.Trust(settings.Authorities, sendNames: false);
        }

        if (settings.ClientCertificate is not null)
        {
            _context.Use(settings.ClientCertificate, ChainedCertificate.IntermediatesOf(settings.ClientCertificate));
            _ownExpiresAt = new DateTimeOffset(settings.ClientCertificate.NotAfter.ToUniversalTime()).ToUnixTimeSeconds();
        }

        SSL_CTX_set_verify(_context, SSL_VERIFY_PEER, VerifyCallback.Pointer);
        _protocols = settings.ApplicationProtocol is { } name ? [(byte)name.Length, .. Encoding.ASCII.GetBytes(name)] : null;
        _number = CallbackTargets<OpenSslClientContext>.Add(this);
        ClientCallbacks.Set(_context, _number);
    }

    ~OpenSslClientContext() => CallbackTargets<OpenSslClientContext>.Remove(_number);

    /// <summary>
    /// Returns the context for these settings. Throws <see cref="System.Security.Cryptography.CryptographicException"/> if OpenSSL refuses a certificate or
    /// key.
    /// </summary>
    /// <param name="settings">For the same settings object, the result is always the same context.</param>
    public static OpenSslClientContext Of(TlsClientSettings settings, TimeProvider time) =>
        Known.TryGetValue(settings, out var known) ? known : Known.GetValue(settings, key => new OpenSslClientContext(key, time));

    /// <summary>
    /// Creates a session that sends a ClientHello and checks the server's name or address. A resumed session is not checked again, because its first handshake
    /// included the check.
    /// </summary>
    public OpenSslSession NewSession(LinuxSocket socket)
    {
        var now = _time.GetUtcNow().ToUnixTimeSeconds();
        var session = SSL_new(_context);
        SSL_set_connect_state(session);
        var parameters = SSL_get0_param(session);
        X509_VERIFY_PARAM_set_time(parameters, now);
        var isSet = _isAddress ? X509_VERIFY_PARAM_set1_ip_asc(parameters, _targetHost) : SetHost(session, parameters);
        if (isSet != 1)
        {
            // OpenSSL did not accept the name. The session must not be used, because it would accept any certificate of the authority.
            SSL_free(session);
            throw new ArgumentException($"'{_targetHost}' is not a valid name for a TLS server.");
        }

        if (_protocols is not null)
        {
            fixed (byte* list = _protocols)
            {
                _ = SSL_set_alpn_protos(session, list, (uint)_protocols.Length);
            }
        }

        OfferTicket(session, now);
        return new OpenSslSession(session, socket);
    }

    /// <summary>Verifies the server's certificate, and notes in the session how long its tickets may stand for that.</summary>
    /// <param name="verification">OpenSSL's X509_STORE_CTX.</param>
    public bool Verify(nint verification)
    {
        if (_server.Verify(verification) is not { } expiresAt)
        {
            return false;
        }

        var session = X509_STORE_CTX_get_ex_data(verification, SSL_get_ex_data_X509_STORE_CTX_idx());
        _ = SSL_set_ex_data(session, ApplicationData, (nint)VerifiedUntil.Of(Math.Min(expiresAt, _ownExpiresAt), _time.GetUtcNow()));
        return true;
    }

    /// <summary>Stores a ticket that a session has received. Takes ownership of the reference to the ticket.</summary>
    public void Keep(nint session, nint ticket)
    {
        var now = _time.GetUtcNow().ToUnixTimeSeconds();
        // A resumed handshake did not verify the certificate, so the time of the first handshake is kept.
        long trustedUntil = SSL_get_ex_data(session, ApplicationData);
        var goodUntil = trustedUntil;
        // The server may name a shorter lifetime. The lifetime is 0 if the server names none (RFC 5077 3.3), or if a TLS 1.2 session has no ticket.
        if (SSL_SESSION_get_ticket_lifetime_hint(ticket) is > 0 and var lifetime)
        {
            goodUntil = Math.Min(goodUntil, now + (long)lifetime);
        }

        _tickets.Add(new KeptTicket(new SafeSslTicket(ticket), trustedUntil, goodUntil, SSL_SESSION_get_protocol_version(ticket) == TLS1_3_VERSION));
    }

    /// <summary>
    /// Forgets all tickets, so that the next handshake uses none. Call this after a failed handshake, because a ticket may have caused the failure.
    /// </summary>
    public void ForgetTickets() => _tickets.Clear();

    private void OfferTicket(nint session, long now)
    {
        if (_tickets.Take(now) is not { } kept)
        {
            return;
        }

        try
        {
            // OpenSSL takes its own reference to the ticket.
            _ = SSL_set_session(session, kept.Ticket);
            _ = SSL_set_ex_data(session, ApplicationData, (nint)kept.TrustedUntil);
        }
        catch (ObjectDisposedException)
        {
            // Another connection attempt has just disposed the ticket, so this attempt makes a full handshake.
        }
        finally
        {
            if (kept.IsForOneUse)
            {
                kept.Ticket.Dispose();
            }
        }
    }

    private int SetHost(nint session, nint parameters)
    {
        X509_VERIFY_PARAM_set_hostflags(parameters, X509_CHECK_FLAG_NO_PARTIAL_WILDCARDS);
        fixed (byte* name = Encoding.ASCII.GetBytes(_targetHost + '\0'))
        {
            _ = SSL_ctrl(session, SSL_CTRL_SET_TLSEXT_HOSTNAME, TLSEXT_NAMETYPE_host_name, name);
        }

        return X509_VERIFY_PARAM_set1_host(parameters, _targetHost, 0);
    }
}
