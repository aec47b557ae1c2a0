using System.Globalization;
using MailProxy.EndToEnd.Tests.Rig;
using Xunit;

namespace MailProxy.EndToEnd.Tests.Api;

/// <summary>Tests the web console of a real cluster. Separate tests check its pages in a browser.</summary>
[Collection(nameof(DevClusterCollection))]
public sealed class ConsoleTests(DevClusterFixture cluster)
{
    private string Root => string.Create(CultureInfo.InvariantCulture, $"http://127.0.0.1:{cluster.Port(7083)}");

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
