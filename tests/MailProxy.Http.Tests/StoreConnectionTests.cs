using System.Net;
using MailProxy.Testing;
using MailProxy.Transport.Portable;
using Xunit;

namespace MailProxy.Http.Tests;

public sealed class StoreConnectionTests : HttpTierFixture
{
    private const string Alice = "alice@example.org";

    [Fact]
    public async Task A_removed_ca_ends_kept_connections_but_no_running_answer()
    {
        var stop = TestContext.Current.CancellationToken;
        using var running = await Client.SendAsync(Request(new(User, "/v1/halves"), Alice), HttpCompletionOption.ResponseHeadersRead, stop);
        await AnswerAsync(await SendAsync(Request(new(User, "/v1/x"), Alice)));
        Trusted = new();
        await RefusedForNowAsync(await SendAsync(Request(new(User, "/v1/x"), Alice)));
        First!.Waiting.SetResult();
        Assert.Equal("first second", await running.Content.ReadAsStringAsync(stop));
    }

    [Theory]
    [InlineData(100, 0)]
    [InlineData(100_000, 16)]
    public async Task Stalled_bodies_hold_few_connections_and_arrive_later(int length, int held)
    {
        Router.Pin("bob@example.org", "store-1");
        var login = Convert.ToBase64String("alice@example.org:secret"u8);
        List<DialogueClient> clients = [];
        for (var i = 0; i < 20; i++)
        {
            clients.Add(new(await new PortableTransport().ConnectAsync(new IPEndPoint(IPAddress.Loopback, User.Port), CancellationToken.None)));
            await clients[i].SendAsync($"PUT /v1/x HTTP/1.1\r\nHost: a\r\nAuthorization: Basic {login}\r\nContent-Length: {length}\r\n\r\n");
            await clients[i].SendAsync(new string('x', length / 2));
        }

        await Eventually.TrueAsync(() => First!.Requests >= held);
        var other = Request(new(User, "/v1/x"), "bob@example.org", method: HttpMethod.Put);
        other.Content = new StringContent(new string('y', length));
        Assert.Equal(length, (await AnswerAsync(await SendAsync(other))).Body.Length);
        Assert.Equal(held + 1, First!.Requests);
        await Task.WhenAll(clients.Select(async client =>
        {
            await client.SendAsync(new string('x', length / 2));
            await client.ExpectAsync("HTTP/1.1 200 *");
            await client.DisposeAsync();
        }));
    }
}
