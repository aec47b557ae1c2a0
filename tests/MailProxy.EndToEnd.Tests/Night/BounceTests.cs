using System.Text.Json;
using MailProxy.EndToEnd.Tests.Relaying;
using MailProxy.EndToEnd.Tests.Rig;
using MailProxy.Testing;
using Xunit;

namespace MailProxy.EndToEnd.Tests.Night;

[Trait(Tier.Name, Tier.Servers)]
public sealed class BounceTests
{
    [Theory]
    [InlineData("rcpt", "550 5.1.1 No such user", "451 4.3.5", "store_lacks_users")]
    [InlineData("rcpt", "550 No such user", "451 4.3.5", "store_lacks_users")]
    [InlineData(".", "550 5.1.1 No such user", "451 4.3.5", "store_lacks_users")]
    [InlineData("rcpt", "554 5.7.1 Access denied", "5", "store_bounces")]
    [InlineData("rcpt", "552 5.2.2 Full", "552 5.2.2", null)]
    public async Task A_store_that_refuses_the_directorys_users_is_a_problem_unless_they_are_full(string step, string said, string heard, string? kind)
    {
        ForeignProgram.Require("smtp-sink");
        await using var store = await SmtpSink.StartAsync(HeldPort.Take(), "-L", "-f", step, "-B", said);
        await using var proxy = await WatchedProxy.StartAsync(new { Routing = RoutingTo(store) });
        foreach (var user in new[] { "alice", "carol", "alice" })
        {
            Assert.StartsWith(heard, await SendAsync(proxy, user), StringComparison.Ordinal);
        }

        Assert.Equal(kind, await ProblemAsync(proxy));
    }

    [Fact]
    public async Task With_a_directory_that_takes_every_name_the_store_decides_and_guesses_raise_nothing()
    {
        ForeignProgram.Require("smtp-sink");
        await using var store = await SmtpSink.StartAsync(HeldPort.Take(), "-L", "-f", "rcpt", "-B", "550 5.1.1 No such user");
        string[] domains = ["example.org"];
        await using var proxy = await WatchedProxy.StartAsync(
            new { Routing = RoutingTo(store), Directory = new { Provider = "static", Static = new { Password = "{PLAIN}secret", Domains = domains } } });
        for (var guess = 0; guess < 12; guess++)
        {
            Assert.StartsWith("5", await SendAsync(proxy, $"guess{guess}"), StringComparison.Ordinal);
        }

        // This directory always warns that it is not for real users.
        Assert.Equal("directory_warns", await ProblemAsync(proxy));
    }

    [Fact]
    public async Task Mail_for_lost_users_waits_also_after_a_restart_until_an_operator_accepts_and_then_each_bounce_is_found()
    {
        await using var proxy = await WatchedProxy.StartAsync();
        string[] users = [.. Enumerable.Range(1, 40).Select(number => $"user{number}")];
        await WriteUsersAsync(proxy, users);
        await proxy.Node.RestartProxyAsync();
        await MailSender.SendAsync(proxy.Node.Port("mx"), "me@example.net", [.. users.Select(user => $"{user}@example.org")], Messages.Make("before"));
        await Eventually.TrueAsync(async () => await CountAsync(proxy, "fate=delivered&store=store-1&client=127.0.0.0/8") == 40);
        Assert.Equal(0, await CountAsync(proxy, "store=store-2") + await CountAsync(proxy, "client=192.0.2.1"));

        await WriteUsersAsync(proxy, ["postmaster"]);
        await proxy.Node.RestartProxyAsync();
        await Eventually.TrueAsync(async () => await ProblemAsync(proxy) == "directory_lost_users", everyMilliseconds: 500);
        Assert.StartsWith("451", await SendAsync(proxy, users[0]), StringComparison.Ordinal);
        Assert.StartsWith("250", await SendAsync(proxy, "postmaster"), StringComparison.Ordinal);

        Assert.Contains("bounces again", await proxy.RunAsync(0, "directory", "accept-loss"), StringComparison.Ordinal);
        foreach (var user in users.Concat(users.Select(user => $"guessed-{user}")))
        {
            Assert.StartsWith("550 5.1.1", await SendAsync(proxy, user), StringComparison.Ordinal);
        }

        Assert.Null(await ProblemAsync(proxy));
        await Eventually.TrueAsync(async () =>
        {
            var found = (await proxy.AskAsync(HttpMethod.Get, "/api/v1/mail?fate=refused")).Body;
            var recipients = found["mail"]!.AsArray().Select(line => (string)line!["record"]!["recipient"]!).ToList();
            return users.All(user => recipients.Contains($"{user}@example.org")) && recipients.Count + (int)found["leftOut"]! == 80;
        });
    }

    [Fact]
    public async Task Mail_for_a_group_waits_while_its_members_are_lost_and_then_reaches_all()
    {
        Assert.SkipUnless(PostgresServer.IsInstalled, "needs PostgreSQL");
        await using var database = await PostgresServer.StartAsync();
        const string Members = "INSERT INTO mailproxy.users SELECT 'u' || n || '@example.org', '{PLAIN}secret', 'store-1' FROM generate_series(1, 20) n ON CONFLICT DO NOTHING;";
        await database.ExecuteAsync(ShippedFile.Read("config", "sql", "postgresql.sql"));
        await database.ExecuteAsync(
            $"INSERT INTO mailproxy.domains VALUES ('example.org'); {Members} INSERT INTO mailproxy.aliases SELECT 'all@example.org', name FROM mailproxy.users");
        await using var proxy = await WatchedProxy.StartAsync(new { Directory = new { Provider = "postgresql", Sql = new { ConnectionString = database.Owner } } });
        Assert.StartsWith("250", await SendAsync(proxy, "all"), StringComparison.Ordinal);

        await database.ExecuteAsync("DELETE FROM mailproxy.users WHERE name <> 'u1@example.org'");
        await proxy.RunAsync(0, "user", "flush", "all@example.org");
        Assert.True(await SendAsync(proxy, "all") is ['4', ..], proxy.Node.Proxy.Output);

        await database.ExecuteAsync(Members);
        await Eventually.TrueAsync(async () => (await SendAsync(proxy, "all")).StartsWith("250", StringComparison.Ordinal), everyMilliseconds: 500);
        Assert.Equal(2, (await proxy.Node.InboxAsync("u20@example.org")).Count);
    }

    [Fact]
    public async Task One_address_that_the_relay_refuses_is_no_problem_of_the_relay()
    {
        ForeignProgram.Require("smtp-sink");
        await using var relay = await SmtpSink.StartAsync(HeldPort.Take(), "-f", "rcpt", "-B", "554 5.7.1 Access denied");
        await using var proxy = await WatchedProxy.StartAsync(
            new { Submission = new { Mode = "relay" }, Relay = new { Smarthost = $"127.0.0.1:{relay.Port}", SmarthostTls = "none" } });
        foreach (var name in "aaaab")
        {
            Assert.Null(await ProblemAsync(proxy));
            await proxy.Node.SubmitAsync("Subject: hello\r\n\r\nhello\r\n", "alice@example.org", $"{name}@far.example");
        }

        Assert.Equal("relay_fails", await ProblemAsync(proxy));
    }

    private static object RoutingTo(SmtpSink store) =>
        new { Mode = "static", Stores = new[] { new { Id = "store-1", Address = "127.0.0.1", Ports = new { lmtp = store.Port }, Tls = "none" } } };

    private static Task WriteUsersAsync(WatchedProxy proxy, string[] names) => File.WriteAllTextAsync(proxy.Folder.File("users.json"), $$"""
        { "domains": ["example.org"],
          "users": {{JsonSerializer.Serialize(names.Select(name => new { name = $"{name}@example.org", password = "{PLAIN}secret", home = "store-1" }))}} }
        """);

    private static async Task<string> SendAsync(WatchedProxy proxy, string user)
    {
        await using var sender = await MailSender.ConnectAsync(proxy.Node.Port("mx"));
        return await sender.DeliverAsync("me@example.net", [$"{user}@example.org"], Messages.Make($"{Guid.NewGuid():N}"));
    }

    private static async Task<int> CountAsync(WatchedProxy proxy, string query) =>
        (await proxy.AskAsync(HttpMethod.Get, $"/api/v1/mail?{query}")).Body["mail"]!.AsArray().Count;

    private static async Task<string?> ProblemAsync(WatchedProxy proxy) =>
        (string?)(await proxy.AskAsync(HttpMethod.Get, "/api/v1/status")).Body["problems"]!.AsArray().SingleOrDefault()?["kind"];
}
