using MailProxy.Testing;
using Xunit;

namespace MailProxy.Directory.Tests.Redis;

/// <summary>Two nodes that share a real Redis server.</summary>
[Trait(Tier.Name, Tier.Servers)]
public sealed class RedisRatesTests
{
    [Fact]
    public async Task The_rate_limit_holds_for_simultaneous_messages_on_all_nodes()
    {
        await using var server = await RedisServer.StartNewAsync();
        await using var one = await SharedNode.StartAsync(server);
        await using var two = await SharedNode.StartAsync(server);
        var taken = await Task.WhenAll(
            Enumerable.Range(0, 100).Select(number => (number % 2 == 0 ? one : two).Counts.Rates.TakeAsync("messages", "alice@example.org", 10).AsTask()));
        Assert.Equal((10, 90), (taken.Count(answer => answer > 0), taken.Count(answer => answer == 0)));
        Assert.True(await two.Counts.Rates.TakeAsync("recipients", "alice@example.org", 10) > 0);
        Assert.True(await two.Counts.Rates.TakeAsync("messages", "bob@example.org", 10) > 0);
    }

    [Fact]
    public async Task Only_what_was_counted_can_be_given_back()
    {
        await using var server = await RedisServer.StartNewAsync();
        await using var one = await SharedNode.StartAsync(server);
        var rates = one.Counts.Rates;
        var hour = (await rates.TakeAsync("logins", "alice@example.org", 1))!.Value;

        rates.GiveBack("logins", "alice@example.org", hour - 2);
        rates.GiveBack("logins", "bob@example.org", hour);
        Assert.Equal(0, await rates.TakeAsync("logins", "alice@example.org", 1));

        rates.GiveBack("logins", "alice@example.org", hour);
        rates.GiveBack("logins", "alice@example.org", hour);
        Assert.True(await rates.TakeAsync("logins", "alice@example.org", 1) > 0);
        Assert.Equal(0, await rates.TakeAsync("logins", "alice@example.org", 1));
    }

    [Fact]
    public async Task A_server_that_is_down_is_a_temporary_fault()
    {
        await using var server = await RedisServer.StartNewAsync();
        await using var one = await SharedNode.StartAsync(server);
        await server.KillAsync();
        Assert.Null(await one.Counts.Rates.TakeAsync("messages", "alice@example.org", 1));
    }
}
