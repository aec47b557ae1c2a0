using static MailProxy.Transport.Linux.OpenSsl.LibCrypto;

namespace MailProxy.Transport.Linux.OpenSsl;

/// <summary>
/// Keeps a copy of a refused certificate, because OpenSSL frees the certificate after the handshake. The callback does not change OpenSSL's decision.
/// </summary>
internal static unsafe class VerifyCallback
{
    // Each thread has its own value. The callback sets it, and the same thread reads it right afterwards (see Take).
    [ThreadStatic]
    private static RefusedCertificate? _refused;

    public static nint Pointer
    {
        get
        {
            delegate* unmanaged[Cdecl]<int, nint, int> callback = &OnVerified;
            return (nint)callback;
        }
    }

    /// <summary>Returns the certificate that the last failed handshake on this thread refused, and forgets it.</summary>
    public static RefusedCertificate? Take()
    {
        var refused = _refused;
        _refused = null;
        return refused;
    }

    [UnmanagedCallersOnly(CallConvs = [typeof(CallConvCdecl)])]
    private static int OnVerified(int isGood, nint verification)
    {
        if (isGood != 1)
        {
            _refused = Describe(verification);
        }

        return isGood;
    }

    private static RefusedCertificate? Describe(nint verification)
    {
        try
        {
            var peer = Copy(X509_STORE_CTX_get0_cert(verification));
            return peer is null
                ? null
                : new RefusedCertificate(X509_STORE_CTX_get_error(verification), peer, Copy(X509_STORE_CTX_get_current_cert(verification)) ?? peer);
        }
        catch (CryptographicException)
        {
            // An exception must not pass through OpenSSL's code, so the certificate is refused without details.
            return null;
        }
    }

    private static X509Certificate2? Copy(nint certificate) => certificate == 0 ? null : SafeX509.Copy(certificate);
}

/// <param name="Error">OpenSSL's number of the error (X509_V_ERR_...).</param>
/// <param name="Flawed">The certificate that has the problem: either the peer's own certificate or a CA's.</param>
internal sealed record RefusedCertificate(int Error, X509Certificate2 Peer, X509Certificate2 Flawed);
