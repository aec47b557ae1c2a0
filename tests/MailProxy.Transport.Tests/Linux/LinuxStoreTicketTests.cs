using System.Net.Security;
using System.Security.Authentication;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using MailProxy.Testing;
using MailProxy.Transport.Tls;
using Xunit;

namespace MailProxy.Transport.Tests.Linux;

/// <summary>Session tickets on the client side: what is stored, for how long, and where it is used.</summary>
public sealed class LinuxStoreTicketTests() : TransportSuite(LinuxTransports.Create)
{
    [Fact]
    public async Task A_resumed_connection_to_a_store_still_knows_its_certificate()
    {
        var (client, server) = (Authority.ClientSettings(), Authority.ServerSettings());
        Assert.False(await IsResumedAsync(client, server));
        var (dialled, accepted) = await PairAsync();
        await EncryptAsync(dialled, client, accepted, server);
        Assert.True(TlsOf(dialled).IsResumed);
        Assert.Equal(["localhost"], CertificateNames.DnsNamesOf(TlsOf(dialled).VerifiedPeerCertificate!));
    }

    [Fact]
    public async Task Other_settings_never_resume_though_they_say_the_same()
    {
        var server = Authority.ServerSettings();
        Assert.False(await IsResumedAsync(Authority.ClientSettings(), server));
        Assert.False(await IsResumedAsync(Authority.ClientSettings(), server));
        Assert.False(await IsResumedAsync(Authority.ClientSettings("localhost", Authority.Client("proxy-1")), server));
    }

    [Fact]
    public async Task A_ticket_of_one_store_does_not_spare_another_the_check_of_its_certificate()
    {
        var client = Authority.ClientSettings();
        Assert.False(await IsResumedAsync(client, Authority.ServerSettings()));
        var (dialled, accepted) = await PairAsync();
        var (outcome, _) = await HandshakeAsync(dialled, client, accepted, Authority.ServerSettings("elsewhere.example.org"));
        Assert.Equal(TlsOutcome.CertificateRejected, outcome);
    }

    [Fact]
    public async Task After_two_hours_of_resumptions_the_certificate_is_verified_again()
    {
        var (client, server) = (Authority.ClientSettings(), Authority.ServerSettings());
        Assert.False(await IsResumedAsync(client, server));
        Time.Advance(TimeSpan.FromMinutes(90));
        Assert.True(await IsResumedAsync(client, server));
        Time.Advance(TimeSpan.FromMinutes(29));
        Assert.True(await IsResumedAsync(client, server));

        // The ticket is a minute old, but the certificate was verified two hours ago.
        Time.Advance(TimeSpan.FromMinutes(1));
        Assert.False(await IsResumedAsync(client, server));
        Assert.True(await IsResumedAsync(client, server));
    }

    [Theory]
    [InlineData("store", TlsOutcome.CertificateRejected)]
    [InlineData("authority", TlsOutcome.CertificateRejected)]
    [InlineData("proxy", TlsOutcome.Done)]
    public async Task A_ticket_ends_with_the_first_certificate_that_expires(string expiring, TlsOutcome expected)
    {
        DateTimeOffset EndOf(string whose) => whose == expiring ? Time.GetUtcNow().AddMinutes(10) : TestAuthority.NotAfter;
        var (issuer, start) = (Authority.Issuer, TestAuthority.NotBefore);

        // The CA is issued again with its key, because it signs nothing that outlives it.
        using var key = issuer.Root.GetECDsaPrivateKey()!;
        var root = new CertificateRequest(issuer.Root.SubjectName, key, HashAlgorithmName.SHA256);
        issuer.Root.Extensions.ToList().ForEach(root.CertificateExtensions.Add);
        var client = new TlsClientSettings("localhost", [root.CreateSelfSigned(start, EndOf("authority"))], issuer.IssueClient("proxy", start, EndOf("proxy")));
        var server = new TlsServerSettings([issuer.IssueServer("store", ["localhost"], [], start, EndOf("store"))], []);
        Assert.False(await IsResumedAsync(client, server));
        Time.Advance(TimeSpan.FromMinutes(9));
        Assert.True(await IsResumedAsync(client, server));

        Time.Advance(TimeSpan.FromMinutes(2));
        var (dialled, accepted) = await PairAsync();
        Assert.Equal(expected, (await HandshakeAsync(dialled, client, accepted, server)).Client);
        Assert.NotEqual(true, TlsOf(dialled).IsResumed);
    }

    [Fact]
    public async Task A_ticket_outlives_the_reset_of_its_connection()
    {
        var (client, server) = (Authority.ClientSettings(), Authority.ServerSettings());
        var (dialled, accepted) = await PairAsync();
        await EncryptAsync(dialled, client, accepted, server);
        await accepted.SendLineAsync("hello");
        await dialled.ExpectAsync("hello");
        dialled.Connection.Abort();
        await accepted.ExpectGoneAsync();
        Assert.True(await IsResumedAsync(client, server));
    }

    [Fact]
    public async Task A_ticket_is_used_once()
    {
        var (client, server) = (Authority.ClientSettings(), Authority.ServerSettings());
        Assert.False(await IsResumedAsync(client, server));

        // The next ticket comes with the first data, which is not read here.
        var (dialled, accepted) = await PairAsync();
        await EncryptAsync(dialled, client, accepted, server);
        Assert.True(TlsOf(dialled).IsResumed);
        Assert.False(await IsResumedAsync(client, server));
    }

    [Fact]
    public async Task Each_connection_attempt_uses_its_own_ticket()
    {
        var (client, server) = (Authority.ClientSettings(), Authority.ServerSettings());
        var opened = new List<(bool Resumed, Func<Task> ReadTicketAsync)>();
        for (var i = 0; i < 4; i++)
        {
            opened.Add(await OpenAsync(client, server));
        }

        foreach (var (_, readTicketAsync) in opened)
        {
            await readTicketAsync();
        }

        for (var i = 0; i < 4; i++)
        {
            opened.Add(await OpenAsync(client, server));
        }

        Assert.Equal([false, false, false, false, true, true, true, true], opened.Select(one => one.Resumed));
    }

    [Theory]
    [InlineData(SslProtocols.Tls12)]
    [InlineData(SslProtocols.Tls13)]
    public async Task Sessions_resume_repeatedly_with_both_TLS_versions(SslProtocols version)
    {
        var certificate = SslStreamCertificateContext.Create(Authority.Server(), null, offline: true);
        var client = Authority.ClientSettings();
        var resumed = new List<bool?>();

        // Keep the streams open until the end. Otherwise .NET may drop the ticket key while other tests use many certificates.
        var streams = new List<SslStream>();
        for (var i = 0; i < 4; i++)
        {
            var (dialled, accepted) = await PairAsync();
            var ssl = new SslStream(new ConnectionStream(accepted.Connection));
            streams.Add(ssl);
            var dialling = TlsOf(dialled).BecomeClientAsync(client, CancellationToken.None).AsTask();
            await ssl.AuthenticateAsServerAsync(new SslServerAuthenticationOptions { ServerCertificateContext = certificate, EnabledSslProtocols = version })
                .WaitAsync(Patience);
            Assert.Equal(TlsOutcome.Done, await dialling.WaitAsync(Patience));
            Assert.Equal(version, TlsOf(dialled).Protocol);
            await ssl.WriteAsync("hello\r\n"u8.ToArray());
            await dialled.ExpectAsync("hello");
            resumed.Add(TlsOf(dialled).IsResumed);
        }

        Assert.Equal([false, true, true, true], resumed);
        streams.ForEach(stream => stream.Dispose());
    }

    private async Task<(bool Resumed, Func<Task> ReadTicketAsync)> OpenAsync(TlsClientSettings clientSettings, TlsServerSettings serverSettings)
    {
        var (client, server) = await PairAsync();
        await EncryptAsync(client, clientSettings, server, serverSettings);
        return (TlsOf(client).IsResumed!.Value, async () =>
        {
            await server.SendLineAsync("hello");
            await client.ExpectAsync("hello");
        }
        );
    }

    private async Task<bool> IsResumedAsync(TlsClientSettings clientSettings, TlsServerSettings serverSettings)
    {
        var (isResumed, readTicketAsync) = await OpenAsync(clientSettings, serverSettings);
        await readTicketAsync();
        return isResumed;
    }
}
