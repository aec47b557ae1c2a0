using System.Security.Cryptography.X509Certificates;
using MailProxy.Store.Access;

namespace MailProxy.Configuration;

/// <summary>Finds what would show only when a node calls another node, or at a failover.</summary>
internal static class PeerReview
{
    private const UnixFileMode Executable = UnixFileMode.UserExecute | UnixFileMode.GroupExecute | UnixFileMode.OtherExecute;

    public static IEnumerable<string> Find(ProxyConfig config) => FindInPrograms(config.Routing.Servers).Concat(FindInAdmin(config.Admin));

    /// <summary>Both nodes of a pair have the same settings, so each must accept its own certificate.</summary>
    public static IEnumerable<string> Find(StoreConfig config)
    {
        var (setting, file) = config.Moves.ClientCertificate.Length > 0
            ? ("Moves:ClientCertificate", config.Moves.ClientCertificate)
            : ("Tls:Certificate", config.Tls.Certificate);
        if (config.Pair.Role == Store.Pairs.PairRole.None || !config.UsesTls || file is null || CertificateReview.Read(file) is not [var own, .. var issuers])
        {
            yield break;
        }

        const string Effect = "so the pair's other node will refuse it.";
        if (CertificateFitness.FindFault(own, CertificateUse.Client, DateTimeOffset.UtcNow) is { } fault)
        {
            yield return $"{setting}: the certificate {fault}, {Effect}";
        }
        else if (!IsSignedBy(CertificateReview.Read(config.Tls.ClientAuthorities!), own, issuers))
        {
            yield return $"Tls:ClientAuthorities: it lacks the CA of {setting}, {Effect}";
        }

        var access = new AccessOptions();
        access.TrustedStores.AddRange(config.Access.TrustedStores);
        if (!new StoreAccess(access).IsTrustedStore(own))
        {
            yield return $"Access:TrustedStores: it lacks the name in {setting}, {Effect}";
        }
    }

    private static IEnumerable<string> FindInPrograms(ServerOptions servers)
    {
        (string Name, string File)[] programs = [("Fence", servers.Fence), ("CatchUp", servers.CatchUp), ("Promote", servers.Promote)];
        foreach (var (name, file) in programs)
        {
            if (!OperatingSystem.IsWindows() && File.Exists(file) && (File.GetUnixFileMode(file) & Executable) == 0)
            {
                yield return $"Routing:Servers:{name}: '{file}' is not executable, so each call will fail. Run: chmod 755 FILE";
            }
        }
    }

    private static IEnumerable<string> FindInAdmin(AdminOptions admin)
    {
        if (admin.TrustedOperators.Count == 0 || admin.Certificate is null || CertificateReview.Read(admin.Certificate) is not [var own, ..])
        {
            yield break;
        }

        if (CertificateFitness.FindFault(own, CertificateUse.Client, DateTimeOffset.UtcNow) is { } fault)
        {
            yield return $"Admin:Certificate: the certificate {fault}, so other nodes will refuse this node's requests.";
        }

        if (admin.ConsulTokenFile.Length > 0 && !NodeTrust.IsNamed(own, admin.TrustedOperators))
        {
            yield return "Admin:Certificate: it has no name of Admin:TrustedOperators, so this node may only look at the others.";
        }
    }

    private static bool IsSignedBy(List<X509Certificate2> authorities, X509Certificate2 certificate, List<X509Certificate2> issuers)
    {
        using var chain = new X509Chain();
        chain.ChainPolicy.TrustMode = X509ChainTrustMode.CustomRootTrust;
        chain.ChainPolicy.RevocationMode = X509RevocationMode.NoCheck;
        chain.ChainPolicy.DisableCertificateDownloads = true;
        chain.ChainPolicy.CustomTrustStore.AddRange(authorities.ToArray());
        chain.ChainPolicy.ExtraStore.AddRange(issuers.ToArray());
        return chain.Build(certificate);
    }
}
