using MailProxy.Testing;
using Xunit;

namespace MailProxy.Directory.Tests.Redis;

/// <summary>Two nodes that share a real Redis server.</summary>
[Trait(Tier.Name, Tier.Servers)]
public sealed class RedisSignOutsTests
{
    [Fact]
    public async Task A_user_who_signs_out_is_signed_out_on_all_nodes_for_the_given_time()
    {
        await using var server = await RedisServer.StartNewAsync();
        await using var one = await SharedNode.StartAsync(server);
        await using var two = await SharedNode.StartAsync(server);
        Assert.True(await one.Counts.SignOuts.AddAsync("a", TimeSpan.FromHours(1)));
        Assert.True(await one.Counts.SignOuts.AddAsync("b", TimeSpan.FromMilliseconds(1)));
        Assert.True(await two.Counts.SignOuts.ContainsAsync("a"));
        Assert.False(await two.Counts.SignOuts.ContainsAsync("c"));
        await Eventually.TrueAsync(async () => !await two.Counts.SignOuts.ContainsAsync("b"));

        // Users can keep working while Redis is down.
        await server.KillAsync();
        Assert.False(await two.Counts.SignOuts.ContainsAsync("a"));
        Assert.False(await two.Counts.SignOuts.AddAsync("d", TimeSpan.FromHours(1)));
    }
}
