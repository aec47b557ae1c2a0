using System.Globalization;
using System.Text.RegularExpressions;
using MailProxy.EndToEnd.Tests.Rig;
using MailProxy.Testing;
using Xunit;

namespace MailProxy.EndToEnd.Tests.Shipped;

[Trait(Tier.Name, Tier.Servers)]
public sealed partial class ReadmeTests
{
    private const int DefaultPortBase = 1000;

    [Fact]
    public async Task The_commands_for_the_dev_cluster_remap_bob_and_bring_carol_a_message()
    {
        ForeignProgram.Require("curl", "swaks");
        using var folder = new TempDirectory();
        var portBase = PortBase.Find();
        await using var cluster = MailProxyProcess.Start("dev", "--one-process", "--port-base", $"{portBase}", "--data", folder.File("mailproxy-dev"));
        await cluster.SeeAsync("A mail cluster is running");
        const string WhereIsBob = "curl --user bob@example.org:secret http://127.0.0.1:8080/v1/me";
        Assert.Contains("store-1", await RunAsync(WhereIsBob), StringComparison.Ordinal);

        Assert.Matches(@"^true\s*ready\n$", await RunAsync(BlockWith("/v1/kv/")));
        await Eventually.TrueAsync(async () => (await RunAsync(WhereIsBob)).Contains("store-2", StringComparison.Ordinal));
        Assert.Contains("Delivered-To: carol@example.org", await RunAsync(BlockWith("swaks")), StringComparison.Ordinal);

        async Task<string> RunAsync(string commands)
        {
            var shifted = Port().Replace(commands, port => $"{int.Parse(port.Value, CultureInfo.InvariantCulture) - DefaultPortBase + portBase}");
            var result = await ForeignProgram.RunAsync("sh", ["-ec", $"cd \"$0\"\n{shifted}", folder.File(".")]);
            return result.Expect(0).Output;
        }
    }

    private static string BlockWith(string text) =>
        ShellBlock().Matches(ShippedFile.Read("README.md")).Select(block => block.Value).Single(block => block.Contains(text, StringComparison.Ordinal));

    [GeneratedRegex("(?<=```sh\n)[^`]*")]
    private static partial Regex ShellBlock();

    [GeneratedRegex(@"(?<=(127\.0\.0\.1|localhost):)\d+")]
    private static partial Regex Port();
}
