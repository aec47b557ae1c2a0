using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace MailProxy.Certificates;

/// <summary>Creates certificate requests for servers, and self-signed certificates.</summary>
internal static class SelfSigned
{
    // A common name has at most 64 characters (RFC 5280 A.1). The limit does no harm, because clients check the subject alternative names.
    private const int LongestCommonName = 64;

    /// <param name="key">An RSA or ECDSA key.</param>
    /// <param name="names">Host names or IP addresses.</param>
    public static CertificateRequest Request(AsymmetricAlgorithm key, IReadOnlyList<string> names)
    {
        var (subject, alternatives) = (new X500DistinguishedNameBuilder(), new SubjectAlternativeNameBuilder());
        if (names[0].Length <= LongestCommonName)
        {
            subject.AddCommonName(names[0]);
        }

        foreach (var name in names)
        {
            if (IPAddress.TryParse(name, out var address))
            {
                alternatives.AddIpAddress(address);
            }
            else
            {
                alternatives.AddDnsName(name);
            }
        }

        var request = key is RSA rsa
            ? new CertificateRequest(subject.Build(), rsa, HashAlgorithmName.SHA256, RSASignaturePadding.Pkcs1)
            : new CertificateRequest(subject.Build(), (ECDsa)key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(alternatives.Build());
        return request;
    }

    /// <summary>The certificate is valid from the day before, because the clocks of other machines may be slow.</summary>
    public static X509Certificate2 Create(
        AsymmetricAlgorithm key, IReadOnlyList<string> names, DateTimeOffset now, TimeSpan lifetime, X509Extension? more = null)
    {
        var request = Request(key, names);
        request.CertificateExtensions.Add(new X509BasicConstraintsExtension(false, false, 0, critical: true));
        request.CertificateExtensions.Add(new X509EnhancedKeyUsageExtension([new Oid("1.3.6.1.5.5.7.3.1")], critical: false));
        if (more is not null)
        {
            request.CertificateExtensions.Add(more);
        }

        return request.CreateSelfSigned(now.AddDays(-1), now + lifetime);
    }
}
