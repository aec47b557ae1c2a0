namespace MailProxy.Transport.Tls;

/// <summary>
/// A certificate authority (CA) in a directory of PEM files. The CA itself is in <c>ca.pem</c> and <c>ca.key</c>. Each issued certificate has a similar pair of
/// files.
/// Valid certificates in the directory are used again. A new certificate is issued if the old one is missing, expires soon, or does not have the requested
/// names.
/// </summary>
public sealed class CertificateAuthority
{
    private const string RootName = "ca";

    // The CA is valid much longer than the certificates that it signs, because users must import a new CA when it expires.
    private static readonly TimeSpan RootLifetime = TimeSpan.FromDays(3650);

    // Apple's clients refuse server certificates that are valid for more than 398 days.
    private static readonly TimeSpan LeafLifetime = TimeSpan.FromDays(397);

    // The remaining lifetime at which a certificate is renewed. 45 days are enough for nodes that are restarted only once a month.
    private static readonly TimeSpan RenewBefore = TimeSpan.FromDays(45);

    // The validity of a certificate begins a day before it is issued, because the clocks of other hosts may be slow.
    private static readonly TimeSpan ClockSkew = TimeSpan.FromDays(1);

    private readonly string _directory;
    private readonly TimeProvider _time;
    private readonly CertificateIssuer _issuer;

    private CertificateAuthority(string directory, CertificateIssuer issuer, TimeProvider time)
    {
        _directory = directory;
        _issuer = issuer;
        _time = time;
    }

    public X509Certificate2 Root => _issuer.Root;

    /// <summary>
    /// A list that contains only <see cref="Root"/>, for <see cref="TlsServerSettings.ClientAuthorities"/> and <see cref="TlsClientSettings.Authorities"/>.
    /// </summary>
    public X509Certificate2Collection Authorities => [Root];

    /// <summary>The file with the CA's certificate, which clients must import.</summary>
    public string RootPath => CertificatePath(_directory, RootName);

    /// <summary>
    /// Loads the CA from a directory, or creates the directory and a new CA. Throws <see cref="CertificateFileException"/> if the CA can neither be loaded nor
    /// created.
    /// </summary>
    public static CertificateAuthority LoadOrCreate(string directory, TimeProvider time)
    {
        var root = TryLoad(directory, RootName);
        // The CA must stay valid longer than a certificate that it signs today.
        if (root is not null && root.NotAfter.ToUniversalTime() > (time.GetUtcNow() + LeafLifetime).UtcDateTime)
        {
            return new CertificateAuthority(directory, new CertificateIssuer(root), time);
        }

        var now = time.GetUtcNow();
        var issuer =
            CertificateIssuer.Create("MailProxy CA " + Convert.ToHexStringLower(RandomNumberGenerator.GetBytes(4)), now - ClockSkew, now + RootLifetime);
        Store(directory, RootName, issuer.Root);
        return new CertificateAuthority(directory, issuer, time);
    }

    /// <param name="name">The common name, which is also the name of the files. Letters, digits and <c>-._</c> are allowed.</param>
    /// <param name="dnsNames">Host names; wildcards are allowed.</param>
    public X509Certificate2 IssueServer(string name, IReadOnlyList<string> dnsNames, IReadOnlyList<IPAddress> addresses) => LoadOrIssue(
        name,
        known => SameNames(known, dnsNames, addresses),
        (from, to) => _issuer.IssueServer(name, dnsNames, addresses, from, to));

    /// <summary>Issues a certificate for a client. The common name is also the name of the files. Letters, digits and <c>-._</c> are allowed.</summary>
    public X509Certificate2 IssueClient(string commonName) =>
        LoadOrIssue(
            commonName, static known => !known.Extensions.OfType<X509SubjectAlternativeNameExtension>().Any(),
            (from, to) => _issuer.IssueClient(commonName, from, to));

    private static bool SameNames(X509Certificate2 certificate, IReadOnlyList<string> dnsNames, IReadOnlyList<IPAddress> addresses)
    {
        var names = certificate.Extensions.OfType<X509SubjectAlternativeNameExtension>().FirstOrDefault();
        return names is not null
            && names.EnumerateDnsNames().ToHashSet(StringComparer.OrdinalIgnoreCase).SetEquals(dnsNames)
            && names.EnumerateIPAddresses().ToHashSet().SetEquals(addresses);
    }

    private static string CertificatePath(string directory, string name) => Path.Combine(directory, name + ".pem");

    private static string KeyPath(string directory, string name) => Path.Combine(directory, name + ".key");

    private static X509Certificate2? TryLoad(string directory, string name) =>
        File.Exists(CertificatePath(directory, name)) && File.Exists(KeyPath(directory, name))
            ? PemFiles.LoadWithKey(CertificatePath(directory, name), KeyPath(directory, name))
            : null;

    private static void Store(string directory, string name, X509Certificate2 certificate)
    {
        try
        {
            Directory.CreateDirectory(directory);
            using var key = certificate.GetECDsaPrivateKey()!;
            // The key is written first. If a crash leaves only the key, the key is simply replaced later. If a crash left only the certificate, that would be
            // an error.
            PrivateFile.Write(KeyPath(directory, name), key.ExportPkcs8PrivateKeyPem() + "\n");
            PrivateFile.Write(CertificatePath(directory, name), certificate.ExportCertificatePem() + "\n");
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            throw new CertificateFileException($"Certificates cannot be kept in '{directory}': {exception.Message}", exception);
        }
    }

    private X509Certificate2 LoadOrIssue(string name, Func<X509Certificate2, bool> isWanted, Func<DateTimeOffset, DateTimeOffset, X509Certificate2> issue)
    {
        if (name == RootName || name.Length == 0 || name[0] == '.' || !name.All(c => char.IsAsciiLetterOrDigit(c) || c is '-' or '.' or '_'))
        {
            throw new ArgumentException($"'{name}' cannot be a certificate's file name.", nameof(name));
        }

        var now = _time.GetUtcNow();
        var known = TryLoadLeaf(name);
        if (known is not null && known.NotAfter.ToUniversalTime() > (now + RenewBefore).UtcDateTime && IsSignedByRoot(known, now) && isWanted(known))
        {
            return known;
        }

        known?.Dispose();
        var issued = issue(now - ClockSkew, now + LeafLifetime);
        Store(_directory, name, issued);
        return issued;
    }

    private X509Certificate2? TryLoadLeaf(string name)
    {
        try
        {
            return TryLoad(_directory, name);
        }
        catch (CertificateFileException)
        {
            // A crash may have left a new key with the old certificate, so both are issued again.
            return null;
        }
    }

    private bool IsSignedByRoot(X509Certificate2 certificate, DateTimeOffset now)
    {
        using var chain = new X509Chain { ChainPolicy = ChainPolicies.For(Authorities, now) };
        return chain.Build(certificate);
    }
}
