namespace MailProxy.Transport.Tls;

/// <summary>A certificate with its private key, and the intermediates to send with it.</summary>
/// <param name="Origin">The name by which error messages refer to the certificate, usually its file.</param>
public sealed record ServerCertificate(X509Certificate2 Certificate, X509Certificate2Collection? Intermediates, string Origin)
{
    /// <summary>True for a self-signed certificate that stands in until the real one is there. Clients get it only if no other certificate fits.</summary>
    public bool IsPlaceholder { get; init; }

    internal CertificateFileException? RefusalAt(DateTimeOffset now) => CertificateFitness.RefusalOf(Certificate, Origin, CertificateUse.Server, now);

    /// <summary>Throws <see cref="CertificateFileException"/> if a file is invalid.</summary>
    internal static ServerCertificate Load(CertificateFiles files)
    {
        var certificate = PemFiles.LoadWithKey(files.Certificate!, files.Key ?? files.Certificate!);
        return new(certificate, ChainedCertificate.IntermediatesOf(certificate), files.Certificate!);
    }
}
