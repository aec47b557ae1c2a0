using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using MailProxy.Testing;
using MailProxy.Transport.Tls;
using Xunit;

namespace MailProxy.Transport.Tests;

/// <summary>Each failed handshake reports a reason, which is the same on every transport.</summary>
public abstract class TlsReasonSuite(Func<TimeProvider, IMailTransport> create) : TransportSuite(create)
{
    private static readonly byte[] Old = RawHello.Of(0x0302, RawHello.ForEcdsa);
    private static readonly byte[] KnowsRsaOnly = RawHello.Of(0x0303, RawHello.ForRsa);
    private static readonly byte[] KnowsNoCa = [.. RawHello.Of(0x0303, RawHello.ForEcdsa), .. RawHello.Alert(48)];
    private static readonly byte[] RefusesExpired = [.. RawHello.Of(0x0303, RawHello.ForEcdsa), .. RawHello.Alert(45)];

    public static TheoryData<string, byte[], string> Clients => new()
    {
        { "TLS 1.1", Old, "it does not support TLS 1.2 or later" },
        { "RSA only", KnowsRsaOnly, "it has no cipher suite in common with us; an old program may need a certificate with an RSA key" },
        { "plain text", Encoding.ASCII.GetBytes("a CAPABILITY\r\n"), "it sent plain text, not TLS" },
        { "unknown CA", KnowsNoCa, "it does not know the CA of our certificate (alert unknown_ca)" },
        { "expired", RefusesExpired, "it refuses our certificate as expired (alert certificate_expired)" },
    };

    [Theory]
    [MemberData(nameof(Clients))]
    public async Task A_failed_handshake_of_a_client_has_a_reason(string what, byte[] sent, string reason)
    {
        var (client, server) = await PairAsync();
        var serving = TlsOf(server).BecomeServerAsync(Authority.ServerSettings(), CancellationToken.None).AsTask();
        await client.Connection.Transport.Output.WriteAsync(sent);
        Assert.Equal((what, TlsOutcome.HandshakeFailed, reason), (what, await serving.WaitAsync(Patience), TlsOf(server).Problem));
    }

    [Fact]
    public async Task A_client_that_leaves_is_only_reported_if_its_handshake_had_begun()
    {
        var (silent, first) = await PairAsync();
        await silent.EndAsync();
        Assert.Equal(TlsOutcome.Aborted, await TlsOf(first).BecomeServerAsync(Authority.ServerSettings(), CancellationToken.None).AsTask().WaitAsync(Patience));
        Assert.Equal("", TlsOf(first).Problem);

        var (begun, second) = await PairAsync();
        await begun.Connection.Transport.Output.WriteAsync(RawHello.Of(0x0303, RawHello.ForEcdsa));
        await begun.EndAsync();
        Assert.Equal(
            TlsOutcome.Aborted, await TlsOf(second).BecomeServerAsync(Authority.ServerSettings(), CancellationToken.None).AsTask().WaitAsync(Patience));
        Assert.Equal("it closed the connection in the middle of the handshake", TlsOf(second).Problem);
    }

    [Theory]
    [InlineData("expired", "its certificate has expired (CN=localhost, valid from 2025-12-24 to 2026-01-01)")]
    [InlineData("early", "its certificate is not valid yet (CN=localhost, valid from 2026-01-03 to 2026-01-11)")]
    [InlineData("name", "its certificate is for imap.example.org, not for localhost (CN=imap.example.org, valid from 1990-01-01 to 2099-01-01)")]
    [InlineData("usage", "its certificate is not for servers (extended key usage) (CN=localhost, valid from 1990-01-01 to 2099-01-01)")]
    [InlineData("authority", "its certificate is signed by an unknown CA, CN=Test CA (CN=localhost, valid from 1990-01-01 to 2099-01-01)")]
    [InlineData("self-signed", "its certificate is self-signed and not among the trusted ones (CN=localhost, valid from 1990-01-01 to 2099-01-01)")]
    public async Task A_refused_server_certificate_is_described_with_subject_and_dates(string flaw, string reason)
    {
        var now = Time.GetUtcNow();
        using var certificate = flaw switch
        {
            "expired" => Authority.Issuer.IssueServer("localhost", ["localhost"], [], now.AddDays(-9), now.AddDays(-1)),
            "early" => Authority.Issuer.IssueServer("localhost", ["localhost"], [], now.AddDays(1), now.AddDays(9)),
            "name" => Authority.Server("imap.example.org"),
            "usage" => Authority.Client("localhost"),
            "authority" => new TestAuthority().Server(),
            _ => SelfSigned(),
        };
        var (client, server) = await PairAsync();
        var (outcome, _) = await HandshakeAsync(client, Authority.ClientSettings(), server, new TlsServerSettings([certificate], []));
        Assert.Equal((TlsOutcome.CertificateRejected, reason), (outcome, TlsOf(client).Problem));
    }

    [Fact]
    public async Task A_refused_client_certificate_is_described_in_the_same_way()
    {
        var now = Time.GetUtcNow();
        using var expired = Authority.Issuer.IssueClient("proxy-1", now.AddDays(-9), now.AddDays(-1));
        var settings = Authority.ServerSettings() with { ClientAuthorities = Authority.Authorities, RequireClientCertificate = true };
        var (client, server) = await PairAsync();
        var (_, outcome) = await HandshakeAsync(client, Authority.ClientSettings("localhost", expired), server, settings);
        Assert.Equal(
            (TlsOutcome.CertificateRejected, "its certificate has expired (CN=proxy-1, valid from 2025-12-24 to 2026-01-01)"),
            (outcome, TlsOf(server).Problem));

        var (without, refusing) = await PairAsync();
        (_, outcome) = await HandshakeAsync(without, Authority.ClientSettings(), refusing, settings);
        Assert.Equal((TlsOutcome.CertificateRejected, "it sent no certificate"), (outcome, TlsOf(refusing).Problem));
    }

    private static X509Certificate2 SelfSigned()
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest("CN=localhost", key, HashAlgorithmName.SHA256);
        var names = new SubjectAlternativeNameBuilder();
        names.AddDnsName("localhost");
        request.CertificateExtensions.Add(names.Build());
        return request.CreateSelfSigned(TestAuthority.NotBefore, TestAuthority.NotAfter);
    }
}
