using System.Collections.Concurrent;
using System.Net;
using System.Security.Cryptography.X509Certificates;
using MailProxy.Transport.Tls;

namespace MailProxy.Testing;

/// <summary>An in-memory CA whose certificates are valid for decades, so that they work with any fake clock.</summary>
public sealed class TestAuthority
{
    public static readonly DateTimeOffset NotBefore = new(1990, 1, 1, 0, 0, 0, TimeSpan.Zero);

    public static readonly DateTimeOffset NotAfter = new(2099, 1, 1, 0, 0, 0, TimeSpan.Zero);

    private readonly CertificateIssuer _issuer = CertificateIssuer.Create("Test CA", NotBefore, NotAfter);

    // The certificates that Shared has issued. Null for all other CAs.
    private ConcurrentDictionary<string, X509Certificate2>? Issued { get; init; }

    /// <summary>
    /// One CA for all tests that need no CA of their own. It issues each certificate only once, because that takes longer than most tests. Do not dispose its
    /// certificates.
    /// </summary>
    public static TestAuthority Shared { get; } = new() { Issued = new() };

    /// <summary>The CA as a trust list.</summary>
    public X509Certificate2Collection Authorities => [_issuer.Root];

    /// <summary>The issuer, for tests that need special certificates.</summary>
    public CertificateIssuer Issuer => _issuer;

    /// <summary>A server certificate for DNS names; the default is <c>localhost</c> and 127.0.0.1.</summary>
    public X509Certificate2 Server(params string[] dnsNames) => Once($"server {string.Join(' ', dnsNames)}", () => dnsNames.Length == 0
        ? _issuer.IssueServer("localhost", ["localhost"], [IPAddress.Loopback, IPAddress.IPv6Loopback], NotBefore, NotAfter)
        : _issuer.IssueServer(dnsNames[0], dnsNames, [], NotBefore, NotAfter));

    public X509Certificate2 Client(string commonName) => Once($"client {commonName}", () => _issuer.IssueClient(commonName, NotBefore, NotAfter));

    /// <summary>Server settings with a certificate of <see cref="Server"/>.</summary>
    public TlsServerSettings ServerSettings(params string[] dnsNames) => new([Server(dnsNames)], []);

    /// <summary>Client settings that trust this CA.</summary>
    public TlsClientSettings ClientSettings(string targetHost = "localhost", X509Certificate2? certificate = null) => new(targetHost, Authorities, certificate);

    private X509Certificate2 Once(string name, Func<X509Certificate2> issue) => Issued is null ? issue() : Issued.GetOrAdd(name, _ => issue());
}
