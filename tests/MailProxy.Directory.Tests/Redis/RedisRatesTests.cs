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
        Assert.Equal((10, 90), (taken.Count(answer => answer == true), taken.Count(answer => answer == false)));
        Assert.True(await two.Counts.Rates.TakeAsync("recipients", "alice@example.org", 10));
        Assert.True(await two.Counts.Rates.TakeAsync("messages", "bob@example.org", 10));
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
