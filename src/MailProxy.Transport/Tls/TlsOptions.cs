using System.ComponentModel.DataAnnotations;
using Microsoft.Extensions.Logging.Abstractions;

namespace MailProxy.Transport.Tls;

/// <summary>The TLS settings of a listener, as they are in the configuration.</summary>
public sealed class TlsOptions
{
    public TlsOptions()
        : this(takesCrls: true)
    {
    }

    /// <param name="takesCrls">False to refuse CRLs in <see cref="ClientAuthorities"/>, for a server that has listeners which would not apply them.</param>
    public TlsOptions(bool takesCrls) => TakesCrls = takesCrls;

    /// <summary>PEM file with the certificate first, then the intermediates to send with it.</summary>
    public string? Certificate { get; set; }

    /// <summary>PEM file with the private key, without a passphrase. Not set: the key is in the file of Certificate.</summary>
    public string? Key { get; set; }

    /// <summary>
    /// Further certificates, chosen by the host name that the client asks for (SNI). A name can have an RSA certificate and an ECDSA certificate. Each client
    /// gets a kind that it supports. The HTTP listener and the portable transport use only the first of the two.
    /// </summary>
    public List<CertificateFiles> Additional { get; } = [];

    /// <summary>
    /// Folder with further certificates, chosen by the host names in them. A certificate is a file NAME.crt or NAME.pem, with its key in NAME.key. Subfolders
    /// as certbot creates them work too. So do subfolders with tls.crt and tls.key, as Kubernetes mounts them. New, changed and deleted files are noticed
    /// within 30 s.
    /// </summary>
    public string? Folder { get; set; }

    /// <summary>TLS versions that clients may use. Empty: TLS 1.2 and 1.3.</summary>
    [AllowedValues("1.2", "1.3")]
    public List<string> Versions { get; } = [];

    /// <summary>Ciphers of TLS 1.2, in OpenSSL's form, like ssl_ciphers of nginx, e.g. ECDHE+AESGCM:ECDHE+CHACHA20. Not set: OpenSSL's default.</summary>
    public string? Ciphers { get; set; }

    /// <summary>Cipher suites of TLS 1.3, separated by colons, e.g. TLS_AES_256_GCM_SHA384:TLS_CHACHA20_POLY1305_SHA256. Not set: OpenSSL's default.</summary>
    public string? CipherSuites { get; set; }

    /// <summary>
    /// Curves for the key exchange, separated by colons, e.g. X25519MLKEM768:X25519:P-256. The first of these is post-quantum, and needs OpenSSL 3.5.
    /// Only for mail listeners of the Linux transport. Not set: OpenSSL's default.
    /// </summary>
    public string? Curves { get; set; }

    /// <summary>Choose the cipher by the order in Ciphers and CipherSuites, and not by the client's order.</summary>
    public bool PreferServerCiphers { get; set; }

    /// <summary>Ask the CA whether each certificate is revoked, and send the answer to clients (OCSP stapling). Stores refuse this setting.</summary>
    public bool OcspStapling { get; set; }

    /// <summary>
    /// PEM file with the CAs that sign client certificates. At a proxy, it may also have their CRLs. Not set: clients are not asked for a certificate.
    /// </summary>
    public string? ClientAuthorities { get; set; }

    /// <summary>Refuse clients without a valid certificate, also at the HTTPS listener. Needs ClientAuthorities.</summary>
    public bool RequireClientCertificate { get; set; }

    /// <summary>
    /// File with the keys of TLS session tickets. Use the same file on all proxies, so that clients can resume their TLS session at any of them. The file holds
    /// 1 to 16 keys of 80 bytes, in the format of nginx's ssl_session_ticket_key. The first key encrypts new tickets. The file is read again when it changes.
    /// A proxy ignores this setting if its Transport is set to portable. Stores refuse this setting. Not set: each node uses its own random keys.
    /// </summary>
    public string? TicketKeys { get; set; }

    /// <summary>True if the settings name a certificate, or a folder of them.</summary>
    public bool NamesCertificates => (Certificate ?? Folder) is not null;

    /// <summary>Returns one sentence for each certificate in <see cref="Folder"/> that cannot be used. The other certificates still work.</summary>
    public IReadOnlyList<string> FindFolderProblems()
    {
        var folder = new CertificateFolder();
        _ = folder.Load(Folder, DateTimeOffset.UtcNow);
        return folder.Problems;
    }

    /// <summary>Returns one sentence for each CRL in <see cref="ClientAuthorities"/> that is missing, cannot be used, or expires soon.</summary>
    public IReadOnlyList<string> FindCrlProblems(DateTimeOffset now)
    {
        // Validate reports a file that cannot be read.
        AuthorityFile? file = null;
        _ = PemFiles.FindProblem(() => file = LoadAuthorities());
        return [.. file?.FindProblems(now).Select(problem => $"in '{ClientAuthorities}', {problem}.") ?? []];
    }

    /// <summary>Returns true if <see cref="Ciphers"/> leaves no cipher of TLS 1.2 for HTTPS and for the portable transport, which have no DHE.</summary>
    public bool HasOnlyDheCiphers() => Policy.HasOnlyDhe;

    internal bool TakesCrls { get; }

    internal IEnumerable<string> Files => Named.Concat(CertificateFolder.List(Folder)).SelectMany(files => new[] { files.Certificate, files.Key })
        .Concat([ClientAuthorities, TicketKeys]).OfType<string>();

    /// <summary>Returns all errors as text: the path of a setting, a colon, and what to do.</summary>
    public IEnumerable<string> Validate(string path) => Validate(path, hasOtherCertificate: false);

    /// <param name="hasOtherCertificate">True if the node gets a certificate from elsewhere, so that these settings need not name one.</param>
    public IEnumerable<string> Validate(string path, bool hasOtherCertificate)
    {
        var errors = Certificate is null && (hasOtherCertificate || Folder is not null) ? [] : Default.Validate(path).ToList();
        if (Folder is not null && !Directory.Exists(Folder))
        {
            errors.Add($"{path}:{nameof(Folder)}: there is no folder '{Folder}'.");
        }
        else if (Folder is not null && Certificate is null && !hasOtherCertificate && CertificateFolder.List(Folder).Count == 0)
        {
            errors.Add($"{path}:{nameof(Folder)}: '{Folder}' has no certificate that this user may read. Put NAME.crt and NAME.key there.");
        }

        errors.AddRange(Versions.Except(["1.2", "1.3"]).Select(version => $"{path}:{nameof(Versions)}: '{version}' is not 1.2 or 1.3. Older versions are unsafe."));
        errors.AddRange(Policy.Validate().Select(error => $"{path}:{error}"));
        for (var i = 0; i < Additional.Count; i++)
        {
            errors.AddRange(Additional[i].Validate($"{path}:Additional:{i}"));
        }

        if (RequireClientCertificate && ClientAuthorities is null)
        {
            errors.Add($"{path}:ClientAuthorities: client certificates are required, so name the PEM file of the CAs that sign them.");
        }

        if (PemFiles.FindProblem(() => LoadAuthorities()) is { } problem)
        {
            errors.Add($"{path}:ClientAuthorities: {problem}");
        }

        if (TicketKeys is not null)
        {
            try
            {
                Tickets.TicketKeys.Load(TicketKeys).Dispose();
            }
            catch (CertificateFileException exception)
            {
                errors.Add($"{path}:TicketKeys: {exception.Message}");
            }
        }

        return errors;
    }

    /// <summary>Reads the files. Throws <see cref="CertificateFileException"/> if a file is invalid.</summary>
    /// <param name="applicationProtocols">The application protocols (ALPN), for example <c>imap</c>.</param>
    public TlsServerSettings Load(IReadOnlyList<string> applicationProtocols)
    {
        var authorities = LoadAuthorities();
        List<ServerCertificate> certificates = [.. LoadNamed(), .. new CertificateFolder().Load(Folder, DateTimeOffset.UtcNow)];
        return SettingsOf(certificates, applicationProtocols, authorities, new ClientTrust(authorities, NullLogger.Instance));
    }

    internal AuthorityFile? LoadAuthorities() => ClientAuthorities is null ? null : AuthorityFile.Load(ClientAuthorities, TakesCrls);

    /// <summary>
    /// Reads the certificates of the settings <see cref="Certificate"/> and <see cref="Additional"/>. Does not read <see cref="Folder"/>.
    /// </summary>
    internal IReadOnlyList<ServerCertificate> LoadNamed() => [.. Named.Select(ServerCertificate.Load)];

    internal TlsServerSettings SettingsOf(
        IReadOnlyList<ServerCertificate> certificates, IReadOnlyList<string> applicationProtocols, AuthorityFile? authorities, ClientTrust trust)
    {
        X509Certificate2Collection intermediates = [.. certificates.SelectMany(one => one.Intermediates ?? [])];
        return new TlsServerSettings(
            certificates.Count > 0 ? [.. certificates.Select(one => one.Certificate)] : throw new CertificateFileException("TLS is configured without a certificate."),
            applicationProtocols,
            authorities?.Certificates,
            RequireClientCertificate,
            intermediates.Count == 0 ? null : intermediates)
        {
            Policy = Policy,
            ClientTrust = TakesCrls && authorities is not null ? trust : null,
            Chains = certificates.DistinctBy(one => one.Certificate.Thumbprint).ToDictionary(one => one.Certificate.Thumbprint, one => one.Intermediates),
            Origins = certificates.DistinctBy(one => one.Certificate.Thumbprint).ToDictionary(one => one.Certificate.Thumbprint, one => one.Origin),
        };
    }

    private IEnumerable<CertificateFiles> Named => Additional.Prepend(Default).Where(files => files.Certificate is not null);

    [SuppressMessage("Security", "CA5398", Justification = "The operator chooses among the versions that are safe.")]
    private TlsPolicy Policy => new(
        Versions.Distinct().ToList() switch { ["1.2"] => SslProtocols.Tls12, ["1.3"] => SslProtocols.Tls13, _ => TlsPolicy.Default.Versions },
        Given(Ciphers), Given(CipherSuites), Given(Curves), PreferServerCiphers);

    private static string? Given(string? text) => string.IsNullOrWhiteSpace(text) ? null : text.Trim();

    private CertificateFiles Default => new() { Certificate = Certificate, Key = Key };
}
