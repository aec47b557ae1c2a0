using MailProxy.Testing;
using MailProxy.Transport.Tls;

namespace MailProxy.Transport.Tests.Tls;

/// <summary>Certificate files of a test authority.</summary>
internal sealed class TestFiles : IDisposable
{
    private readonly TempDirectory _directory = new();
    private readonly CertificateIssuer _issuer = CertificateIssuer.Create("Test CA", TestAuthority.NotBefore, TestAuthority.NotAfter);

    public TempDirectory Directory => _directory;

    public System.Security.Cryptography.X509Certificates.X509Certificate2 Root => _issuer.Root;

    /// <summary>Writes or replaces <c>NAME.pem</c> and <c>NAME.key</c> for <c>NAME.example.org</c>. Returns options for them.</summary>
    public TlsOptions Options(string name)
    {
        var (certificate, key) = Renew(name);
        return new TlsOptions { Certificate = certificate, Key = key };
    }

    /// <summary>Replaces certificate and key in the same files.</summary>
    public (string Certificate, string Key) Renew(string name) => Renew(name, TestAuthority.NotAfter);

    public (string Certificate, string Key) Renew(string name, DateTimeOffset notAfter, DateTimeOffset? notBefore = null)
    {
        using var issued = _issuer.IssueServer(name, [$"{name}.example.org"], [], notBefore ?? TestAuthority.NotBefore, notAfter);
        using var key = System.Security.Cryptography.X509Certificates.ECDsaCertificateExtensions.GetECDsaPrivateKey(issued)!;
        File.WriteAllText(_directory.File($"{name}.key"), key.ExportPkcs8PrivateKeyPem());
        File.WriteAllText(_directory.File($"{name}.pem"), issued.ExportCertificatePem());
        return (_directory.File($"{name}.pem"), _directory.File($"{name}.key"));
    }

    public void Dispose() => _directory.Dispose();
}
