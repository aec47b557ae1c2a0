using System.Security.Cryptography.X509Certificates;

namespace MailProxy.Hosting;

/// <summary>
/// Lists the certificates that a node has loaded, so that the node can warn before they expire. A newer certificate on disk is not listed until it is loaded.
/// </summary>
internal static class UsedCertificates
{
    public static IReadOnlyList<UsedCertificate> Of(ServerTlsFiles? tls, StoreTlsIdentity identity, AdminAccess? access) =>
    [
        .. OfServer(tls),
        new("Stores:Tls:ClientCertificate", CertificateUse.Client, () => identity.ClientCertificate is { } own ? [own] : []),
        new("Stores:Tls:Authorities", CertificateUse.Authority, () => identity.Authorities ?? []),
        new("Stores:Access:Authorities", CertificateUse.Authority, () => [.. identity.Own.Values.SelectMany(own => own.Authorities ?? [])]),
        new("Admin:Certificate", CertificateUse.Server, () => access?.Server?.Current.Certificates ?? []),
        new("Admin:ClientAuthorities", CertificateUse.Authority, () => access?.Server?.Current.ClientAuthorities ?? []) { Server = access?.Server },
    ];

    /// <summary>
    /// Lists a store's certificates. The client certificate in the section Moves is not kept in memory: the store reads its file each time it copies a user's
    /// mail.
    /// </summary>
    public static IReadOnlyList<UsedCertificate> Of(ServerTlsFiles? tls, StoreConfig config) =>
        [.. OfServer(tls), new("Moves:ClientCertificate", CertificateUse.Client, () => Read(config.Moves.ClientCertificate))];

    private static IEnumerable<UsedCertificate> OfServer(ServerTlsFiles? tls) => tls is null ? [] :
    [
        new("Tls:Certificate", CertificateUse.Server, () => tls.Tls.Current.Certificates),
        new("Tls:ClientAuthorities", CertificateUse.Authority, () => tls.Tls.Current.ClientAuthorities ?? []) { Server = tls.Tls },
    ];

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
