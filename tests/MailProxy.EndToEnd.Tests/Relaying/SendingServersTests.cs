using System.Diagnostics;
using System.Globalization;
using System.Text.Json;
using System.Text.Json.Nodes;
using MailProxy.EndToEnd.Tests.Rig;
using MailProxy.Testing;
using Xunit;

namespace MailProxy.EndToEnd.Tests.Relaying;

/// <summary>Real senders: Postfix by SMTP and by LMTP, and its load generator.</summary>
[Trait(Tier.Name, Tier.Servers)]
public sealed class SendingServersTests : IDisposable
{
    private const int Count = 100;
    private const string Taken = "answered 250";

    private readonly TempDirectory _folder = new();
    private readonly TestAuthority _authority = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("smtp", "mx")]
    [InlineData("lmtp", "lmtp")]
    public async Task Postfix_delivers_to_users_of_two_stores_and_queues_mail_for_held_users(string transport, string listener)
    {
        ForeignProgram.Require("swaks");
        PostfixServer.Require();
        await using var node = await StartAsync();
        await using var postfix = await PostfixServer.StartAsync(
            _folder, "sender", _authority, PostfixOptions.SendingBy(transport, node.Port(listener)));
        (await ForeignProgram.RunAsync("swaks", [
            "--server", "127.0.0.1", "--port", postfix.Port.ToString(CultureInfo.InvariantCulture), "--from", "me@example.net", "--to",
            "alice@example.org,bob@example.org,nobody@example.org", "--header", $"Subject: by {transport}"])).Expect(0);
        await postfix.SeeInLogAsync("to=<alice@example.org>", "status=sent");
        await postfix.SeeInLogAsync("to=<bob@example.org>", "status=sent");
        await postfix.SeeInLogAsync("to=<nobody@example.org>", "status=bounced", "5.1.1");

        foreach (var user in new[] { "alice@example.org", "bob@example.org" })
        {
            Assert.Contains($"Subject: by {transport}", Assert.Single(await node.InboxAsync(user)), StringComparison.Ordinal);
        }
    }

    [Theory]
    [InlineData("mx")]
    [InlineData("lmtp")]
    public async Task Messages_that_smtp_source_sends_in_parallel_arrive_once(string listener)
    {
        ForeignProgram.Require("smtp-source");
        await using var node = await StartAsync();
        string[] users = ["alice@example.org", "bob@example.org"];
        var runs = users.Select(user => ForeignProgram.RunAsync("smtp-source", [
            .. listener == "lmtp" ? ["-L"] : Array.Empty<string>(), "-d", "-s", "10", "-m", Count.ToString(CultureInfo.InvariantCulture), "-l", "10240", "-f",
            "me@example.net", "-t", user,
            $"inet:127.0.0.1:{node.Port(listener)}"]));
        foreach (var run in await Task.WhenAll(runs))
        {
            run.Expect(0);
        }

        foreach (var user in users)
        {
            var ids = (await node.InboxAsync(user)).Select(
                message => message.Split("\r\n").Single(line => line.StartsWith("Message-Id:", StringComparison.Ordinal))).ToList();
            Assert.Equal((Count, Count), (ids.Count, ids.Distinct().Count()));
        }
    }

    [Fact]
    public async Task Messages_that_were_accepted_from_postal_are_there_after_a_kill()
    {
        ForeignProgram.Require("postal");
        await using var node = await StartAsync();
        string[] users = ["alice@example.org", "bob@example.org"];
        await File.WriteAllLinesAsync(_folder.File("users"), users);
        await using (var postal = new Postal(new ProcessStartInfo(
            Programs.Find("postal")!,
            ["-m", "20", "-t", "4", "-c", "3", "-r", "6000", "-p", node.Port("mx").ToString(CultureInfo.InvariantCulture), "-f", _folder.File("users"),
                "127.0.0.1", _folder.File("users")])))
        {
            await Eventually.TrueAsync(
                () => node.Proxy.CountOf(Taken) >= Count, () => $"postal sent {node.Proxy.CountOf(Taken)} messages: {postal.Output}", everyMilliseconds: 100);

            await postal.KillAsync();
        }

        // Deliveries that were in progress finish a moment later, so retry until the counts match.
        var (kept, taken) = (-1, 0);
        for (var attempt = 0; kept != taken && attempt < 100; attempt++)
        {
            taken = node.Proxy.CountOf(Taken);
            kept = (await node.InboxAsync(users[0])).Count + (await node.InboxAsync(users[1])).Count;
        }

        Assert.Equal(taken, kept);
    }

    private Task<RelayingNode> StartAsync() => RelayingNode.StartAsync(_folder, stores: 2, configuration =>
        configuration["Listeners"]!.AsArray().Add(JsonSerializer.SerializeToNode(new { Protocol = "lmtp", Address = "127.0.0.1", Port = 0, Tls = "none" })));

    // Sends mail until it is killed.
    private sealed class Postal(ProcessStartInfo start) : WatchedProcess(start);
}
