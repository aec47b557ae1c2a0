using static MailProxy.Transport.Linux.OpenSsl.LibCrypto;

namespace MailProxy.Transport.Linux.OpenSsl;

/// <summary>
/// The server's certificate that one client context has verified last. OpenSSL verifies for a time in whole seconds, so the same certificate needs no second
/// verification in that second. The server still proves in each handshake that it has the key. Thread-safe.
/// </summary>
internal sealed class VerifiedCertificate
{
    private static readonly EqualityComparer<byte[]> SameOctets = EqualityComparer<byte[]>.Create((one, other) => one.AsSpan().SequenceEqual(other));

    private volatile Verdict? _last;

    /// <summary>Returns when the first certificate of the chain expires, in seconds since 1970, or null if the chain is refused.</summary>
    /// <param name="verification">OpenSSL's X509_STORE_CTX.</param>
    public long? Verify(nint verification)
    {
        var second = X509_VERIFY_PARAM_get_time(X509_STORE_CTX_get0_param(verification));
        var sent = X509_STORE_CTX_get0_untrusted(verification);
        var shown = new byte[Math.Max(OPENSSL_sk_num(sent), 0)][];
        for (var i = 0; i < shown.Length; i++)
        {
            // The first is the server's own certificate, and the others are its intermediates.
            shown[i] = SafeX509.Encode(OPENSSL_sk_value(sent, i));
        }

        if (_last is { } last && last.Second == second && last.Chain.SequenceEqual(shown, SameOctets))
        {
            return last.ExpiresAt;
        }

        if (X509_verify_cert(verification) != 1)
        {
            _last = null;
            return null;
        }

        var expiresAt = VerifiedUntil.ExpiryOf(X509_STORE_CTX_get0_chain(verification));
        _last = shown is [{ Length: > 0 }, ..] ? new(shown, second, expiresAt) : null;
        return expiresAt;
    }

    private sealed record Verdict(byte[][] Chain, long Second, long ExpiresAt);
}
