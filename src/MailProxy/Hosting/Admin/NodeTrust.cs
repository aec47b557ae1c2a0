using System.Net.Security;
using System.Security.Cryptography.X509Certificates;

namespace MailProxy.Hosting.Admin;

/// <summary>What other nodes may do at the admin API by their certificates (<c>Admin:TrustedOperators</c>). Thread-safe.</summary>
internal sealed class NodeTrust(ILogger logger, TimeProvider time) : IDisposable
{
    private volatile string[] _operators = [];
    private volatile FollowedFile<X509Certificate2Collection>? _authorities;
    private volatile NamingContext? _naming;

    /// <summary>The CAs of the nodes. Null if nodes need the token.</summary>
    public X509Certificate2Collection? Authorities => _operators.Length > 0 ? _authorities!.Current : null;

    public string? Refusal => _authorities?.Refusal;

    /// <exception cref="CertificateFileException">The file of the CAs cannot be used.</exception>
    public void Use(AdminOptions options)
    {
        if (options.TrustedOperators.Count > 0)
        {
            _authorities ??= new(options.Authorities, PemFiles.LoadCertificates, logger, time);
        }

        _operators = [.. options.TrustedOperators];
    }

    /// <summary>Returns null if a certificate gives no rights.</summary>
    public AdminRole? RoleOf(X509Certificate2 verified)
    {
        var operators = _operators;
        if (operators.Length == 0)
        {
            return null;
        }

        return IsNamed(verified, operators) ? AdminRole.Operator : AdminRole.Reader;
    }

    public static bool IsNamed(X509Certificate2 certificate, IEnumerable<string> names) =>
        CertificateNames.DnsNamesOf(certificate).Intersect(names, StringComparer.OrdinalIgnoreCase).Any();

    /// <summary>Makes the handshake name the CAs (RFC 8446 4.2.4), so that a browser does not ask its user to choose a certificate.</summary>
    public SslStreamCertificateContext NamingAuthorities(SslStreamCertificateContext own, X509Certificate2Collection authorities)
    {
        var naming = _naming;
        if (naming?.Own != own || !ReferenceEquals(naming.Authorities, authorities))
        {
            var trust = SslCertificateTrust.CreateForX509Collection(authorities, sendTrustInHandshake: OperatingSystem.IsLinux());
            var context = SslStreamCertificateContext.Create(own.TargetCertificate, [.. own.IntermediateCertificates], offline: true, trust);
            _naming = naming = new(own, authorities, context);
        }

        return naming.Context;
    }

    public void Reload() => _authorities?.Reload();

    public void Dispose() => _authorities?.Dispose();

    private sealed record NamingContext(SslStreamCertificateContext Own, X509Certificate2Collection Authorities, SslStreamCertificateContext Context);
}
