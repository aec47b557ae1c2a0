using System.Text.RegularExpressions;
using MailProxy.EndToEnd.Tests.Rig;
using MailProxy.Testing;
using Xunit;

namespace MailProxy.EndToEnd.Tests.Shipped;

/// <summary>Follows the README, and the tour of the dev cluster that it leads to.</summary>
[Trait(Tier.Name, Tier.Servers)]
public sealed partial class ReadmeTests
{
    private const string WhereIsBob = "curl --user bob@example.org:secret http://127.0.0.1:8080/v1/me";

    [Fact]
    public async Task The_commands_for_the_dev_cluster_remap_bob_and_bring_carol_a_message()
    {
        ForeignProgram.Require("curl", "swaks");
        await using var shell = new DevClusterShell();
        await shell.SeeAsync("A mail cluster is running");
        Assert.Contains("store-1", await shell.RunAsync(WhereIsBob), StringComparison.Ordinal);

        Assert.Matches(@"^true\s*ready\n$", await shell.RunAsync(BlockWith("/v1/kv/")));
        await Eventually.TrueAsync(async () => (await shell.RunAsync(WhereIsBob)).Contains("store-2", StringComparison.Ordinal));
        Assert.Contains("Delivered-To: carol@example.org", await shell.RunAsync(BlockWith("swaks")), StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_tour_sends_and_reads_mail_changes_a_route_and_moves_alice()
    {
        ForeignProgram.Require("curl", "swaks");
        await using var shell = new DevClusterShell();
        await shell.SeeAsync("A mail cluster is running");

        // swaks ends with 24 if no recipient is accepted.
        var sent = await RunAsync(Tour("nobody@").Replace("# 550 5.1.1", "|| test $? = 24", StringComparison.Ordinal));
        Assert.Contains("550 5.1.1", sent, StringComparison.Ordinal);
        var read = await RunAsync(Tour("INBOX?ALL"));
        Assert.Contains("* SEARCH 1 2", read, StringComparison.Ordinal);
        Assert.Contains("Delivered-To: carol@example.org", read, StringComparison.Ordinal);

        // A reader types more slowly than the route reaches the proxy.
        var steps = Tour("-X PUT").Split('\n');
        await RunAsync(string.Join('\n', steps[..2]));
        await Eventually.TrueAsync(async () => (await PollAsync(steps[2].Split('#')[0])).Contains("\"store\":\"store-2\"", StringComparison.Ordinal));
        await RunAsync(string.Join('\n', steps[3..]));
        await Eventually.TrueAsync(async () => (await PollAsync(WhereIsBob)).Contains("store-1", StringComparison.Ordinal));

        Assert.Contains("alice@example.org lives at store-2 now", await RunAsync(Tour("user move")), StringComparison.Ordinal);
        Assert.Contains("store-2", await RunAsync(WhereIsBob.Replace("bob", "alice", StringComparison.Ordinal)), StringComparison.Ordinal);

        Task<string> RunAsync(string commands) => shell.RunAsync(Tour("CA=") + commands);

        // The proxy breaks off a request whose route changes. These are curl's codes for an empty, a cut and a reset answer.
        Task<string> PollAsync(string curl) => RunAsync($"{curl} || case $? in 52|18|56) ;; *) false ;; esac");
    }

    private static string Tour(string text) => PageBlock.Containing("tour.md", text).Text;

    private static string BlockWith(string text) =>
        ShellBlock().Matches(ShippedFile.Read("README.md")).Select(block => block.Value).Single(block => block.Contains(text, StringComparison.Ordinal));

    [GeneratedRegex("(?<=```sh\n)[^`]*")]
    private static partial Regex ShellBlock();
}
