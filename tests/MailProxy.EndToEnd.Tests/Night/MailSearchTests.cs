using MailProxy.EndToEnd.Tests.Rig;
using MailProxy.Testing;
using Xunit;

namespace MailProxy.EndToEnd.Tests.Night;

[Trait(Tier.Name, Tier.Servers)]
public sealed class MailSearchTests
{
    private const string Message = "Subject: a secret plan\r\nMessage-Id:\r\n <One@Example.net>\r\n\r\nsecret words\r\n";

    [Fact]
    public async Task Each_fate_is_found_also_after_a_kill_and_only_with_the_full_token()
    {
        await using var proxy = await WatchedProxy.StartAsync();
        await MailSender.SendAsync(proxy.Node.Port("mx"), "Me@example.net", ["team@example.org"], Message);
        await proxy.Node.Store(1).KillAsync();
        for (var i = 0; i <= 30; i++)
        {
            await using var sender = await MailSender.ConnectAsync(proxy.Node.Port("mx"));
            var (from, to, code) = i < 30 ? ($"late{i}@example.net", i == 0 ? "bob+shop@example.org" : "bob@example.org", "451") : ("me@example.net", "nobody@example.org", "550");
            Assert.StartsWith(code, await sender.DeliverAsync(from, [to], Message), StringComparison.Ordinal);
        }

        await using (var large = await MailSender.ConnectAsync(proxy.Node.Port("mx")))
        {
            Assert.StartsWith("552", await large.CommandAsync("MAIL FROM:<> SIZE=999999999"), StringComparison.Ordinal);
        }

        await Eventually.TrueAsync(async () => (await FindAsync(proxy, "")).Count == 34 && proxy.Node.Proxy.CountOf("late") >= 30, () => proxy.Node.Proxy.Output);
        await proxy.Node.RestartProxyAsync();
        Assert.Equal(["Delivered alice@example.org store-1", "Delivered bob@example.org store-2"], await FindAsync(proxy, "message-id=%3COne@Example.net%3E"), StringComparer.OrdinalIgnoreCase);
        Assert.Equal(31, (await FindAsync(proxy, "to=BOB@example.org&since=1h")).Count);
        Assert.Equal(3, (await FindAsync(proxy, "from=me@example.net")).Count);
        Assert.Single(await FindAsync(proxy, "from=%3C%3E"));
        Assert.Single(await FindAsync(proxy, "to=alice"));
        Assert.Contains("nobody@example.org", await proxy.RunAsync(1, "mail", "--from", "@example.net", "--since", "2h"), StringComparison.Ordinal);
        Assert.Empty(await FindAsync(proxy, "to=ob@example.org"));
        Assert.Empty(await FindAsync(proxy, "until=1h"));
        Assert.Matches(
            "deferred +late7@example.net +bob@example.org +store-2 .*\n +451 4.*\n.*\nSearched from the beginning until now.\nrelaying knows the mail since",
            await proxy.RunAsync(1, "mail", "--from", "late7@example.net"));
        Assert.Equal("interrupted", (string?)Assert.Single((await proxy.AskAsync(HttpMethod.Get, "/api/v1/mail")).Body["gaps"]!.AsArray())!["cause"]);
        Assert.Contains("mail --from=late7@example.net", await proxy.RunAsync(0, "audit"), StringComparison.Ordinal);
        await proxy.RunAsync(2, "mail", "--since", "yesterday");
        Assert.Equal(403, (await proxy.AskAsync(HttpMethod.Get, "/api/v1/mail", WatchedProxy.ReadToken)).Status);
        Assert.Equal(403, (await proxy.AskAsync(HttpMethod.Post, "/v1/mail", WatchedProxy.ReadToken)).Status);
        Assert.All(System.IO.Directory.GetFiles(proxy.Folder.File("history")), file => Assert.DoesNotContain("secret", File.ReadAllText(file), StringComparison.Ordinal));
    }

    [Fact]
    public async Task Mail_flows_while_the_history_cannot_be_written_and_status_says_so()
    {
        await using var proxy = await WatchedProxy.StartAsync();
        System.IO.Directory.Delete(proxy.Folder.File("history"), recursive: true);
        await File.WriteAllTextAsync(proxy.Folder.File("history"), "a file in the folder's place", TestContext.Current.CancellationToken);
        await MailSender.SendAsync(proxy.Node.Port("mx"), "me@example.net", ["alice@example.org"], Message);
        await Eventually.TrueAsync(async () => $"{(await proxy.AskAsync(HttpMethod.Get, "/api/v1/status")).Body}".Contains("lines_dropped", StringComparison.Ordinal));
        Assert.Contains("until now: the disk has not taken the records yet", await proxy.RunAsync(1, "mail"), StringComparison.Ordinal);
        File.Delete(proxy.Folder.File("history"));
        await MailSender.SendAsync(proxy.Node.Port("mx"), "me@example.net", ["carol@example.org"], Message);
        await Eventually.TrueAsync(async () => (await FindAsync(proxy, "")).Count == 2);
        await proxy.RunAsync(0, "mail");
    }

    // Dovecot gives this answer for a full disk, and for one broken mailbox.
    [Fact]
    public async Task A_store_that_fails_inside_is_a_problem_once_two_users_have_met_it()
    {
        ForeignProgram.Require("smtp-sink");
        await using var store = await Relaying.SmtpSink.StartAsync(HeldPort.Take(), "-L", "-r", "rcpt", "-b", "451 4.2.0 Internal error occurred");
        await using var proxy = await WatchedProxy.StartAsync(
            new { Routing = new { Mode = "static", Stores = new[] { new { Id = "store-1", Address = "127.0.0.1", Ports = new { lmtp = store.Port }, Tls = "none" } } } });
        foreach (var user in new[] { "alice", "alice", "alice", "carol" })
        {
            Assert.Empty((await proxy.AskAsync(HttpMethod.Get, "/api/v1/status")).Body["problems"]!.AsArray());
            await using var sender = await MailSender.ConnectAsync(proxy.Node.Port("mx"));
            Assert.StartsWith("451", await sender.DeliverAsync("me@example.net", [$"{user}@example.org"], Message), StringComparison.Ordinal);
        }

        Assert.Contains("store-1 takes no mail", await proxy.RunAsync(2, "status"), StringComparison.Ordinal);
    }

    private static async Task<List<string>> FindAsync(WatchedProxy proxy, string query) =>
    [
        .. (await proxy.AskAsync(HttpMethod.Get, $"/api/v1/mail?{query}")).Body["mail"]!.AsArray().Select(line => line!["record"]!)
            .Select(record => $"{record["fate"]} {record["mailbox"]} {record["store"]}").Order(StringComparer.Ordinal),
    ];
}
