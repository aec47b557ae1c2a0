using static MailProxy.Transport.Linux.OpenSsl.LibCrypto;

namespace MailProxy.Transport.Linux.OpenSsl;

/// <summary>
/// The server's certificate that one client context has verified last. OpenSSL verifies for a time in whole seconds, so the same certificate needs no second
/// verification in that second. The server still proves in each handshake that it has the key. Thread-safe.
/// </summary>
internal sealed class VerifiedCertificate
{
    private volatile Verdict? _last;

    /// <param name="verification">OpenSSL's X509_STORE_CTX.</param>
    public bool Verify(nint verification)
    {
        var second = X509_VERIFY_PARAM_get_time(X509_STORE_CTX_get0_param(verification));
        var shown = SafeX509.Encode(X509_STORE_CTX_get0_cert(verification));
        if (_last is { } last && last.Second == second && last.Certificate.AsSpan().SequenceEqual(shown))
        {
            return true;
        }

        var isGood = X509_verify_cert(verification) == 1;
        _last = isGood && shown.Length > 0 ? new(shown, second) : null;
        return isGood;
    }

    private sealed record Verdict(byte[] Certificate, long Second);
}
