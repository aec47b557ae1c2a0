using System.Net;
using System.Net.Sockets;
using Xunit;

namespace MailProxy.Http.Tests;

/// <summary>The proxy is behind a chain of load balancers. The last one is on this machine.</summary>
public sealed class TrustedPeersTests : HttpTierFixture
{
    protected override HttpOptions Options { get; } = new() { Listen = "127.0.0.1:0", TrustedPeers = ["127.0.0.1", "192.0.2.0/24"] };

    [Theory]
    [InlineData("203.0.113.7")]
    [InlineData("203.0.113.7, 192.0.2.5")]
    [InlineData("198.51.100.1, 203.0.113.7, 192.0.2.5")]
    public async Task The_client_is_whom_the_outermost_trusted_balancer_names(string forwarded)
    {
        var seen = await AnswerAsync(await SendAsync(Forwarded(User, forwarded, "https")));
        Assert.Equal((IPAddress.Parse("203.0.113.7"), true), (Directory.Last!.Client!.Address, Directory.Last.IsEncrypted));
        Assert.Equal("203.0.113.7", seen.Headers["X-Forwarded-For"]);
    }

    // Applications that do not know about the proxy's TLS redirect to http:// URLs.
    [Theory]
    [InlineData("http://mail.example.org/inbox", "https://mail.example.org/inbox")]
    [InlineData("http://mail.example.org", "https://mail.example.org")]
    [InlineData("http://mail.example.org.evil.example/", "http://mail.example.org.evil.example/")]
    [InlineData("http://mail.example.org:8080/", "http://mail.example.org:8080/")]
    [InlineData("http://mail.example.org:PORT/a%2Fb?c#d", "https://mail.example.org/a%2Fb?c#d")]
    [InlineData("https://MAIL.example.org:PORT?a", "https://mail.example.org?a")]
    [InlineData("http://127.0.0.1:PORT/inbox", "https://mail.example.org/inbox")]
    [InlineData("http://mail.example.org:80/inbox", "https://mail.example.org/inbox")]
    [InlineData("http://mail.example.org:443/inbox", "https://mail.example.org/inbox")]
    [InlineData("http://other.example.org:PORT/", "http://other.example.org:PORT/")]
    [InlineData("http://mail.example.org:PORT@evil.example/", "http://mail.example.org:PORT@evil.example/")]
    [InlineData("/inbox", "/inbox")]
    public async Task A_redirect_to_the_same_host_stays_encrypted(string location, string expected)
    {
        var port = $"{First!.EndPoint.Port}";
        (location, expected) = (location.Replace("PORT", port, StringComparison.Ordinal), expected.Replace("PORT", port, StringComparison.Ordinal));
        using var request = Forwarded(new Uri(User, "/"), "203.0.113.7", "https");
        (request.RequestUri, request.Headers.Host) = (new Uri(User, "/v1/?redirect=" + Uri.EscapeDataString(location)), "mail.example.org");
        using var answer = await SendAsync(request);
        Assert.Equal(expected, answer.Headers.NonValidated["Location"].ToString());
    }

    [Fact]
    public async Task A_password_that_reached_the_balancer_in_clear_is_not_taken()
    {
        var response = await SendAsync(Forwarded(User, "203.0.113.7", "http"));
        Assert.Equal(HttpStatusCode.Forbidden, response.StatusCode);
        Assert.Null(Directory.Last);
    }

    [Fact]
    public async Task An_ipv4_balancer_is_recognised_on_an_ipv6_listener()
    {
        Assert.SkipUnless(Socket.OSSupportsIPv6, "There is no IPv6 here.");
        await using var both = Create(new HttpOptions { Listen = "[::]:0", TrustedPeers = ["127.0.0.1"] });
        await both.StartAsync(CancellationToken.None);
        await AnswerAsync(await SendAsync(Forwarded(new Uri($"http://127.0.0.1:{both.UserEndPoint!.Port}"), "203.0.113.7", "https")));
        Assert.Equal(IPAddress.Parse("203.0.113.7"), Directory.Last!.Client!.Address);
        await both.StopAsync(CancellationToken.None);
    }

    [Theory]
    [InlineData()]
    [InlineData("192.0.2.0/24")]
    public async Task Nobody_else_names_a_client_by_header(params string[] trusted)
    {
        await using var other = Create(new HttpOptions { Listen = "127.0.0.1:0", TrustedPeers = [.. trusted] });
        await other.StartAsync(CancellationToken.None);
        var seen = await AnswerAsync(await SendAsync(Forwarded(new Uri($"http://{other.UserEndPoint}"), "203.0.113.7", "https")));
        Assert.Equal((IPAddress.Loopback, false), (Directory.Last!.Client!.Address, Directory.Last.IsEncrypted));
        Assert.Equal("127.0.0.1", seen.Headers["X-Forwarded-For"]);
        await other.StopAsync(CancellationToken.None);
    }

    private static HttpRequestMessage Forwarded(Uri node, string client, string scheme)
    {
        var request = Request(new Uri(node, "/v1/me"), "alice@example.org");
        request.Headers.Add("X-Forwarded-For", client);
        request.Headers.Add("X-Forwarded-Proto", scheme);
        return request;
    }
}
