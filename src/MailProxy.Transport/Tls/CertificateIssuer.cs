namespace MailProxy.Transport.Tls;

/// <summary>A certificate authority (CA) in memory, with ECDSA P-256 keys and SHA-256 signatures.</summary>
/// <param name="root">The CA's certificate with its private key.</param>
public sealed class CertificateIssuer(X509Certificate2 root)
{
    // The length of a serial number in octets. Serial numbers must be positive and unique, and have at most 20 octets (RFC 5280 4.1.2.2). 16 random octets are
    // unique in practice.
    private const int SerialOctets = 16;

    public X509Certificate2 Root => root;

    /// <summary>Creates a CA that can sign certificates of servers and clients, but not of other CAs.</summary>
    public static CertificateIssuer Create(string commonName, DateTimeOffset notBefore, DateTimeOffset notAfter)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest(Subject(commonName), key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(
            new X509BasicConstraintsExtension(certificateAuthority: true, hasPathLengthConstraint: true, pathLengthConstraint: 0, critical: true));
        request.CertificateExtensions.Add(new X509KeyUsageExtension(X509KeyUsageFlags.KeyCertSign | X509KeyUsageFlags.CrlSign, critical: true));
        request.CertificateExtensions.Add(new X509SubjectKeyIdentifierExtension(request.PublicKey, critical: false));
        return new CertificateIssuer(request.CreateSelfSigned(notBefore, notAfter));
    }

    public X509Certificate2 IssueServer(
        string commonName, IEnumerable<string> dnsNames, IEnumerable<IPAddress> addresses, DateTimeOffset notBefore, DateTimeOffset notAfter)
    {
        var names = new SubjectAlternativeNameBuilder();
        foreach (var name in dnsNames)
        {
            names.AddDnsName(name);
        }

        foreach (var address in addresses)
        {
            names.AddIpAddress(address);
        }

        return Issue(commonName, [CertificateUse.Server], names.Build(), notBefore, notAfter);
    }

    public X509Certificate2 IssueClient(string commonName, DateTimeOffset notBefore, DateTimeOffset notAfter, X509Extension? names = null) =>
        Issue(commonName, [CertificateUse.Client], names, notBefore, notAfter);

    /// <param name="uses">Server, client or both.</param>
    /// <param name="names">The subject alternative names.</param>
    public X509Certificate2 Issue(
        string commonName, IEnumerable<CertificateUse> uses, X509Extension? names, DateTimeOffset notBefore, DateTimeOffset notAfter)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest(Subject(commonName), key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(new X509BasicConstraintsExtension(false, false, 0, critical: true));
        request.CertificateExtensions.Add(new X509KeyUsageExtension(X509KeyUsageFlags.DigitalSignature, critical: true));
        request.CertificateExtensions.Add(new X509EnhancedKeyUsageExtension([.. uses.Select(UsageOf)], critical: false));
        request.CertificateExtensions.Add(
            X509AuthorityKeyIdentifierExtension.CreateFromCertificate(root, includeKeyIdentifier: true, includeIssuerAndSerial: false));
        if (names is not null)
        {
            request.CertificateExtensions.Add(names);
        }

        var serial = RandomNumberGenerator.GetBytes(SerialOctets);
        serial[0] = (byte)((serial[0] & 0x7F) | 0x01);
        using var certificate = request.Create(root, notBefore, notAfter, serial);
        using var withKey = certificate.CopyWithPrivateKey(key);
        return SslStreamChain.Usable(withKey);
    }

    private static X500DistinguishedName Subject(string commonName)
    {
        var builder = new X500DistinguishedNameBuilder();
        builder.AddCommonName(commonName);
        return builder.Build();
    }

    private static Oid UsageOf(CertificateUse use) => use switch
    {
        CertificateUse.Server => new(CertificateFitness.ServerAuthentication),
        CertificateUse.Client => new(CertificateFitness.ClientAuthentication),
        _ => throw new ArgumentOutOfRangeException(nameof(use), use, "This CA signs no other CA."),
    };
}
