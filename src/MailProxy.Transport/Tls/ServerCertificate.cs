namespace MailProxy.Transport.Tls;

/// <summary>A certificate with its private key, and the intermediates to send with it.</summary>
/// <param name="Origin">The name by which error messages refer to the certificate, usually its file.</param>
public sealed record ServerCertificate(X509Certificate2 Certificate, X509Certificate2Collection? Intermediates, string Origin)
{
    /// <summary>Throws <see cref="CertificateFileException"/> if a file is invalid.</summary>
    internal static ServerCertificate Load(CertificateFiles files) =>
        new(PemFiles.LoadWithKey(files.Certificate!, files.Key ?? files.Certificate!), PemFiles.LoadIntermediates(files.Certificate!), files.Certificate!);
}
