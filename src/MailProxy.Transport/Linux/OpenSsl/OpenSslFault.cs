using static MailProxy.Transport.Linux.OpenSsl.LibSsl;

namespace MailProxy.Transport.Linux.OpenSsl;

/// <summary>OpenSSL's reason for a failed handshake.</summary>
/// <param name="Reason">The number of the reason (ERR_GET_REASON); 0 if the connection ended.</param>
/// <param name="Words">OpenSSL's text for the reason.</param>
/// <param name="HasBegun">True if the client or the server had sent something before the failure.</param>
/// <param name="Certificate">The peer's certificate if it was refused; otherwise null.</param>
internal sealed record OpenSslFault(int Reason, string Words, bool HasBegun, RefusedCertificate? Certificate)
{
    public TlsOutcome Outcome => Reason switch
    {
        SSL_R_CERTIFICATE_VERIFY_FAILED or SSL_R_PEER_DID_NOT_RETURN_A_CERTIFICATE => TlsOutcome.CertificateRejected,
        SSL_R_NO_APPLICATION_PROTOCOL or SSL_R_TLSV1_ALERT_NO_APPLICATION_PROTOCOL => TlsOutcome.WrongApplicationProtocol,
        0 => TlsOutcome.Aborted,
        _ => TlsOutcome.HandshakeFailed,
    };

    /// <summary>Returns the reason as a phrase for the log, or an empty text if the handshake had not begun.</summary>
    /// <param name="host">The name that the server should have; null if the peer is a client.</param>
    public string Describe(string? host) => Reason switch
    {
        SSL_R_PEER_DID_NOT_RETURN_A_CERTIFICATE => CertificateRefusal.Missing,
        SSL_R_CERTIFICATE_VERIFY_FAILED when Certificate is { } refused =>
            CertificateRefusal.Of(FlawOf(refused.Error), refused.Peer, refused.Flawed, host, LibCrypto.TextOfVerifyError(refused.Error)),
        SSL_R_NO_APPLICATION_PROTOCOL => TlsReasons.WrongApplicationProtocol,
        0 => HasBegun ? TlsReasons.Left : "",
        _ => TlsReasons.Of(Reason, Words),
    };

    // The numbers are X509_V_ERR_* of OpenSSL's x509_vfy.h.
    private static CertificateFlaw FlawOf(int error) => error switch
    {
        9 => CertificateFlaw.NotYetValid,
        10 => CertificateFlaw.Expired,
        18 => CertificateFlaw.SelfSigned,
        2 or 19 or 20 or 21 or 27 => CertificateFlaw.UnknownAuthority,
        23 => CertificateFlaw.Revoked,
        26 => CertificateFlaw.WrongUsage,
        62 or 64 => CertificateFlaw.WrongName,
        _ => CertificateFlaw.Other,
    };
}
