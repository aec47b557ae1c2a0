using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace MailProxy.Certificates;

/// <summary>Describes the certificates of a proxy's listeners, for <c>mailproxy certificates</c>.</summary>
internal static class CertificateListing
{
    private const string Rsa = "1.2.840.113549.1.1.1";

    /// <summary>Lists all loaded certificates, each with the names for which clients get it now.</summary>
    /// <param name="servesBothTypes">False for the portable transport, which serves only one certificate for a name.</param>
    public static IReadOnlyList<AdminCertificate> Of(TlsServerSettings settings, bool servesBothTypes, DateTimeOffset now)
    {
        var choice = new CertificateChoice(settings);
        var served = settings.Certificates.SelectMany(CertificateNames.DnsNamesOf).Distinct(StringComparer.OrdinalIgnoreCase)
            .SelectMany(Chosen, (name, thumbprint) => (Name: name, Thumbprint: thumbprint)).ToLookup(entry => entry.Thumbprint, entry => entry.Name);
        var defaults = Chosen(null).ToList();
        return
        [
            .. settings.Certificates.DistinctBy(one => one.Thumbprint).Select(one => Describe(one, settings.Origins.GetValueOrDefault(one.Thumbprint, "")) with
            {
                ServedFor = [.. served[one.Thumbprint]],
                IsDefault = defaults.Contains(one.Thumbprint),
                Problem = CertificateFitness.FindFault(one, CertificateUse.Server, now),
            }),
        ];

        IEnumerable<string> Chosen(string? name) => choice.For(name, now).Take(servesBothTypes ? 2 : 1).Select(one => one.Thumbprint);
    }

    public static AdminCertificate Describe(X509Certificate2 certificate, string source) => new(
        source, CertificateNames.DnsNamesOf(certificate), certificate.Issuer, certificate.SerialNumber, certificate.NotBefore.ToUniversalTime(),
        certificate.NotAfter.ToUniversalTime(), KeyTypeOf(certificate), KeyHashOf(certificate));

    /// <summary>Returns <c>rsa</c> or <c>ecdsa</c>, as in the setting <c>Acme:KeyType</c>.</summary>
    public static string KeyTypeOf(X509Certificate2 certificate) => certificate.GetKeyAlgorithm() == Rsa ? "rsa" : "ecdsa";

    /// <summary>Returns the data of a TLSA record of the kind "3 1 1" (RFC 7672 3.1.1).</summary>
    public static string KeyHashOf(X509Certificate2 certificate) =>
        Convert.ToHexStringLower(SHA256.HashData(certificate.PublicKey.ExportSubjectPublicKeyInfo()));
}
