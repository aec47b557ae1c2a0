using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using MailProxy.Testing;
using MailProxy.Transport.Tls;
using Xunit;

namespace MailProxy.Transport.Tests.Tls;

public sealed class AbsoluteNamesTests
{
    [Theory]
    [InlineData("https://consul.example.org./", "consul.example.org.", "consul.example.org")]
    [InlineData("https://consul.example.org.:8501/", "consul.example.org.", "consul.example.org:8501")]
    [InlineData("https://consul.example.org:8501/", "consul.example.org", "consul.example.org:8501")]
    public async Task Https_resolves_the_name_as_written_and_sends_it_without_the_dot(string url, string resolved, string host)
    {
        var authority = TestAuthority.Shared;
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        var asked = "";
        using var client = new HttpClient(new AbsoluteNames(new SocketsHttpHandler
        {
            UseProxy = false,
            SslOptions = { CertificateChainPolicy = ChainPolicies.For(authority.Authorities, DateTimeOffset.UtcNow) },
            ConnectCallback = async (connection, stop) =>
            {
                asked = connection.DnsEndPoint.Host;
                var socket = new Socket(SocketType.Stream, ProtocolType.Tcp);
                await socket.ConnectAsync(listener.LocalEndpoint, stop);
                return new NetworkStream(socket, ownsSocket: true);
            },
        }));
        var answer = client.GetAsync(new Uri(url));
        await using var server = new SslStream(new NetworkStream(await listener.AcceptSocketAsync(), ownsSocket: true));
        await server.AuthenticateAsServerAsync(authority.Server("consul.example.org"));
        using var request = new StreamReader(server);

        Assert.Equal((resolved, "consul.example.org"), (asked, server.TargetHostName));
        Assert.Equal(("GET / HTTP/1.1", $"Host: {host}"), (await request.ReadLineAsync(), await request.ReadLineAsync()));
        await server.WriteAsync("HTTP/1.1 204 No Content\r\n\r\n"u8.ToArray());
        (await answer).Dispose();
    }
}
