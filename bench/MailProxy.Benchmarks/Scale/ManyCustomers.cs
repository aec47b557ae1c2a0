using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using MailProxy.Certificates.Acme;
using MailProxy.Certificates.Acme.Customers;
using MailProxy.Configuration;
using MailProxy.Nodes.Configuration;

namespace MailProxy.Benchmarks.Scale;

/// <summary>
/// Takes the place of the ordering proxy for bench/many-customers, because a CA's rate limit allows no thousands of orders. Stores certificates for
/// mail.d0.example and so on, prints "ready", and then renews the one whose number is on each line of standard input.
/// </summary>
internal static class ManyCustomers
{
    public static async Task<int> RunAsync(string file, int count)
    {
        var config = ConfigurationLoader.Load<ProxyConfig>(file, []);
        config.Acme.Folder += "-orderer";
        using var store = new CustomerStore(new AcmeNode("orderer", config.Node.HostName, config.Acme, config.Consul), TimeProvider.System);

        // The size of a chain is that of Let's Encrypt's default: a key of 2,048 bits for the intermediate, and one for the name.
        using var key = RSA.Create(2048);
        var request = new CertificateRequest("CN=Intermediate", key, HashAlgorithmName.SHA256, RSASignaturePadding.Pkcs1);
        request.CertificateExtensions.Add(X509BasicConstraintsExtension.CreateForCertificateAuthority());
        using var issuer = request.CreateSelfSigned(DateTimeOffset.UtcNow.AddDays(-1), DateTimeOffset.UtcNow.AddYears(1));
        void Issue(string name) => store.Keep((store.Find(name)?.State ?? new(name)).With(PemFor(name, key, issuer), DateTimeOffset.UtcNow));
        for (var number = 0; number < count; number++)
        {
            Issue($"mail.d{number}.example");
        }

        await store.ShareAsync(CancellationToken.None);
        await Console.Out.WriteLineAsync("ready");
        while (await Console.In.ReadLineAsync() is { } number)
        {
            Issue($"mail.d{number}.example");
            await store.ShareAsync(CancellationToken.None);
        }

        return 0;
    }

    private static string PemFor(string name, RSA key, X509Certificate2 issuer)
    {
        var request = new CertificateRequest($"CN={name}", key, HashAlgorithmName.SHA256, RSASignaturePadding.Pkcs1);
        var names = new SubjectAlternativeNameBuilder();
        names.AddDnsName(name);
        request.CertificateExtensions.Add(names.Build());
        using var issued = request.Create(issuer, DateTimeOffset.UtcNow, DateTimeOffset.UtcNow.AddDays(90), RandomNumberGenerator.GetBytes(16));
        return string.Join('\n', issued.ExportCertificatePem(), issuer.ExportCertificatePem(), key.ExportPkcs8PrivateKeyPem());
    }
}
