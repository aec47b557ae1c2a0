using static MailProxy.Transport.Linux.OpenSsl.LibSsl;

namespace MailProxy.Transport.Linux.OpenSsl;

internal static unsafe class OpenSslSessionInfo
{
    /// <summary>Returns the TLS version, which is 1.2 or 1.3, because the contexts allow no other.</summary>
    [SuppressMessage("Security", "CA5397", Justification = "It names what was agreed on, it does not choose.")]
    [SuppressMessage("Security", "CA5398", Justification = "It names what was agreed on, it does not choose.")]
    public static SslProtocols ProtocolOf(nint session) => SSL_version(session) == TLS1_3_VERSION ? SslProtocols.Tls13 : SslProtocols.Tls12;

    /// <summary>
    /// Returns true if the session supports the channel binding tls-exporter. This requires TLS 1.3 or the extended master secret. Otherwise the binding's
    /// value is not unique to the session (RFC 9266 4.2).
    /// </summary>
    public static bool HasExporter(nint session) =>
        SSL_version(session) == TLS1_3_VERSION || SSL_ctrl(session, SSL_CTRL_GET_EXTMS_SUPPORT, 0, null) == 1;

    /// <summary>Returns the channel binding tls-exporter (RFC 9266 2).</summary>
    public static byte[]? ExporterOf(nint session)
    {
        var octets = new byte[ChannelBindings.ExporterOctets];
        var label = ChannelBindings.ExporterLabel;
        fixed (byte* target = octets, name = label)
        {
            // An empty context is passed explicitly. In TLS 1.2, an empty context and no context give different results.
            return SSL_export_keying_material(session, target, (nuint)octets.Length, name, (nuint)label.Length, name, 0, usesContext: 1) == 1 ? octets : null;
        }
    }

    /// <summary>Returns the channel binding tls-server-end-point (RFC 5929 4); call it only on the server.</summary>
    public static byte[]? EndPointOf(nint session)
    {
        var own = SSL_get_certificate(session);
        if (own == 0)
        {
            return null;
        }

        using var certificate = SafeX509.Copy(own);
        return ChannelBindings.OfCertificate(certificate);
    }

    /// <summary>
    /// Returns the cipher's IANA name, or an empty text if there is no cipher. The name is valid even after the session has ended, because ciphers are
    /// constants of the library.
    /// </summary>
    public static string NameOfCipher(nint cipher) => cipher == 0 ? "" : Marshal.PtrToStringUTF8(SSL_CIPHER_standard_name(cipher)) ?? "";

    /// <summary>Returns copies of the peer's certificate and of its CAs, up to the root. The list is empty if the peer has shown none.</summary>
    /// <exception cref="CryptographicException">.NET cannot read a certificate.</exception>
    public static X509Certificate2[] VerifiedChainOf(nint session)
    {
        var chain = SSL_get0_verified_chain(session);
        return [.. Enumerable.Range(0, Math.Max(LibCrypto.OPENSSL_sk_num(chain), 0)).Select(i => SafeX509.Copy(LibCrypto.OPENSSL_sk_value(chain, i)))];
    }

    public static string? ServerNameOf(nint session) => Marshal.PtrToStringUTF8(SSL_get_servername(session, TLSEXT_NAMETYPE_host_name));

    public static string? ApplicationProtocolOf(nint session)
    {
        byte* name = null;
        uint length = 0;
        SSL_get0_alpn_selected(session, &name, &length);
        return length == 0 ? null : Encoding.ASCII.GetString(name, (int)length);
    }
}
