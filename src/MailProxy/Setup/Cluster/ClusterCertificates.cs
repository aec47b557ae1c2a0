using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace MailProxy.Setup.Cluster;

/// <summary>The cluster's own CAs. They issue a certificate if it is missing, has other names or another CA, or ends soon.</summary>
internal sealed class ClusterCertificates(ClusterSecrets secrets, Renewal renewal)
{
    public const string OfConsul = "consul-ca.pem";
    public const string OfStores = "stores-ca.pem";
    public const string OfClients = "clients-ca.pem";
    public const string OfAdmin = "admin-ca.pem";

    /// <summary>Signs what mail programs get while the operator has named no certificate.</summary>
    public const string OfTrial = "trial-ca.pem";

    private static readonly TimeSpan Year = TimeSpan.FromDays(365);

    /// <summary>When the first of the certificates ends that were asked for.</summary>
    public DateTimeOffset FirstEnd { get; private set; } = DateTimeOffset.MaxValue;

    // The clocks of other machines may be slow.
    private DateTimeOffset Yesterday => renewal.Now.AddDays(-1);

    /// <summary>Returns a CA's certificate without its key.</summary>
    public string Authority(string name)
    {
        using var root = Root(name);
        return root.ExportCertificatePem();
    }

    /// <param name="file">The name of the secret that keeps certificate and key.</param>
    /// <param name="names">DNS names and IP addresses.</param>
    public (string Certificate, string Key) Issue(string authority, string file, string subject, params string[] names)
    {
        using var root = Root(authority);
        using var kept = secrets.Find(file) is { } text ? Load(file, text) : null;
        var alternatives = AlternativesOf(names);
        var isGood = kept is not null && !renewal.IsForAll && Fits(kept, root, alternatives);
        using var made = isGood ? null : Make(authority, root, subject, alternatives);
        if (made is not null)
        {
            secrets.Put(file, TextOf(made));
        }

        var certificate = made ?? kept!;
        FirstEnd = new[] { FirstEnd, certificate.NotAfter }.Min();
        return (certificate.ExportCertificatePem(), KeyOf(certificate));
    }

    private static X509Extension AlternativesOf(string[] names)
    {
        var builder = new SubjectAlternativeNameBuilder();
        foreach (var name in names)
        {
            if (!name.StartsWith('[') && IPAddress.TryParse(name, out var address))
            {
                builder.AddIpAddress(address);
            }
            else
            {
                builder.AddDnsName(name);
            }
        }

        return builder.Build();
    }

    private static string TextOf(X509Certificate2 certificate) => $"{certificate.ExportCertificatePem()}\n{KeyOf(certificate)}";

    private static string KeyOf(X509Certificate2 certificate)
    {
        using var key = certificate.GetECDsaPrivateKey()!;
        return key.ExportPkcs8PrivateKeyPem();
    }

    private bool Fits(X509Certificate2 certificate, X509Certificate2 root, X509Extension alternatives)
    {
        var signer = X509AuthorityKeyIdentifierExtension.CreateFromCertificate(root, includeKeyIdentifier: true, includeIssuerAndSerial: false);
        bool Has(X509Extension wanted) => certificate.Extensions[wanted.Oid!.Value!]?.RawData.SequenceEqual(wanted.RawData) == true;
        return Has(signer) && Has(alternatives) && certificate.NotBefore < renewal.Now && certificate.NotAfter > renewal.Now + Year;
    }

    private X509Certificate2 Make(string authority, X509Certificate2 root, string subject, X509Extension alternatives)
    {
        var end = renewal.Now + (2 * Year);
        if (root.NotAfter < end || root.NotBefore > renewal.Now)
        {
            throw new IOException(
                $"{secrets.PathOf(authority)} is valid only from {root.NotBefore:yyyy-MM-dd} to {root.NotAfter:yyyy-MM-dd}. "
                + $"Check this machine's clock, or add --new-secret {authority} (docs/cluster.md).");
        }

        CertificateUse[] uses = authority switch
        {
            OfConsul or OfAdmin => [CertificateUse.Server, CertificateUse.Client],
            OfClients => [CertificateUse.Client],
            _ => [CertificateUse.Server],
        };
        return new CertificateIssuer(root).Issue(subject, uses, alternatives, new[] { Yesterday, root.NotBefore }.Max(), end);
    }

    private X509Certificate2 Root(string name) => Load(name, secrets.Keep(name, () =>
    {
        using var root = CertificateIssuer.Create($"MailProxy {Path.GetFileNameWithoutExtension(name)}", Yesterday, Yesterday + (20 * Year)).Root;
        return TextOf(root);
    }));

    private X509Certificate2 Load(string name, string text)
    {
        try
        {
            var certificate = X509Certificate2.CreateFromPem(text, text);
            using var key = certificate.GetECDsaPrivateKey() ?? throw new CryptographicException("It has no ECDSA key.");
            return certificate;
        }
        catch (Exception exception) when (exception is CryptographicException or ArgumentException)
        {
            throw new IOException($"{secrets.PathOf(name)} is not as it was written. Put it back from your backup. {exception.Message}", exception);
        }
    }
}
