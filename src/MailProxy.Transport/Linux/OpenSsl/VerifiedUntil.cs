using static MailProxy.Transport.Linux.OpenSsl.LibCrypto;

namespace MailProxy.Transport.Linux.OpenSsl;

/// <summary>
/// How long tickets may stand for the verification of a peer's certificate. A resumed handshake does not check the certificate, and yet provides a new ticket
/// for the next handshake. Without a limit, the certificate would never be checked again (RFC 8446 4.6.1). Times are in seconds since 1970.
/// </summary>
internal static class VerifiedUntil
{
    private static readonly nint Epoch = ASN1_TIME_set(0, 0);

    /// <param name="expiresAt">When the first of the certificates expires.</param>
    public static long Of(long expiresAt, DateTimeOffset now) => Math.Min(expiresAt, (now + TicketKeys.TicketLifetime).ToUnixTimeSeconds());

    /// <summary>Returns when the first certificate of a chain expires. An empty chain never does.</summary>
    /// <param name="chain">OpenSSL's STACK_OF(X509), or 0.</param>
    public static unsafe long ExpiryOf(nint chain)
    {
        var earliest = long.MaxValue;
        for (var i = 0; i < OPENSSL_sk_num(chain); i++)
        {
            // A date that cannot be read leaves both at 0, which has long passed.
            var (days, seconds) = (0, 0);
            _ = ASN1_TIME_diff(&days, &seconds, Epoch, X509_get0_notAfter(OPENSSL_sk_value(chain, i)));
            earliest = Math.Min(earliest, (days * TimeSpan.SecondsPerDay) + seconds);
        }

        return earliest;
    }
}
