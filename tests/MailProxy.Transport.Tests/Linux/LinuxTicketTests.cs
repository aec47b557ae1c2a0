using System.Security.Authentication;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using MailProxy.Testing;
using MailProxy.Transport.Linux;
using MailProxy.Transport.Linux.OpenSsl;
using MailProxy.Transport.Tests.Tls.Tickets;
using MailProxy.Transport.Tls;
using MailProxy.Transport.Tls.Tickets;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using Xunit;

namespace MailProxy.Transport.Tests.Linux;

/// <summary>
/// Session tickets on the server side. A client keeps its latest ticket for each settings object, and offers that ticket in the next handshake.
/// </summary>
public sealed class LinuxTicketTests() : TransportSuite(LinuxTransports.Create), IDisposable
{
    private readonly TempDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    [Fact]
    public async Task Every_session_after_the_first_resumes()
    {
        var (client, server) = (Authority.ClientSettings(), Authority.ServerSettings());
        Assert.False(await IsResumedAsync(client, server));
        Assert.True(await IsResumedAsync(client, server));
        Assert.True(await IsResumedAsync(client, server));
    }

    [Fact]
    public async Task A_ticket_of_the_previous_key_resumes_and_is_renewed()
    {
        using var keys = TicketKeys.Load(TicketFiles.Write(_directory, 1));
        var (client, server) = (Authority.ClientSettings(), Authority.ServerSettings() with { TicketKeys = keys });
        Assert.False(await IsResumedAsync(client, server));
        keys.Reload(TicketFiles.Write(_directory, 2, 1));
        Assert.True(await IsResumedAsync(client, server));
        keys.Reload(TicketFiles.Write(_directory, 2));
        Assert.True(await IsResumedAsync(client, server));
    }

    [Fact]
    public async Task A_ticket_survives_the_rotation_of_random_keys_and_is_renewed()
    {
        using var keys = TicketKeys.Generate(Time);
        var (client, server) = (Authority.ClientSettings(), Authority.ServerSettings() with { TicketKeys = keys });
        Time.Advance(TicketKeys.Rotation - TimeSpan.FromMinutes(1));
        Assert.False(await IsResumedAsync(client, server));
        Time.Advance(TimeSpan.FromMinutes(2));
        Assert.True(await IsResumedAsync(client, server));
        Assert.True(await IsResumedAsync(client, server));
    }

    [Fact]
    public async Task A_ticket_of_an_unknown_key_means_a_full_handshake()
    {
        using var keys = TicketKeys.Load(TicketFiles.Write(_directory, 1));
        var (client, server) = (Authority.ClientSettings(), Authority.ServerSettings() with { TicketKeys = keys });
        Assert.False(await IsResumedAsync(client, server));
        keys.Reload(TicketFiles.Write(_directory, 2));
        Assert.False(await IsResumedAsync(client, server));
        Assert.True(await IsResumedAsync(client, server));
    }

    [Fact]
    public async Task A_garbage_ticket_means_a_full_handshake()
    {
        using var keys = TicketKeys.Load(TicketFiles.Write(_directory, 1));
        var (client, server) = (Authority.ClientSettings(), Authority.ServerSettings() with { TicketKeys = keys });
        Assert.False(await IsResumedAsync(client, server));
        // A key with the same name but other secrets cannot decrypt the ticket.
        keys.Reload(TicketFiles.WriteOctets(_directory, [.. TicketFiles.Record(1)[..16], .. TicketFiles.Record(9)[16..]]));
        Assert.False(await IsResumedAsync(client, server));
        Assert.True(await IsResumedAsync(client, server));
    }

    [Fact]
    public async Task Without_a_key_there_is_no_ticket_and_no_failure()
    {
        var keys = TicketKeys.Load(TicketFiles.Write(_directory, 1));
        var (client, server) = (Authority.ClientSettings(), Authority.ServerSettings() with { TicketKeys = keys });
        Assert.False(await IsResumedAsync(client, server));
        keys.Dispose();
        Assert.False(await IsResumedAsync(client, server));
        Assert.False(await IsResumedAsync(client, server));
    }

    [Fact]
    public async Task A_second_node_with_the_same_file_resumes_the_tickets_of_the_first()
    {
        var path = TicketFiles.Write(_directory, 1);
        using var firstKeys = TicketKeys.Load(path);
        using var secondKeys = TicketKeys.Load(path);
        var certificate = Authority.Server();
        var client = Authority.ClientSettings();
        Assert.False(await IsResumedAsync(client, new TlsServerSettings([certificate], ["imap"], TicketKeys: firstKeys)));
        using var second = new LinuxTransport(Time, reactors: 1);
        await using var listener = await second.BindAsync(NewEndPoint);
        var accepting = listener.AcceptAsync().AsTask();
        await using var dialled = new DialogueClient(await Transport.ConnectAsync(listener.EndPoint));
        await using var accepted = new DialogueClient((await accepting.WaitAsync(Patience))!);
        var settings = new TlsServerSettings([certificate], ["imap"], TicketKeys: secondKeys);
        await EncryptAsync(dialled, client, accepted, settings);
        Assert.Equal((true, true), (TlsOf(dialled).IsResumed, TlsOf(accepted).IsResumed));
    }

    [Fact]
    public async Task A_ticket_is_no_good_under_another_policy_though_the_keys_are_the_same()
    {
        using var keys = TicketKeys.Load(TicketFiles.Write(_directory, 1));
        var client = Authority.ClientSettings();
        var lenient = Authority.ServerSettings() with { TicketKeys = keys };
        Assert.False(await IsResumedAsync(client, lenient));
        Assert.False(await IsResumedAsync(client, lenient with { ApplicationProtocols = ["imap"] }));
        Assert.False(await IsResumedAsync(client, lenient with { ClientAuthorities = Authority.Authorities }));
        Assert.False(await IsResumedAsync(client, Authority.ServerSettings() with { TicketKeys = keys }));

        // The last handshake gave the client a ticket of a listener that asks for no certificate.
        Assert.False(await IsResumedAsync(client, lenient with { ClientAuthorities = Authority.Authorities }));
    }

    [Fact]
    public async Task A_ticket_does_not_resume_if_the_name_selects_another_certificate()
    {
        // Both settings have the same default certificate. So a server that checked the ticket before the server name would wrongly accept it.
        using var keys = TicketKeys.Load(TicketFiles.Write(_directory, 1));
        var first = Authority.Server();
        var one = new TlsServerSettings([first, Authority.Server("mail.example.org")], [], TicketKeys: keys);
        var two = new TlsServerSettings([first, Authority.Server("mail.example.org")], [], TicketKeys: keys);
        var client = Authority.ClientSettings("mail.example.org");
        Assert.False(await IsResumedAsync(client, one));
        Assert.True(await IsResumedAsync(client, one));
        Assert.False(await IsResumedAsync(client, two));
        Assert.True(await IsResumedAsync(client, two));
    }

    [Fact]
    public async Task Sessions_do_not_resume_where_client_certificates_can_be_revoked()
    {
        var strict = Authority.ServerSettings() with { ClientAuthorities = Authority.Authorities, ClientTrust = new ClientTrust(null, NullLogger.Instance) };
        var client = Authority.ClientSettings("localhost", Authority.Client("proxy-1"));
        for (var i = 0; i < 3; i++)
        {
            Assert.False(await IsResumedAsync(client, strict));
        }
    }

    [Theory]
    [InlineData(SslProtocols.Tls12)]
    [InlineData(SslProtocols.Tls13)]
    public async Task A_store_resumes_and_still_knows_the_certificate_that_has_the_rights(SslProtocols version)
    {
        var store = Store(Authority.Authorities, version);
        var client = Authority.ClientSettings("localhost", Authority.Client("proxy-1"));
        Assert.False(await IsResumedAsync(client, store));
        Assert.True(await IsResumedAsync(client, store));

        var (dialled, accepted) = await PairAsync();
        await EncryptAsync(dialled, client, accepted, store);

        Assert.Equal((true, "CN=proxy-1"), (TlsOf(accepted).IsResumed, TlsOf(accepted).VerifiedPeerCertificate!.Subject));
    }

    [Fact]
    public async Task A_ticket_is_no_good_at_a_store_whose_authorities_have_changed()
    {
        using var keys = TicketKeys.Generate(Time);
        var store = Store(Authority.Authorities, SslProtocols.Tls13) with { TicketKeys = keys };
        var client = Authority.ClientSettings("localhost", Authority.Client("proxy-1"));
        Assert.False(await IsResumedAsync(client, store));

        var (dialled, accepted) = await PairAsync();
        var (_, outcome) = await HandshakeAsync(dialled, client, accepted, store with { ClientAuthorities = new TestAuthority().Authorities });

        Assert.NotEqual(TlsOutcome.Done, outcome);
    }

    [Theory]
    [InlineData("proxy", 10, SslProtocols.Tls12)]
    [InlineData("proxy", 10, SslProtocols.Tls13)]
    [InlineData("authority", 10, SslProtocols.Tls13)]
    [InlineData("nothing", 120, SslProtocols.Tls13)]
    public async Task A_store_verifies_the_certificate_again_when_it_expires_or_after_two_hours(string expiring, int minutes, SslProtocols version)
    {
        DateTimeOffset EndOf(string whose) => whose == expiring ? Time.GetUtcNow().AddMinutes(minutes) : TestAuthority.NotAfter;
        var (issuer, start) = (Authority.Issuer, TestAuthority.NotBefore);
        using var key = issuer.Root.GetECDsaPrivateKey()!;
        var root = new CertificateRequest(issuer.Root.SubjectName, key, HashAlgorithmName.SHA256);
        issuer.Root.Extensions.ToList().ForEach(root.CertificateExtensions.Add);
        var store = Store([root.CreateSelfSigned(start, EndOf("authority"))], version);
        var client = Authority.ClientSettings("localhost", issuer.IssueClient("proxy-1", start, EndOf("proxy")));

        // This client's clock stands still, so it goes on offering its tickets.
        _ = OpenSslClientContext.Of(client, new FakeTimeProvider(Time.GetUtcNow()));
        Assert.False(await IsResumedAsync(client, store));
        Time.Advance(TimeSpan.FromMinutes(minutes - 1));
        Assert.True(await IsResumedAsync(client, store));
        Assert.True(await IsResumedAsync(client, store));

        Time.Advance(TimeSpan.FromMinutes(2));
        var (dialled, accepted) = await PairAsync();
        var (_, outcome) = await HandshakeAsync(dialled, client, accepted, store);

        Assert.Equal(expiring == "nothing" ? TlsOutcome.Done : TlsOutcome.CertificateRejected, outcome);
        Assert.NotEqual(true, TlsOf(accepted).IsResumed);
    }

    private TlsServerSettings Store(X509Certificate2Collection authorities, SslProtocols version) =>
        Authority.ServerSettings() with { ClientAuthorities = authorities, RequireClientCertificate = true, Policy = new TlsPolicy(version) };

    private async Task<bool> IsResumedAsync(TlsClientSettings clientSettings, TlsServerSettings serverSettings)
    {
        var (client, server) = await PairAsync();
        await EncryptAsync(client, clientSettings, server, serverSettings);
        // The ticket comes with the first data.
        await server.SendLineAsync("hello");
        await client.ExpectAsync("hello");
        Assert.Equal(TlsOf(server).IsResumed, TlsOf(client).IsResumed);
        return TlsOf(server).IsResumed!.Value;
    }
}
