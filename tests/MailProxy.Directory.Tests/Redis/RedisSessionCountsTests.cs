using MailProxy.Directory.Redis;
using MailProxy.Testing;
using StackExchange.Redis;
using Xunit;

namespace MailProxy.Directory.Tests.Redis;

/// <summary>Two nodes that share a real Redis server.</summary>
[Trait(Tier.Name, Tier.Servers)]
public sealed class RedisSessionCountsTests
{
    private const string Alice = "alice@example.org";

    [Fact]
    public async Task The_session_limit_holds_for_simultaneous_logins_on_all_nodes()
    {
        await using var server = await RedisServer.StartNewAsync();
        await using var one = await SharedNode.StartAsync(server);
        await using var two = await SharedNode.StartAsync(server);
        var entering = Enumerable.Range(1, 100).Select(id => Enter(id % 2 == 0 ? one : two, (ulong)id, perUser: 7)).ToArray();
        var verdicts = await Task.WhenAll(entering);
        Assert.Equal((7, 93), (verdicts.Count(cap => cap == RedisCap.None), verdicts.Count(cap => cap == RedisCap.User)));

        // After all sessions have ended, the same number of sessions can begin again.
        for (ulong id = 1; id <= 100; id++)
        {
            (id % 2 == 0 ? one : two).Counts.Sessions.Leave(id);
        }

        await CountUntilAsync(server, 0);
        verdicts = await Task.WhenAll(Enumerable.Range(101, 7).Select(id => Enter(one, (ulong)id, perUser: 7)));
        Assert.All(verdicts, cap => Assert.Equal(RedisCap.None, cap));
        Assert.Equal(RedisCap.User, await Enter(two, 999, perUser: 7));
    }

    [Fact]
    public async Task There_is_a_separate_limit_per_address_and_a_session_counts_once()
    {
        await using var server = await RedisServer.StartNewAsync();
        await using var one = await SharedNode.StartAsync(server);
        await using var two = await SharedNode.StartAsync(server);
        Assert.Equal(RedisCap.None, await Enter(one, 1, "4:1", 3, 1));
        Assert.Equal(RedisCap.None, await Enter(one, 1, "4:1", 3, 1));
        Assert.Equal(RedisCap.UserAndAddress, await Enter(two, 2, "4:1", 3, 1));
        Assert.Equal(RedisCap.None, await Enter(two, 3, "4:2", 3, 1));
        Assert.Equal(RedisCap.None, await two.Counts.Sessions.EnterAsync(4, "bob@example.org", "4:1", 3, 1));
        Assert.Equal(RedisCap.None, await Enter(two, 5, null, 3, 1));
        Assert.Equal(RedisCap.User, await Enter(one, 6, "4:3", 3, 1));
    }

    [Fact]
    public async Task A_server_without_its_data_gets_the_sessions_again()
    {
        await using var server = await RedisServer.StartNewAsync();
        await using var one = await SharedNode.StartAsync(server);
        await using var two = await SharedNode.StartAsync(server);
        Assert.Equal(RedisCap.None, await Enter(one, 1, perUser: 3));
        await server.KillAsync();
        await one.UntilEnteringFailsAsync(2);

        // A node notices an outage only by a request that fails.
        Assert.Null(await two.Counts.Rates.TakeAsync("messages", Alice, 1));
        await server.StartAsync();
        await one.UntilAsync(together: true);
        await two.UntilAsync(together: true);
        await CountUntilAsync(server, 2);
        Assert.Equal(RedisCap.None, await Enter(two, 3, perUser: 3));
        Assert.Equal(RedisCap.User, await Enter(two, 4, perUser: 3));
    }

    [Fact]
    public async Task A_session_is_a_lease()
    {
        await using var server = await RedisServer.StartNewAsync();
        await using var node = await SharedNode.StartAsync(server);
        await Enter(node, 1, "4:1", 3, 3);
        await using var client = await ConnectionMultiplexer.ConnectAsync($"127.0.0.1:{server.Port}");
        var database = client.GetDatabase();
        RedisKey[] keys = [.. client.GetServers()[0].Keys(pattern: "mailproxy:sessions*")];
        Assert.Equal(2, keys.Length);
        foreach (var key in keys)
        {
            Assert.InRange((await database.KeyTimeToLiveAsync(key))!.Value, RedisSessionCounts.Lease / 2, RedisSessionCounts.Lease);

            // Add expired sessions, as a crashed node would leave them. They must not count towards the limit.
            await database.SortedSetAddAsync(key, [new SortedSetEntry("dead1", 1), new SortedSetEntry("dead2", 2), new SortedSetEntry("dead3", 3)]);
        }

        Assert.Equal(RedisCap.None, await Enter(node, 2, "4:1", 3, 3));
        Assert.All(keys, key => Assert.Equal(2, database.SortedSetLength(key)));
    }

    private static async Task<RedisCap?> Enter(SharedNode node, ulong session, string? address = "4:1", int perUser = 0, int perUserAndAddress = 0) =>
        await node.Counts.Sessions.EnterAsync(session, Alice, address, perUser, perUserAndAddress);

    private static async Task CountUntilAsync(RedisServer server, long count)
    {
        await using var client = await ConnectionMultiplexer.ConnectAsync($"127.0.0.1:{server.Port}");
        long found = 0;
        await Eventually.TrueAsync(
            async () =>
            {
                RedisKey[] keys = [.. client.GetServers()[0].Keys(pattern: "mailproxy:sessions:*")];
                found = keys.Length == 0 ? 0 : await client.GetDatabase().SortedSetLengthAsync(Assert.Single(keys));
                return found == count;
            },
            () => $"{found} sessions",
            within: TimeSpan.FromSeconds(20));
    }
}
