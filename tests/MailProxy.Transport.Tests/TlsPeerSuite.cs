using System.Diagnostics.CodeAnalysis;
using System.Diagnostics.Metrics;
using System.Net.Security;
using System.Security.Authentication;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using MailProxy.Transport.Tls;
using Xunit;

namespace MailProxy.Transport.Tests;

/// <summary>TLS with other implementations: other versions, hostile ClientHellos, changing certificates.</summary>
public abstract class TlsPeerSuite(Func<TimeProvider, IMailTransport> create) : TransportSuite(create)
{
    [Theory]
    [InlineData(SslProtocols.Tls12)]
    [InlineData(SslProtocols.Tls13)]
    public async Task Clients_of_both_versions_are_served_with_sni_and_alpn(SslProtocols version)
    {
        var (client, server) = await PairAsync();
        using var ssl = new SslStream(new ConnectionStream(client.Connection));
        var settings = new TlsServerSettings([Authority.Server(), Authority.Server("imap.example.org")], ["imap"]);
        var serving = TlsOf(server).BecomeServerAsync(settings, CancellationToken.None).AsTask();
        await ssl.AuthenticateAsClientAsync(Client("imap.example.org", version, "imap")).WaitAsync(Patience);
        Assert.Equal(TlsOutcome.Done, await serving.WaitAsync(Patience));
        Assert.Equal((version, version), (ssl.SslProtocol, TlsOf(server).Protocol));
        Assert.Equal(("imap.example.org", "imap"), (TlsOf(server).ServerName, TlsOf(server).ApplicationProtocol));
        Assert.Equal("CN=imap.example.org", ssl.RemoteCertificate!.Subject);
    }

    [Theory]
    [InlineData(SslProtocols.Tls12)]
    [InlineData(SslProtocols.Tls13)]
    public async Task Servers_of_both_versions_accept_the_client_certificate(SslProtocols version)
    {
        var (client, server) = await PairAsync();
        using var ssl = new SslStream(new ConnectionStream(server.Connection));
        var dialling = TlsOf(client).BecomeClientAsync(Authority.ClientSettings("localhost", Authority.Client("proxy-1")), CancellationToken.None).AsTask();
        await ssl.AuthenticateAsServerAsync(new SslServerAuthenticationOptions
        {
            ServerCertificate = Authority.Server(),
            EnabledSslProtocols = version,
            ClientCertificateRequired = true,
            RemoteCertificateValidationCallback = (_, certificate, _, _) => certificate is not null,
        }).WaitAsync(Patience);
        Assert.Equal(TlsOutcome.Done, await dialling.WaitAsync(Patience));
        Assert.Equal((version, version), (ssl.SslProtocol, TlsOf(client).Protocol));
        Assert.Equal("CN=proxy-1", ssl.RemoteCertificate!.Subject);
    }

    [Theory]
    [InlineData("RSA", SslProtocols.Tls12)]
    [InlineData("RSA", SslProtocols.Tls13)]
    [InlineData("P-384", SslProtocols.Tls12)]
    [InlineData("P-384", SslProtocols.Tls13)]
    public async Task Other_kinds_of_keys_work_on_both_sides(string kind, SslProtocols version)
    {
        using AsymmetricAlgorithm key = kind == "RSA" ? RSA.Create(2048) : ECDsa.Create(ECCurve.NamedCurves.nistP384);
        var request = key is RSA rsa ? new CertificateRequest("CN=localhost", rsa, HashAlgorithmName.SHA256, RSASignaturePadding.Pkcs1)
            : new CertificateRequest("CN=localhost", (ECDsa)key, HashAlgorithmName.SHA384);
        var own = request.CreateSelfSigned(Testing.TestAuthority.NotBefore, Testing.TestAuthority.NotAfter);
        var (client, server) = await PairAsync();
        await EncryptAsync(client, new("localhost", [own], own), server, new([own], []) { ClientAuthorities = [own], Policy = new() { Versions = version } });
        Assert.Equal((version, own, own), (TlsOf(client).Protocol, TlsOf(client).VerifiedPeerCertificate, TlsOf(server).VerifiedPeerCertificate));
    }

    [Theory]
    [InlineData("expired")]
    [InlineData("forged")]
    public async Task A_verified_certificate_excuses_neither_another_nor_its_own_end(string flaw)
    {
        var settings = Authority.ClientSettings();
        var good = new TlsServerSettings([Authority.Issuer.IssueServer("store", ["localhost"], [], Time.GetUtcNow(), Time.GetUtcNow().AddSeconds(1))], []);
        async Task<TlsOutcome> ConnectAsync(TlsServerSettings to)
        {
            var (client, server) = await PairAsync();
            return (await HandshakeAsync(client, settings, server, to)).Client;
        }

        Assert.Equal((TlsOutcome.Done, TlsOutcome.Done), (await ConnectAsync(good), await ConnectAsync(good)));
        Time.Advance(TimeSpan.FromSeconds(flaw == "expired" ? 2 : 0));
        var bad = flaw == "expired" ? good : new Testing.TestAuthority().ServerSettings();
        Assert.Equal((TlsOutcome.CertificateRejected, TlsOutcome.CertificateRejected), (await ConnectAsync(bad), await ConnectAsync(bad)));
    }

    [Theory]
    [InlineData("imap.example.org", true)]
    [InlineData("*.example.org", true)]
    [InlineData("pop.example.org", false)]
    public async Task A_name_with_a_dot_at_its_end_is_sent_and_verified_without_it(string certified, bool isAccepted)
    {
        var (client, server) = await PairAsync();
        var (outcome, _) = await HandshakeAsync(client, Authority.ClientSettings("imap.example.org."), server, Authority.ServerSettings(certified));
        Assert.Equal(isAccepted ? "imap.example.org" : null, outcome == TlsOutcome.Done ? TlsOf(server).ServerName : null);
    }

    [Fact]
    public async Task Older_versions_are_refused()
    {
        var (client, server) = await PairAsync();
        var serving = TlsOf(server).BecomeServerAsync(Authority.ServerSettings(), CancellationToken.None).AsTask();
        await client.Connection.Transport.Output.WriteAsync(RawHello.Of(0x0301, RawHello.ForEcdsa, "localhost"));
        Assert.Equal(TlsOutcome.HandshakeFailed, await serving.WaitAsync(Patience));
    }

    [Theory]
    [InlineData(256, 1)]
    [InlineData(15_000, 1)]
    [InlineData(10, 1_000)]
    public async Task A_huge_sni_ends_its_own_handshake_and_disturbs_nobody(int octets, int names)
    {
        var settings = new TlsServerSettings([Authority.Server(), Authority.Server("*.example.net")], []);
        var (attacker, attacked) = await PairAsync();
        var (client, server) = await PairAsync();
        var serving = TlsOf(attacked).BecomeServerAsync(settings, CancellationToken.None).AsTask();
        await attacker.Connection.Transport.Output.WriteAsync(RawHello.Of(0x0303, RawHello.ForEcdsa, [.. Enumerable.Repeat(new string('a', octets), names)]));
        await EncryptAsync(client, Authority.ClientSettings(), server, settings);
        Assert.Equal(TlsOutcome.HandshakeFailed, await serving.WaitAsync(Patience));
    }

    [Fact]
    public async Task A_new_certificate_is_used_for_new_handshakes_only()
    {
        var tls = new ServerTls(Authority.ServerSettings("localhost", "one.example.org"));
        var (client, server) = await PairAsync();
        await EncryptAsync(client, Authority.ClientSettings(), server, tls.For("imap"));
        tls.Replace(Authority.ServerSettings("localhost", "two.example.org"));
        var (next, serving) = await PairAsync();
        await EncryptAsync(next, Authority.ClientSettings(), serving, tls.For("imap"));
        Assert.Equal(["localhost", "two.example.org"], CertificateNames.DnsNamesOf(TlsOf(next).VerifiedPeerCertificate!));
        await client.SendLineAsync("still here");
        await server.ExpectAsync("still here");
        await server.SendLineAsync("so am I");
        await client.ExpectAsync("so am I");
    }

    [Fact]
    public async Task Handshakes_are_counted_by_role_and_version()
    {
        var seen = new HashSet<string>();
        using var listener = new MeterListener();
        listener.InstrumentPublished = (instrument, self) =>
        {
            if (instrument.Name == "mailproxy.tls.handshakes")
            {
                self.EnableMeasurementEvents(instrument);
            }
        };
        listener.SetMeasurementEventCallback<long>((_, _, tags, _) =>
        {
            lock (seen)
            {
                seen.Add(string.Join(' ', tags.ToArray().Select(tag => $"{tag.Key}={tag.Value}")));
            }
        });
        listener.Start();
        var (client, server) = await PairAsync();
        await EncryptAsync(client, Authority.ClientSettings(), server, Authority.ServerSettings());
        var resumed = Transport.Name == "linux" ? " tls.resumed=False" : "";
        lock (seen)
        {
            // Use Contains, because tests that run in parallel add measurements too.
            Assert.Contains($"mailproxy.tls.role=server tls.protocol.version=1.3{resumed}", seen);
            Assert.Contains($"mailproxy.tls.role=client tls.protocol.version=1.3{resumed}", seen);
        }
    }

    [SuppressMessage("Security", "CA5359", Justification = "The certificate is what the test looks at.")]
    private static SslClientAuthenticationOptions Client(string name, SslProtocols version, string protocol) => new()
    {
        TargetHost = name,
        EnabledSslProtocols = version,
        ApplicationProtocols = [new SslApplicationProtocol(protocol)],
        RemoteCertificateValidationCallback = (_, _, _, _) => true,
    };
}
