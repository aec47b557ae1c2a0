using MailProxy.EndToEnd.Tests.Moves;
using MailProxy.EndToEnd.Tests.Rig;
using MailProxy.Testing;
using Xunit;

namespace MailProxy.EndToEnd.Tests.Night;

[Trait(Tier.Name, Tier.Servers)]
public sealed class OperatorTests
{
    private const string Alice = "alice@example.org";

    [Fact]
    public async Task The_manuals_tokens_have_names_and_rights_and_the_audit_outlives_a_kill()
    {
        await using var proxy = await WatchedProxy.StartAsync();
        var recipe = PageBlock.Read("admin-api.md", "Operators and the audit").Single().Text;
        var listed = await ForeignProgram.RunAsync("bash", ["-euc", $$"""
            cd {{proxy.Folder.Path}}
            mailproxy() { {{string.Join(' ', MailProxyProcess.Command)}} "$@" --config proxy.json; }
            {{recipe}}
            mailproxy operators add carl --read-only > carl.token
            echo 'a line with a mistake' >> operators
            """]);
        Assert.Matches("(?s)ann +change.*eve +support", listed.Expect(0).Output);
        string TokenOf(string name) => File.ReadAllText(proxy.Folder.File($"{name}.token")).Trim();
        Assert.DoesNotContain(TokenOf("ann"), await File.ReadAllTextAsync(proxy.Folder.File("operators"), TestContext.Current.CancellationToken), StringComparison.Ordinal);
        Assert.Contains("line 4 of", await proxy.RunAsync(1, "proxies", "reload", "relaying"), StringComparison.Ordinal);

        foreach (var (name, status) in new[] { ("bob", 401), ("carl", 403), ("ann", 200) })
        {
            Assert.Equal(status, (await proxy.AskAsync(HttpMethod.Post, $"/api/v1/users/{Alice}/lock?reason=stolen", TokenOf(name))).Status);
            Assert.Equal(status, (await proxy.AskAsync(HttpMethod.Post, $"/v1/flush?user={Alice}", TokenOf(name))).Status);
        }

        Assert.Matches($"{Alice} +by ann \\(own token\\) at .*: stolen", await proxy.RunAsync(0, "locks"));
        await proxy.RunAsync(0, "user", "unlock", Alice);
        Assert.Equal(409, (await proxy.AskAsync(HttpMethod.Post, "/api/v1/users/alcie@example.org/lock")).Status);
        await proxy.RunAsync(0, "mail", "--to", Alice);
        await proxy.Node.RestartProxyAsync();

        var lines = (await proxy.AskAsync(HttpMethod.Get, "/api/v1/audit", TokenOf("carl"))).Body["lines"]!.AsArray()
            .Select(line => $"{(((string)line!["operator"]!).Contains('@', StringComparison.Ordinal) ? "terminal" : line["operator"])}: {line["command"]}: {line["result"]}");
        string[] expected =
        [
            "terminal: operators add ann: done", "terminal: operators remove bob: done", "terminal: proxies reload relaying: exit code 1",
            $"ann (own token): user lock {Alice} --reason=stolen: done", $"ann (own token): POST /v1/flush?user={Alice}: done",
            $"terminal: user unlock {Alice}: done", "an HTTP client: user lock alcie@example.org: done with a warning: The directory does not know",
        ];
        Assert.All(expected, start => Assert.Single(lines, line => line.StartsWith(start, StringComparison.Ordinal)));
        Assert.Contains(": mail: ", lines.Last(), StringComparison.Ordinal);
        Assert.Contains($"mail --to={Alice}", await proxy.RunAsync(0, "audit"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_lock_of_a_domain_stops_its_users_and_outlasts_the_unlock_of_one()
    {
        await using var proxy = await WatchedProxy.StartAsync();
        using var session = await PlainClient.SelectAsync(proxy.Node.Port("imap"), Alice);
        await proxy.RunAsync(0, "domain", "lock", "Example.org", "--reason", "@billing: unpaid");
        Assert.StartsWith("* BYE", await session.RestAsync(), StringComparison.Ordinal);
        Assert.Contains("domain unlock example.org", await proxy.RunAsync(1, "user", "unlock", Alice), StringComparison.Ordinal);
        Assert.Contains("unpaid", await proxy.RunAsync(1, "user", "why", Alice, "--no-locate"), StringComparison.Ordinal);
        Assert.Matches($"{Alice} +store-1 +locked", await proxy.RunAsync(0, "user", "find", "alice", "--details"));
        await proxy.Node.RestartProxyAsync();
        Assert.StartsWith("a NO", await proxy.LogInAsync("carol@example.org"), StringComparison.Ordinal);
        await MailSender.SendAsync(proxy.Node.Port("mx"), "me@example.net", [Alice], Messages.Make("meanwhile"));
        await proxy.RunAsync(0, "domain", "unlock", "example.org");
        Assert.Single(await proxy.Node.InboxAsync(Alice));
    }

    [Fact]
    public async Task A_lock_that_was_set_under_another_name_of_the_user_ends_by_that_name()
    {
        await using var proxy = await WatchedProxy.StartAsync();
        Assert.Equal(200, (await proxy.AskAsync(HttpMethod.Post, "/v1/lock?user=alice%2Bshop@example.org")).Status);
        Assert.Contains("alice+shop@example.org is no longer locked", await proxy.RunAsync(0, "user", "unlock", "alice+shop@example.org"), StringComparison.Ordinal);
        Assert.Empty((await proxy.AskAsync(HttpMethod.Get, "/api/v1/locks")).Body["locks"]!.AsArray());
    }

    [Fact]
    public async Task A_remote_search_reads_and_prints_times_in_the_operators_zone()
    {
        await using var proxy = await WatchedProxy.StartAsync();
        await using var search = MailProxyProcess.StartWithin(
            ["env", "TZ=Asia/Kolkata"], "mail", "--since", "2020-03-01T03:00", "--api", proxy.Url, "--api-token-file", proxy.Folder.File("full"));
        await search.ExitAsync();
        Assert.Contains("2020-03-01 03:00:00+05:30", search.Output, StringComparison.Ordinal);
    }
}
