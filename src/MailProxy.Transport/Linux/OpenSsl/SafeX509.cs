using static MailProxy.Transport.Linux.OpenSsl.LibCrypto;

namespace MailProxy.Transport.Linux.OpenSsl;

/// <summary>An X509 object of OpenSSL, which is freed when this object is disposed.</summary>
internal sealed unsafe class SafeX509() : SafeHandleZeroOrMinusOneIsInvalid(ownsHandle: true)
{
    /// <summary>OpenSSL's pointer, valid until dispose.</summary>
    public nint Value => handle;

    /// <summary>Converts a .NET certificate. Throws <see cref="CryptographicException"/> if OpenSSL cannot read the certificate.</summary>
    public static SafeX509 Of(X509Certificate2 certificate)
    {
        var octets = certificate.RawData;
        fixed (byte* start = octets)
        {
            var at = start;
            var decoded = d2i_X509(0, &at, octets.Length);
            return decoded.IsInvalid ? throw new CryptographicException($"OpenSSL cannot read the certificate '{certificate.Subject}'.") : decoded;
        }
    }

    /// <summary>Copies a certificate that OpenSSL owns. Throws <see cref="CryptographicException"/> if .NET cannot read the certificate.</summary>
    public static X509Certificate2 Copy(nint certificate) => X509CertificateLoader.LoadCertificate(Encode(certificate));

    /// <summary>Returns a certificate as DER, or nothing if OpenSSL fails.</summary>
    public static byte[] Encode(nint certificate)
    {
        var octets = new byte[Math.Max(i2d_X509(certificate, null), 0)];
        fixed (byte* start = octets)
        {
            var at = start;
            return octets.Length > 0 && i2d_X509(certificate, &at) == octets.Length ? octets : [];
        }
    }

    public X509Certificate2 ToCertificate()
    {
        // Another thread may dispose this object at the same time, so a reference is held during the copy.
        var isHeld = false;
        try
        {
            DangerousAddRef(ref isHeld);
            return Copy(handle);
        }
        finally
        {
            if (isHeld)
            {
                DangerousRelease();
            }
        }
    }

    protected override bool ReleaseHandle()
    {
        X509_free(handle);
        return true;
    }
}
