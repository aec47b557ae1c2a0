using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using MailProxy.Testing;
using MailProxy.Transport.Tests.Tls;
using MailProxy.Transport.Tls;
using Microsoft.Extensions.Logging.Abstractions;
using Xunit;

namespace MailProxy.Transport.Tests;

/// <summary>CRLs in the file of the clients' CAs.</summary>
public abstract class CrlSuite : TransportSuite, IDisposable
{
    private readonly TestFiles _files = new();
    private readonly TlsOptions _options;
    private readonly X509Certificate2 _alice;
    private readonly X509Certificate2 _bob;
    private ServerTlsFiles? _server;

    protected CrlSuite(Func<TimeProvider, IMailTransport> create)
        : base(create)
    {
        (_alice, _bob) = (Authority.Client("alice"), Authority.Client("bob"));
        _options = _files.Options("mail");
        _options.ClientAuthorities = _files.Directory.File("users.pem");
    }

    private X509Certificate2 Root => Authority.Issuer.Root;

    public void Dispose()
    {
        GC.SuppressFinalize(this);
        _server?.Dispose();
        _files.Dispose();
    }

    [Fact]
    public async Task Only_the_revoked_certificate_is_refused()
    {
        Write(Authority.PemRevoking(_alice));

        await AssertRefusedAsync(_alice, "its certificate was revoked (CN=alice");
        Assert.Equal(_bob, TlsOf((await OpenAsync(_bob)).Server).VerifiedPeerCertificate);
        Assert.Null(TlsOf((await OpenAsync(null)).Server).VerifiedPeerCertificate);
        Assert.Empty(_options.FindCrlProblems(Time.GetUtcNow()));
    }

    [Fact]
    public async Task A_new_CRL_ends_the_open_connection_and_refuses_the_next_even_beside_a_broken_key()
    {
        Write(Authority.PemRevoking());
        var (revoked, other) = (await OpenAsync(_alice), await OpenAsync(_bob));

        await File.WriteAllTextAsync(_options.Key!, "broken");
        Write(Authority.PemRevoking(_alice));
        Time.Advance(ServerTlsFiles.Interval);

        await revoked.Client.ExpectGoneAsync();
        await AssertRefusedAsync(_alice, "was revoked");
        await other.Server.SendLineAsync("still here");
        Assert.Equal("still here", await other.Client.ReadLineAsync());
    }

    [Fact]
    public async Task A_connection_ends_when_its_CA_leaves_the_file()
    {
        Write(Root.ExportCertificatePem());
        var open = await OpenAsync(_alice);

        Write(new TestAuthority().Issuer.Root.ExportCertificatePem());
        _server!.Reload();

        await open.Client.ExpectGoneAsync();
    }

    [Fact]
    public async Task A_CRL_is_announced_before_it_expires_and_then_lets_nobody_in()
    {
        var now = Time.GetUtcNow();
        Write($"{Root.ExportCertificatePem()}\n{TestCrl.Of(Root, [], now, now.AddHours(8))}");
        var open = await OpenAsync(_bob);
        UsedCertificate used = new("Tls:ClientAuthorities", CertificateUse.Authority, () => []) { Server = _server!.Tls };
        using var watch = new CertificateWatch([used], NullLogger.Instance, Time);
        Assert.Null(watch.Notice);

        Time.Advance(TimeSpan.FromHours(7));
        Assert.StartsWith("Tls:ClientAuthorities: the CRL of CN=Test CA expires at 2026-01-02 11:04:05Z", watch.Notice, StringComparison.Ordinal);
        Time.Advance(TimeSpan.FromHours(1) + ServerTlsFiles.Interval);

        await open.Client.ExpectGoneAsync();
        await AssertRefusedAsync(_bob, "the CRL of CN=Test CA expired at");
        Assert.Contains("expired at", Assert.Single(_options.FindCrlProblems(Time.GetUtcNow())), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("another key", "none of the file's CAs has signed")]
    [InlineData("cut off", "a CRL is damaged")]
    [InlineData("no CRL inside", "a CRL is damaged")]
    public async Task A_CRL_that_cannot_be_verified_lets_nobody_in(string fault, string problem)
    {
        Write(Root.ExportCertificatePem() + "\n" + fault switch
        {
            "another key" => TestCrl.Of(new TestAuthority().Issuer.Root, []),
            "cut off" => TestCrl.Of(Root, [])[..100],
            _ => PemEncoding.WriteString("X509 CRL", Root.RawData),
        });

        await AssertRefusedAsync(_bob, "none that CN=Test CA has signed");
        Assert.Contains(_options.FindCrlProblems(Time.GetUtcNow()), found => found.Contains(problem, StringComparison.Ordinal));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Each_CA_of_the_chain_counts(bool isIntermediateInFile)
    {
        var root = NewAuthority("Root", null);
        var middle = NewAuthority("Middle", root);
        var carol = new ChainedCertificate(new CertificateIssuer(middle).IssueClient("carol", TestAuthority.NotBefore, TestAuthority.NotAfter), [middle]);
        var certificates = $"{root.ExportCertificatePem()}\n{(isIntermediateInFile ? middle.ExportCertificatePem() : "")}\n";

        Write(certificates + TestCrl.Of(root, []) + TestCrl.Of(middle, []));
        var open = await OpenAsync(carol);

        Write(certificates + TestCrl.Of(root, [middle]) + TestCrl.Of(middle, []));
        _server!.Reload();
        await open.Client.ExpectGoneAsync();
        await AssertRefusedAsync(carol, "the certificate of its CA was revoked (CN=Middle");

        Write(certificates + TestCrl.Of(middle, []));
        _server.Reload();
        await AssertRefusedAsync(carol, "none that CN=Root has signed");
    }

    private static X509Certificate2 NewAuthority(string name, X509Certificate2? issuer)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest($"CN={name}", key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(X509BasicConstraintsExtension.CreateForCertificateAuthority());
        request.CertificateExtensions.Add(new X509SubjectKeyIdentifierExtension(request.PublicKey, critical: false));
        return issuer is null
            ? request.CreateSelfSigned(TestAuthority.NotBefore, TestAuthority.NotAfter)
            : request.Create(issuer, TestAuthority.NotBefore, TestAuthority.NotAfter, [0x80, 1]).CopyWithPrivateKey(key);
    }

    private void Write(string authorities)
    {
        File.WriteAllText(_options.ClientAuthorities!, authorities);
        _server ??= new ServerTlsFiles(_options, NullLogger.Instance, Time);
    }

    private TlsClientSettings SettingsOf(X509Certificate2? certificate) => new("mail.example.org", [_files.Root], certificate);

    private async Task<(DialogueClient Client, DialogueClient Server)> OpenAsync(X509Certificate2? certificate)
    {
        var (client, server) = await PairAsync();
        await EncryptAsync(client, SettingsOf(certificate), server, _server!.Tls.For("imap"));
        return (client, server);
    }

    private async Task AssertRefusedAsync(X509Certificate2 certificate, string reason)
    {
        var (client, server) = await PairAsync();
        var outcome = await HandshakeAsync(client, SettingsOf(certificate), server, _server!.Tls.For("imap"));
        Assert.Equal(TlsOutcome.CertificateRejected, outcome.Server);
        Assert.Contains(reason, TlsOf(server).Problem, StringComparison.Ordinal);
        Assert.Null(TlsOf(server).VerifiedPeerCertificate);
    }
}
