using static MailProxy.Transport.Linux.OpenSsl.LibCrypto;
using static MailProxy.Transport.Linux.OpenSsl.LibSsl;

namespace MailProxy.Transport.Linux.OpenSsl;

/// <summary>OpenSSL's SSL_CTX, which all sessions with the same certificate and policy share.</summary>
internal sealed unsafe class SafeSslContext : SafeHandleZeroOrMinusOneIsInvalid
{
    private SafeSslContext(nint context)
        : base(ownsHandle: true) => SetHandle(context);

    /// <summary>
    /// Creates a context for TLS 1.2 and later. Renegotiation and the session cache are off. A session releases its buffers whenever they are empty.
    /// </summary>
    public static SafeSslContext Create(nint method, nint library = 0)
    {
        var context = new SafeSslContext(SSL_CTX_new_ex(library, 0, method));
        if (context.IsInvalid)
        {
            throw Broken("cannot make a TLS context");
        }

        _ = SSL_CTX_ctrl(context, SSL_CTRL_SET_MIN_PROTO_VERSION, TLS1_2_VERSION, 0);
        // Idle sessions release their empty buffers, which reduces an idle session from 47 KB to 13.9 KB (OpenSSL 3.0). Most of the 13.9 KB cannot be released:
        // 7.6 KB for the SSL object, 1.9 for ciphers, 0.9 for the session, and 0.9 for handshake keys.
        _ = SSL_CTX_ctrl(context, SSL_CTRL_MODE, SSL_MODE_RELEASE_BUFFERS, 0);
        _ = SSL_CTX_ctrl(context, SSL_CTRL_SET_SESS_CACHE_MODE, SSL_SESS_CACHE_OFF, 0);
        _ = SSL_CTX_set_options(context, SSL_OP_NO_RENEGOTIATION);
        return context;
    }

    /// <summary>Sets the certificate to present, its key and the intermediates to send with it. Call <see cref="Trust"/> first.</summary>
    public void Use(X509Certificate2 certificate, X509Certificate2Collection? intermediates)
    {
        using (var own = SafeX509.Of(certificate))
        {
            Require(SSL_CTX_use_certificate(this, own.Value), $"refuses the certificate '{certificate.Subject}'");
        }

        UseKeyOf(certificate);
        if (intermediates is not { Count: > 0 })
        {
            // Without a chain, OpenSSL would build and verify one from the trusted authorities in every handshake. A peer needs no root (RFC 8446 4.4.2).
            _ = SSL_CTX_ctrl(this, SSL_CTRL_BUILD_CERT_CHAIN, SSL_BUILD_CHAIN_FLAG_NO_ROOT | SSL_BUILD_CHAIN_FLAG_IGNORE_ERROR, 0);
            ERR_clear_error();
            return;
        }

        foreach (var intermediate in intermediates)
        {
            using var sent = SafeX509.Of(intermediate);
            Require((int)SSL_CTX_ctrl(this, SSL_CTRL_CHAIN_CERT, 1, sent.Value), $"refuses the certificate '{intermediate.Subject}'");
        }
    }

    /// <param name="sendNames">True to send the authorities' names to clients, which use them to select a certificate.</param>
    public void Trust(X509Certificate2Collection authorities, bool sendNames)
    {
        foreach (var authority in authorities)
        {
            using var trusted = SafeX509.Of(authority);
            Require(X509_STORE_add_cert(SSL_CTX_get_cert_store(this), trusted.Value), $"refuses the authority '{authority.Subject}'");
            if (sendNames)
            {
                _ = SSL_CTX_add_client_CA(this, trusted.Value);
            }
        }
    }

    protected override bool ReleaseHandle()
    {
        SSL_CTX_free(handle);
        return true;
    }

    private static void Require(int result, string complaint)
    {
        if (result != 1)
        {
            throw Broken(complaint);
        }
    }

    private static CryptographicException Broken(string complaint) => new($"OpenSSL {complaint} (reason {TakeReason()}).");

    private void UseKeyOf(X509Certificate2 certificate)
    {
        using var key = (AsymmetricAlgorithm?)certificate.GetECDsaPrivateKey() ?? certificate.GetRSAPrivateKey();
        var octets = key?.ExportPkcs8PrivateKey() ?? throw new CryptographicException($"The certificate '{certificate.Subject}' has no ECDSA or RSA key.");
        var decoded = 0;
        try
        {
            fixed (byte* start = octets)
            {
                var at = start;
                var pointer = d2i_AutoPrivateKey(0, &at, octets.Length);
                decoded = pointer == 0 ? 0 : SSL_CTX_use_PrivateKey(this, pointer);
                EVP_PKEY_free(pointer);
            }
        }
        finally
        {
            // This copy of the private key is cleared, so that only OpenSSL's copy is left.
            CryptographicOperations.ZeroMemory(octets);
        }

        Require(decoded, $"refuses the key of '{certificate.Subject}'");
    }
}
