using System.Text.Json.Nodes;
using MailProxy.EndToEnd.Tests.Moves;
using MailProxy.EndToEnd.Tests.Rig;
using MailProxy.Testing;
using Xunit;

namespace MailProxy.EndToEnd.Tests.Night;

[Trait(Tier.Name, Tier.Servers)]
public sealed class TerminalTests
{
    [Fact]
    public async Task Sessions_are_filtered_and_only_a_terminal_gets_colours()
    {
        ForeignProgram.Require("script");
        await using var proxy = await WatchedProxy.StartAsync();
        using var alice = await PlainClient.SelectAsync(proxy.Node.Port("imap"), "alice@example.org");
        using var bob = await PlainClient.SelectAsync(proxy.Node.Port("imap"), "bob@example.org");
        var listed = await proxy.RunAsync(0, "sessions", "--store", "store-2", "--client", "127.0.0.0/8", "--protocol", "imap");
        Assert.Contains("bob@", Assert.Single(listed.Split('\n'), line => line.Contains("@example.org", StringComparison.Ordinal)), StringComparison.Ordinal);
        foreach (var filter in new[] { "client=192.0.2.0/24", "protocol=pop3" })
        {
            Assert.Empty((await proxy.AskAsync(HttpMethod.Get, $"/api/v1/sessions?{filter}")).Body["sessions"]!.AsArray());
        }

        var config = proxy.Folder.File("proxy.json");
        var shown = await ForeignProgram.RunAsync(
            "script", ["-qec", $"env -u NO_COLOR TERM=xterm {string.Join(' ', MailProxyProcess.Command)} status --config {config}", "/dev/null"]);
        Assert.Matches("\u001b\\[[0-9;]+mOK\u001b", shown.Expect(0).Output);
        await using var watch = MailProxyProcess.Start("status", "--watch", "--config", config);
        await watch.SeeAsync("OK: ");
        await proxy.Node.Store(1).KillAsync();
        await watch.SeeAsync("CRITICAL: store-2 is down");
        Assert.DoesNotContain('\u001b', watch.Output);
    }

    [Fact]
    public async Task The_demo_has_logins_wrong_passwords_and_mail()
    {
        using var folder = new TempDirectory();
        var ports = PortBase.Find();
        await using var demo = MailProxyProcess.Start("dev", "--demo", "--port-base", $"{ports}", "--data", folder.File("demo"));
        await demo.SeeAsync("with made-up users and traffic");
        using var http = new HttpClient { DefaultRequestHeaders = { Authorization = new("Bearer", File.ReadAllText(folder.File("demo", "admin.token")).Trim()) } };
        await Eventually.TrueAsync(
            async () => JsonNode.Parse(await http.GetStringAsync($"http://127.0.0.1:{ports + 7083}/api/v1/traffic"))!["samples"]!.AsArray() is var samples
                && new[] { "served", "refused", "delivered" }.All(count => samples.Any(sample => (int)sample!["counts"]![count]! > 0)),
            () => demo.Output, everyMilliseconds: 500);
    }
}
