using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using MailProxy.Routing.Consul;
using MailProxy.Routing.Consul.Client;
using MailProxy.Testing;
using Microsoft.Extensions.Time.Testing;
using Xunit;

namespace MailProxy.Routing.Tests.Parsing;

/// <summary>Tests TLS to a server that requires a client certificate, and whose certificate has one of Consul's internal names.</summary>
public sealed class ConsulTlsTests : IDisposable
{
    private const string ServerName = "server.dc1.consul";

    private readonly TestAuthority _authority = new();
    private readonly TempDirectory _folder = new();
    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);

    public ConsulTlsTests() => _listener.Start();

    private static CancellationToken None => CancellationToken.None;

    [Fact]
    public async Task A_client_certificate_is_sent_and_the_servers_name_is_verified()
    {
        using var consul = new ConsulClient(Options(ServerName), null, TimeProvider.System);
        var asked = consul.Status.LeaderAsync(None);
        Assert.Equal("CN=proxy-1", await AnswerAsync());
        Assert.Equal("a:1", await asked);
    }

    [Fact]
    public async Task A_server_with_another_name_is_refused()
    {
        using var consul = new ConsulClient(Options(""), null, TimeProvider.System);
        var asked = consul.Status.LeaderAsync(None);
        await Assert.ThrowsAnyAsync<Exception>(AnswerAsync);
        Assert.Equal(ConsulFault.Unreachable, (await Assert.ThrowsAsync<ConsulException>(() => asked)).Fault);
    }

    [Fact]
    public void A_certificate_without_a_key_is_reported_with_its_file()
    {
        var options = Options(ServerName);
        File.WriteAllText(options.ClientKey, "nothing");
        var error = Assert.Throws<ConsulException>(() => new ConsulClient(options, null, TimeProvider.System));
        Assert.Contains(options.ClientKey, error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Changed_files_are_used_as_soon_as_they_are_valid()
    {
        var (options, time) = (Options(ServerName), new FakeTimeProvider());
        using var consul = new ConsulClient(options, null, time);
        using var renewed = _authority.Client("proxy-2");
        foreach (var (file, content, subject) in new[]
        {
            (options.ClientCertificate, renewed.ExportCertificatePem(), "CN=proxy-1"),
            (options.ClientKey, renewed.GetECDsaPrivateKey()!.ExportPkcs8PrivateKeyPem(), "CN=proxy-2"),
        })
        {
            await File.WriteAllTextAsync(file, content, None);
            time.Advance(TimeSpan.FromSeconds(5));
            var asked = consul.Status.LeaderAsync(None);
            Assert.Equal(subject, await AnswerAsync());
            await asked;
        }

        await File.WriteAllTextAsync(Path.Combine(options.CaPath, "ca.pem"), new TestAuthority().Authorities[0].ExportCertificatePem(), None);
        time.Advance(TimeSpan.FromSeconds(5));
        var refused = consul.Status.LeaderAsync(None);
        await Assert.ThrowsAnyAsync<Exception>(AnswerAsync);
        await Assert.ThrowsAsync<ConsulException>(() => refused);
    }

    public void Dispose()
    {
        _listener.Dispose();
        _folder.Dispose();
    }

    private ConsulOptions Options(string serverName)
    {
        using var client = _authority.Client("proxy-1");
        var authorities = System.IO.Directory.CreateDirectory(_folder.File("ca")).FullName;
        File.WriteAllText(Path.Combine(authorities, "ca.pem"), _authority.Authorities[0].ExportCertificatePem());
        File.WriteAllText(_folder.File("client.pem"), client.ExportCertificatePem());
        File.WriteAllText(_folder.File("client.key"), client.GetECDsaPrivateKey()!.ExportPkcs8PrivateKeyPem());
        return new ConsulOptions
        {
            Address = $"https://{_listener.LocalEndpoint}",
            CaPath = authorities,
            ClientCertificate = _folder.File("client.pem"),
            ClientKey = _folder.File("client.key"),
            ServerName = serverName,
        };
    }

    private async Task<string> AnswerAsync()
    {
        using var accepted = await _listener.AcceptTcpClientAsync();
        await using var tls = new SslStream(accepted.GetStream());
        await tls.AuthenticateAsServerAsync(new SslServerAuthenticationOptions
        {
            ServerCertificate = _authority.Server(ServerName),
            ClientCertificateRequired = true,
            RemoteCertificateValidationCallback = (_, certificate, _, _) => certificate is not null,
        });
        await tls.ReadAtLeastAsync(new byte[4096], 1);
        await tls.WriteAsync("HTTP/1.1 200 OK\r\nContent-Length: 5\r\n\r\n\"a:1\""u8.ToArray());
        return tls.RemoteCertificate!.Subject;
    }
}
