using System.Globalization;
using System.Text.Json;
using MailProxy.EndToEnd.Tests.Rig;
using MailProxy.WebConsole.Api;
using Xunit;

namespace MailProxy.EndToEnd.Tests.Api;

/// <summary>Tests the web console of a real cluster. Separate tests check its pages in a browser.</summary>
[Collection(nameof(DevClusterCollection))]
public sealed class ConsoleTests(DevClusterFixture cluster)
{
    // Deserialization fails if a field that the console reads is missing.
    private static readonly JsonSerializerOptions Strict = new(JsonSerializerDefaults.Web) { RespectRequiredConstructorParameters = true };

    private string Root => string.Create(CultureInfo.InvariantCulture, $"http://127.0.0.1:{cluster.Port(7083)}");

    [Theory]
    [InlineData("proxies", typeof(IReadOnlyList<ProxyAnswer>))]
    [InlineData("stores", typeof(StoresAnswer))]
    [InlineData("sessions", typeof(SessionsAnswer))]
    [InlineData("logins", typeof(LoginsAnswer))]
    [InlineData("users/USER", typeof(UserAnswer))]
    [InlineData("users/USER/sessions", typeof(SessionsAnswer))]
    public async Task The_api_tells_everything_that_the_pages_show(string path, Type type)
    {
        var user = cluster.TakeUser();
        using var client = await MailClients.ImapAsync(cluster, user);
        using var http = new HttpClient();
        var text = await http.GetStringAsync($"{Root}/api/v1/{path.Replace("USER", user, StringComparison.Ordinal)}");
        var answer = JsonSerializer.Deserialize(text, type, Strict);
        Assert.NotNull(answer);
        if (answer is UserAnswer why)
        {
            Assert.Equal("store-1", why.Nodes[0].Route!.Value.Deserialize<RouteAnswer>(Strict)!.Store);
        }
    }

    [Theory]
    [InlineData("/console", "Overview")]
    [InlineData("/console/stores", "Stores")]
    public async Task A_page_is_there_without_a_token_on_this_machine(string path, string title)
    {
        using var http = new HttpClient();
        using var answer = await http.GetAsync(Root + path);
        var text = await answer.Content.ReadAsStringAsync();
        Assert.Contains($"{title}</h1>", text, StringComparison.Ordinal);
        Assert.DoesNotContain("http://", text.Replace("http://www.w3.org/", "", StringComparison.Ordinal), StringComparison.Ordinal);
        Assert.Contains("default-src 'self'", answer.Headers.GetValues("Content-Security-Policy").Single(), StringComparison.Ordinal);
    }
}
