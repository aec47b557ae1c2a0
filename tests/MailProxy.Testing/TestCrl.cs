using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace MailProxy.Testing;

/// <summary>Makes the content of a file of CAs with CRLs.</summary>
public static class TestCrl
{
    /// <summary>Returns the CA's certificate and its CRL as PEM. The CRL is valid for decades.</summary>
    public static string PemRevoking(this TestAuthority authority, params X509Certificate2[] revoked) =>
        authority.Issuer.Root.ExportCertificatePem() + "\n" + Of(authority.Issuer.Root, revoked);

    /// <summary>Returns a CRL as PEM.</summary>
    /// <param name="issuer">A CA's certificate with its private key.</param>
    public static string Of(X509Certificate2 issuer, X509Certificate2[] revoked, DateTimeOffset? from = null, DateTimeOffset? until = null)
    {
        var builder = new CertificateRevocationListBuilder();
        foreach (var certificate in revoked)
        {
            builder.AddEntry(certificate, TestAuthority.NotBefore);
        }

        var octets = builder.Build(
            issuer, 1, until ?? TestAuthority.NotAfter, HashAlgorithmName.SHA256, RSASignaturePadding.Pkcs1, from ?? TestAuthority.NotBefore);
        return PemEncoding.WriteString("X509 CRL", octets) + "\n";
    }
}
