using System.Globalization;
using System.Net;
using System.Text;
using MailProxy.Directory.Pipeline.Throttle;
using MailProxy.Directory.Redis;
using MailProxy.Directory.Tests.Pipeline.Cache;
using MailProxy.Testing;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Time.Testing;
using StackExchange.Redis;
using Xunit;

namespace MailProxy.Directory.Tests.Redis;

/// <summary>Two nodes that share a real Redis server.</summary>
public sealed class RedisThrottleTests
{
    private const AuthenticationOutcome Wrong = AuthenticationOutcome.WrongPassword;
    private const AuthenticationOutcome Throttled = AuthenticationOutcome.Throttled;
    private const AuthenticationOutcome In = AuthenticationOutcome.Authenticated;

    [Fact]
    [Trait(Tier.Name, Tier.Servers)]
    public async Task Failures_on_one_node_delay_on_the_other()
    {
        await using var server = await RedisServer.StartNewAsync();
        await using var one = await SharedNode.StartAsync(server);
        await using var two = await SharedNode.StartAsync(server);
        var linesAtStart = one.Log.Entries.Count;
        await FailAsync(one, "a", "b", "c", "c");

        // The first attempt above the limit is still checked. Further attempts would have to wait longer than allowed, so they are throttled.
        Assert.Equal(Wrong, await two.AskAsync("d"));
        Assert.Equal(Throttled, await one.AskAsync("e"));
        Assert.Equal(Throttled, await two.AskAsync("f", "ALICE"));

        await one.Directory.UnblockAsync("alice@example.org", null);
        Assert.Equal(Wrong, await two.AskAsync("g"));

        // A repeated wrong password does not count again. Other users are not affected, and neither is this user at another address.
        Assert.Equal(Wrong, await two.AskAsync("a"));
        Assert.Equal(Wrong, await two.AskAsync("e", "bob"));
        Assert.Equal(Wrong, await two.AskAsync("e", from: "198.51.100.5"));
        Assert.DoesNotContain(one.Log.Entries.Skip(linesAtStart), entry => entry.Level >= LogLevel.Warning);
    }

    [Fact]
    [Trait(Tier.Name, Tier.Servers)]
    public async Task Wrong_passwords_from_an_address_count_on_all_nodes_and_each_logs_it_once()
    {
        await using var server = await RedisServer.StartNewAsync();
        var options = SharedNode.Impatient;
        options.FirstDelay = TimeSpan.FromMilliseconds(1);
        await using var one = await SharedNode.StartAsync(server, options);
        await using var two = await SharedNode.StartAsync(server, options);
        for (var number = 0; number < 25 * options.Free; number++)
        {
            Assert.Equal(Wrong, await (number % 2 == 0 ? one : two).AskAsync("123456", $"user{number}", "2001:db8:1:2::1"));
        }

        // A node reports failed logins to Redis without waiting for the answer. Redis handles a node's requests in order. So once these two logins are
        // answered, Redis has all earlier reports.
        await one.AskAsync("anything", from: "192.0.2.1");
        await two.AskAsync("anything", from: "192.0.2.2");
        Assert.Equal(Wrong, await two.AskAsync("123456", "the last one", "2001:db8:1:2::1"));
        await two.AskAsync("anything", from: "192.0.2.2");
        foreach (var node in new[] { one, two, one, two })
        {
            Assert.Equal(Throttled, await node.AskAsync("123456", "somebody", "2001:db8:1:2:ffff::9"));
            Assert.Single(node.Log.Entries, entry => entry.Text.StartsWith("Passwords are guessed from 2001:db8:1:2::/64: ", StringComparison.Ordinal));
        }

        Assert.Equal(Wrong, await two.AskAsync("123456", "somebody", "2001:db8:1:3::9"));
    }

    [Fact]
    [Trait(Tier.Name, Tier.Servers)]
    public async Task Known_users_and_addresses_have_higher_limits_on_every_node()
    {
        await using var server = await RedisServer.StartNewAsync();
        await using var one = await SharedNode.StartAsync(server);
        await using var two = await SharedNode.StartAsync(server);
        one.Provider.Answer = In;
        Assert.Equal(In, await one.AskAsync("right", from: "192.0.2.1"));
        Assert.Equal(In, await one.AskAsync("right", from: "192.0.2.1"));
        await FailAsync(two, "a", "b", "c", "d");
        Assert.Equal(Throttled, await two.AskAsync("e"));
        two.Provider.Answer = In;
        Assert.Equal(In, await two.AskAsync("right", from: "192.0.2.1"));
        two.Provider.Answer = Wrong;
        foreach (var number in Enumerable.Range(0, 6))
        {
            Assert.Equal(Wrong, await two.AskAsync($"typo {number}", $"colleague{number}", "192.0.2.1"));
        }
    }

    [Fact]
    [Trait(Tier.Name, Tier.Servers)]
    public async Task Many_nodes_together_allow_no_more_attempts_than_one()
    {
        await using var server = await RedisServer.StartNewAsync();
        await using var one = await SharedNode.StartAsync(server);
        await using var two = await SharedNode.StartAsync(server);
        one.Provider.Hold();
        two.Provider.Hold();
        var asking = Enumerable.Range(0, 40).Select(number => (number % 2 == 0 ? one : two).AskAsync($"guess {number}", from: $"192.0.2.{number}")).ToList();
        await Eventually.TrueAsync(() => asking.Count(task => task.IsCompleted) >= 27);

        // A user has 3 attempts without delay from one IP address, and 12 (4 times as many) from all addresses together. The first attempt above that limit is
        // checked too, which makes 13. It does not matter which node gets which attempt.
        Assert.Equal(13, one.Provider.Asked + two.Provider.Asked);
        one.Provider.LetGo();
        two.Provider.LetGo();
        var results = await Task.WhenAll(asking);
        Assert.Equal((13, 27), (results.Count(result => result == Wrong), results.Count(result => result == Throttled)));
    }

    [Fact]
    [Trait(Tier.Name, Tier.Servers)]
    public async Task The_scripts_decide_like_a_single_node()
    {
        await using var server = await RedisServer.StartNewAsync();
        await using var node = await SharedNode.StartAsync(server);
        var time = new FakeTimeProvider();
        var options = new ThrottleOptions { Free = 2, FreeWhereKnown = 4, FirstDelay = new TimeSpan(1), LongestWait = new TimeSpan(1) };
        var (byItself, together) = (new ScriptedProvider(), new ScriptedProvider());
        await using var one = new ThrottledDirectory(byItself, options, node.Log, time, new Steady());
        await using var other = new ThrottledDirectory(together, options, node.Log, time, new Steady(), node.Counts.GuardFor(options, time));
        var random = new Random(3);
        var seen = new Dictionary<string, int>();
        for (var number = 0; number < 3_000; number++)
        {
            // One address is an office and one is an attacker. The other addresses take turns at guessing the password of one user.
            var (user, from, isRight) = random.Next(4) switch
            {
                0 => ($"colleague{random.Next(20)}", "192.0.2.1", random.Next(3) > 0),
                1 => ($"user{random.Next(200)}", "198.51.100.7", false),
                2 => ("alice", $"203.0.113.{random.Next(60)}", random.Next(50) == 0),
                _ => ("bob", "203.0.113.200", random.Next(10) == 0),
            };
            byItself.Answer = together.Answer = isRight ? In : Wrong;
            using var secret = new Secret(Encoding.UTF8.GetBytes(isRight ? "right" : $"guess {random.Next(30)}"));
            var request = new AuthenticationRequest(user, "", secret, "PLAIN", "imap", new IPEndPoint(IPAddress.Parse(from), 1), true);
            var expected = await one.AuthenticateAsync(request, CancellationToken.None);
            var result = await other.AuthenticateAsync(request, CancellationToken.None);
            Assert.Equal((number, expected.Outcome, expected.Detail), (number, result.Outcome, result.Detail));
            seen[expected.Detail] = seen.GetValueOrDefault(expected.Detail) + 1;
            time.Advance(TimeSpan.FromSeconds(random.Next(3) == 0 ? random.Next(20) : 0));
        }

        // Each of the three limits was reached.
        Assert.Equal(4, seen.Count);
        Assert.Null(node.Counts.Notice);
    }

    [Fact]
    [Trait(Tier.Name, Tier.Servers)]
    public async Task Attempts_without_a_result_are_not_counted()
    {
        await using var server = await RedisServer.StartNewAsync();
        await using var node = await SharedNode.StartAsync(server);
        node.Provider.Answer = AuthenticationOutcome.TemporarilyUnavailable;
        foreach (var number in Enumerable.Range(0, 20))
        {
            Assert.Equal(AuthenticationOutcome.TemporarilyUnavailable, await node.AskAsync($"right {number}"));
        }
    }

    [Fact]
    [Trait(Tier.Name, Tier.Servers)]
    public async Task The_server_has_no_names_addresses_or_passwords_and_all_keys_expire()
    {
        await using var server = await RedisServer.StartNewAsync();
        await using var node = await SharedNode.StartAsync(server);
        await FailAsync(node, "hunter2", "Tr0ub4dor", "correct horse");
        node.Provider.Answer = In;
        await node.AskAsync("the right one", from: "192.0.2.1");
        Assert.Equal(RedisCap.None, await node.Counts.Sessions.EnterAsync(7, "alice@example.org", "4:c0000201", 5, 5));
        await using var client = await ConnectionMultiplexer.ConnectAsync($"127.0.0.1:{server.Port}");
        var database = client.GetDatabase();
        var told = new List<string>();
        RedisKey[] keys = [.. client.GetServers()[0].Keys()];
        Assert.True(keys.Length >= 6, string.Join(' ', keys));
        foreach (var key in keys)
        {
            Assert.NotNull(await database.KeyTimeToLiveAsync(key));
            told.Add(key.ToString());
            var type = await database.KeyTypeAsync(key);
            told.AddRange(type switch
            {
                RedisType.Hash => (await database.HashGetAllAsync(key)).Select(entry => $"{entry.Name}={entry.Value}"),
                RedisType.SortedSet => (await database.SortedSetRangeByRankAsync(key)).Select(value => value.ToString()),
                _ => [(await database.StringGetAsync(key)).ToString()],
            });
        }

        var all = string.Join('\n', told);
        Assert.All(["alice", "example", "192.0.2", "c0000201", "hunter2", "Tr0ub4dor", "horse", "right", Convert.ToHexStringLower("alice"u8)],
            word => Assert.DoesNotContain(word, all, StringComparison.OrdinalIgnoreCase));
        Assert.All(told.Where(one => one.StartsWith('p')), one => Assert.InRange(int.Parse(one[3..], CultureInfo.InvariantCulture), 0, (1 << 24) - 1));
    }

    [Fact]
    [Trait(Tier.Name, Tier.Servers)]
    public async Task Logins_work_without_the_server_and_use_it_again_later()
    {
        await using var server = await RedisServer.StartNewAsync();
        await using var one = await SharedNode.StartAsync(server);
        await using var two = await SharedNode.StartAsync(server);
        var linesAtStart = one.Log.Entries.Count;
        Assert.Equal(Wrong, await one.AskAsync("a", "carol", "203.0.113.1"));
        await server.KillAsync();

        // Both nodes continue with their own counts.
        foreach (var node in new[] { one, two })
        {
            node.Provider.Answer = In;
            Assert.Equal(In, await node.AskAsync("right", "bob", "192.0.2.7"));
            await node.UntilAsync(together: false);
            node.Provider.Answer = Wrong;
            await FailAsync(node, "x", "y", "z");
            await node.AskAsync("w");
            Assert.Equal(Throttled, await node.AskAsync("v"));
        }

        await server.StartAsync();
        await one.UntilAsync(together: true);
        await two.UntilAsync(together: true);
        await FailAsync(one, "k", "l", "m", "m");
        await two.AskAsync("n");
        Assert.Equal(Throttled, await two.AskAsync("o"));

        // The log has one line for each change between shared and local counting.
        Assert.Single(
            one.Log.Entries.Skip(linesAtStart),
            entry => entry.Level == LogLevel.Warning && entry.Text.Contains("counts wrong passwords and sessions by itself", StringComparison.Ordinal));
        Assert.Equal(2, one.Log.Entries.Count(entry => entry.Text.Contains("of all nodes are counted together", StringComparison.Ordinal)));
    }

    [Fact]
    [Trait(Tier.Name, Tier.Servers)]
    public async Task A_frozen_server_delays_only_the_running_logins()
    {
        await using var server = await RedisServer.StartNewAsync();
        await using var node = await SharedNode.StartAsync(server, milliseconds: 100);
        node.Provider.Answer = In;
        server.Freeze();
        try
        {
            var together = await Task.WhenAll(Enumerable.Range(0, 50).Select(number => node.AskAsync("right", $"user{number}")));
            Assert.All(together, outcome => Assert.Equal(In, outcome));
            Assert.Contains(node.Log.Entries, entry => entry.Text.Contains("no answer within 100 ms", StringComparison.Ordinal));

            var later = node.Counts.Sessions.EnterAsync(1, "alice@example.org", null, 1, 0).AsTask();
            Assert.True(later.IsCompleted);
            Assert.Null(await later);
            Assert.Equal(In, await node.AskAsync("right", "later"));
        }
        finally
        {
            server.Thaw();
        }

        await node.UntilAsync(together: true);
    }

    [Fact]
    [Trait(Tier.Name, Tier.Servers)]
    public async Task Without_the_servers_password_nodes_count_by_themselves()
    {
        await using var server = await RedisServer.StartNewAsync("--requirepass", "of the server");
        await System.IO.File.WriteAllTextAsync(server.File("redis.password"), "of the server\n", TestContext.Current.CancellationToken);
        await using var right = await SharedNode.StartAsync(server, passwordFile: server.File("redis.password"));
        await right.UntilAsync(together: true);
        await using var none = await SharedNode.StartAsync(server);
        Assert.NotNull(none.Counts.Notice);
        none.Provider.Answer = In;
        Assert.Equal(In, await none.AskAsync("right"));
        Assert.DoesNotContain(right.Log.Entries.Concat(none.Log.Entries), entry => entry.Text.Contains("of the server", StringComparison.Ordinal));
    }

    [Fact]
    [Trait(Tier.Name, Tier.Servers)]
    public async Task A_replaced_password_file_is_used_without_a_restart()
    {
        await using var server = await RedisServer.StartNewAsync("--requirepass", "new");
        await System.IO.File.WriteAllTextAsync(server.File("redis.password"), "old", TestContext.Current.CancellationToken);
        await using var node = await SharedNode.StartAsync(server, passwordFile: server.File("redis.password"));
        Assert.NotNull(node.Counts.Notice);
        await System.IO.File.WriteAllTextAsync(server.File("redis.password"), "new", TestContext.Current.CancellationToken);
        await node.UntilAsync(together: true);
    }

    [Fact]
    [Trait(Tier.Name, Tier.Servers)]
    public async Task The_documented_permissions_are_sufficient()
    {
        await using var server = await RedisServer.StartNewAsync(
            ["--user", "mailproxy", "on", ">pw", "~mailproxy:*", .. "+@scripting +@read +@write +@connection +time +info".Split(' '), "--user", "default",
                "off"]);
        await System.IO.File.WriteAllTextAsync(server.File("redis.password"), "pw\n", TestContext.Current.CancellationToken);
        await using var node = await SharedNode.StartAsync(server, passwordFile: server.File("redis.password"), user: "mailproxy");
        await node.UntilAsync(together: true);
        await FailAsync(node, "a", "b", "c", "d", "d");
        Assert.Equal(Throttled, await node.AskAsync("e"));
        Assert.Equal(RedisCap.None, await node.Counts.Sessions.EnterAsync(1, "alice@example.org", null, 1, 0));
        Assert.Null(node.Counts.Notice);
    }

    [Fact]
    public void Invalid_options_are_errors()
    {
        var options = new RedisOptions();
        Assert.Empty(options.Validate("Shared"));
        options.Servers = ["redis1.example.org", "10.0.0.1:6380", "[::1]:6379", "no host:x", "x:0"];
        options.Timeout = TimeSpan.FromSeconds(5);
        options.PasswordFile = "/nonexistent";
        Assert.Equal(
            ["Shared:Servers", "Shared:Servers", "Shared:KeyFile", "Shared:PasswordFile", "Shared:Timeout"],
            options.Validate("Shared").Select(error => error[..error.IndexOf(": ", StringComparison.Ordinal)]));
        Assert.Contains("'no host:x'", options.Validate("Shared").First(), StringComparison.Ordinal);
    }

    private static async Task FailAsync(SharedNode node, params string[] passwords)
    {
        foreach (var password in passwords)
        {
            Assert.Equal(Wrong, await node.AskAsync(password));
        }
    }

    private sealed class Steady : Random
    {
        public override double NextDouble() => 0.5;
    }
}
