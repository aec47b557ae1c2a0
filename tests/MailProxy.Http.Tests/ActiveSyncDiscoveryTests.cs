using System.Net;
using Xunit;

namespace MailProxy.Http.Tests;

/// <summary>The proxy answers Autodiscover for mail programs, and forwards all paths to the stores.</summary>
public sealed class ActiveSyncDiscoveryTests : HttpTierFixture
{
    private const string Question = "<a><EMailAddress>alice@example.org</EMailAddress><AcceptableResponseSchema>"
        + "http://schemas.microsoft.com/exchange/autodiscover/mobilesync/responseschema/2006</AcceptableResponseSchema></a>";

    protected override HttpOptions Options { get; } = new() { Listen = "127.0.0.1:0", Paths = ["/"], Autoconfig = new() { Host = "mail.example.org" } };

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_question_for_ActiveSync_reaches_the_users_store(bool isChunked)
    {
        using var request = Request(new Uri(User, "/Autodiscover/Autodiscover.xml"), "alice@example.org", method: HttpMethod.Post);
        (request.Content, request.Headers.TransferEncodingChunked) = (new StringContent(Question), isChunked);
        var seen = await AnswerAsync(await SendAsync(request));
        Assert.Equal(("store-1", Question), (seen.Store, seen.Body));
    }

    [Fact]
    public async Task A_question_for_ActiveSync_needs_a_login()
    {
        using var body = new StringContent(Question);
        using var answer = await Client.PostAsync(new Uri(User, "/autodiscover/autodiscover.xml"), body);
        Assert.Equal(HttpStatusCode.Unauthorized, answer.StatusCode);
    }

    [Theory]
    [InlineData("/autodiscover/autodiscover.json?Email=alice@example.org&Protocol=ActiveSync")]
    [InlineData("/Autodiscover/Autodiscover.json/v1.0/alice@example.org?Protocol=AutodiscoverV1")]
    public async Task The_json_form_asks_for_no_password(string path)
    {
        using var answer = await Client.GetAsync(new Uri(User, path));
        Assert.Equal(HttpStatusCode.NotFound, answer.StatusCode);
        Assert.Equal("store-1", (await AnswerAsync(await SendAsync(Request(new Uri(User, path), "alice@example.org")))).Store);
    }
}
