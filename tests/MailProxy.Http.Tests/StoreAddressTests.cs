using System.Net;
using MailProxy.Testing;
using Xunit;

namespace MailProxy.Http.Tests;

public sealed class StoreAddressTests : HttpTierFixture
{
    private const string Alice = "alice@example.org";

    [Fact]
    public async Task When_the_first_address_refuses_connections_every_request_goes_to_the_next()
    {
        using var closed = new HeldPort();
        Router.SetStore("store-1", new IPEndPoint(IPAddress.Loopback, closed.Port), First!.EndPoint);

        using var got = await SendAsync(Request(new Uri(User, "/v1/me"), Alice));
        Assert.Equal(HttpStatusCode.OK, got.StatusCode);

        var request = Request(new Uri(User, "/v1/me"), Alice, method: HttpMethod.Post);
        request.Content = new StringContent(new string('x', 200_000));
        Assert.Equal(200_000, (await AnswerAsync(await SendAsync(request))).Body.Length);
    }

    [Fact]
    public async Task Requests_come_from_the_source_address()
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "only Linux has several loopback addresses");
        Sources = new([IPAddress.Parse("127.0.0.5")]);
        using var got = await SendAsync(Request(new Uri(User, "/v1/me"), Alice));
        Assert.Equal(["127.0.0.5"], got.Headers.GetValues("X-Peer"));
    }

    [Fact]
    public async Task An_address_that_failed_too_often_is_not_used()
    {
        using var closed = new HeldPort();
        Router.SetStore("store-1", new IPEndPoint(IPAddress.Loopback, closed.Port), First!.EndPoint);
        for (var i = 0; i < 5; i++)
        {
            using var got = await SendAsync(Request(new Uri(User, "/v1/me"), Alice));
            Assert.Equal(HttpStatusCode.OK, got.StatusCode);
        }

        Assert.Equal("http", Assert.Single(Health.Down).Service);
        using var posted = await SendAsync(Request(new Uri(User, "/v1/me"), Alice, method: HttpMethod.Post));
        Assert.Equal(HttpStatusCode.OK, posted.StatusCode);
    }
}
