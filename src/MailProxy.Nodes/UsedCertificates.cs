using System.Security.Cryptography.X509Certificates;

namespace MailProxy.Nodes;

/// <summary>
/// Lists the certificates that a node has loaded, so that the node can warn before they expire. A newer certificate on disk is not listed until it is loaded.
/// </summary>
public static class UsedCertificates
{
    public static IEnumerable<UsedCertificate> OfServer(ServerTlsFiles? tls) => tls is null ? [] :
    [
        new("Tls:Certificate", CertificateUse.Server, () => tls.Tls.Current.Certificates),
        new("Tls:ClientAuthorities", CertificateUse.Authority, () => tls.Tls.Current.ClientAuthorities ?? []) { Server = tls.Tls },
    ];

    /// <summary>For a client certificate that is not kept in memory, but read at each use.</summary>
    public static UsedCertificate OfClientFile(string setting, string file) => new(setting, CertificateUse.Client, () => Read(file));

    private static X509Certificate2Collection Read(string file)
    {
        try
        {
            return file.Length == 0 ? [] : PemFiles.LoadChain(file);
        }
        catch (CertificateFileException)
        {
            // The file is missing or invalid. The next move of a user needs this file, and reports the error.
            return [];
        }
    }
}
