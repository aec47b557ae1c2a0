using MailProxy.EndToEnd.Tests.Rig;
using MailProxy.Testing;
using Xunit;

namespace MailProxy.EndToEnd.Tests.Many;

/// <summary><c>mailproxy slots rebalance</c> against a cluster that gets a third store.</summary>
[Trait(Tier.Name, Tier.Slow)]
public sealed class SlotsRebalanceTests
{
    [Fact]
    public async Task A_third_store_gets_its_share_of_slots_while_mail_arrives()
    {
        const int Users = 40;
        await using var cluster = await ManyCluster.StartAsync(Users);
        await cluster.RunAsync(0, "slots", "rebalance", "--add", "store-1,store-2");
        Assert.Equal([2048, 2048], await CountsAsync(cluster));
        var mail = await LiveMail.StartWithOneEachAsync(cluster, [.. Enumerable.Range(1, Users).Select(ManyCluster.NameOf)]);
        var plan = await cluster.AskAsync(0, "slots", "rebalance", "--add", "store-3", "--dry-run");
        Assert.Equal(1365, (int)plan["slots"]!);

        var end = await cluster.AskAsync(0, "slots", "rebalance", "--add", "store-3");

        Assert.True((bool)end["done"]!);
        Assert.Equal((int)plan["users"]!, (int)end["moved"]!);
        Assert.InRange((int)end["moved"]!, 1, Users - 1);
        Assert.Equal([1365, 1365, 1366], (await CountsAsync(cluster)).Order());

        // No per-user routes (pins) are left, so each user is routed by the slot table. All mail must be there.
        Assert.Empty(await cluster.KeysAsync("users"));
        Assert.InRange(await mail.EndAsync(), Users, int.MaxValue);
        Assert.Empty(await cluster.KeysAsync("plans"));

        // Move the users back by changing a weight. A store with weight 0 gets no slots.
        var back = await cluster.AskAsync(0, "slots", "rebalance", "--weights", "store-3=0");
        Assert.Equal((int)end["moved"]!, (int)back["moved"]!);
        Assert.Equal([2048, 2048], await CountsAsync(cluster));

        // New weights are saved even if no slot has to move.
        await cluster.RunAsync(0, "slots", "rebalance", "--weights", "store-1=5,store-2=5");
        Assert.Equal([5, 5], (await cluster.AskAsync(0, "slots"))["stores"]!.AsArray().Select(store => (int)store!["weight"]!));
        Assert.Equal([2048, 2048], await CountsAsync(cluster));
    }

    [Fact]
    [Trait(Tier.Name, Tier.Long)]
    public async Task A_killed_rebalance_can_be_resumed_and_users_are_served_meanwhile()
    {
        const int Users = 30;
        await using var cluster = await ManyCluster.StartAsync(Users);
        await cluster.RunAsync(0, "slots", "assign", "0-4095", "store-1");
        var users = Enumerable.Range(1, Users).Select(ManyCluster.NameOf).ToList();
        await Parallel.ForEachAsync(users, async (user, _) => await cluster.DeliverAsync(user, "first"));
        await using (var rebalance = cluster.Start("slots", "rebalance", "--add", "store-2,store-3", "--rate", "60"))
        {
            await rebalance.SeeAsync("slots have moved");
            await rebalance.KillAsync();
        }

        Assert.Single(await cluster.KeysAsync("plans"));
        Assert.NotEmpty(await cluster.KeysAsync("users"));
        foreach (var user in users)
        {
            // Skip users whose move was interrupted. Their logins wait until the command is resumed.
            if (await cluster.ValueAsync($"users/{user}") is not { } pin || !pin.Contains("held", StringComparison.Ordinal))
            {
                Assert.Equal(["first"], await cluster.IdsAsync(user));
            }
        }

        await using var resumed = cluster.Start("slots", "rebalance", "--resume");
        await resumed.SeeAsync("Every slot and its users are");
        Assert.Equal(0, await resumed.ExitAsync());
        Assert.Empty(await cluster.KeysAsync("users"));
        Assert.Empty(await cluster.KeysAsync("moves"));
        Assert.Equal([1365, 1365, 1366], (await CountsAsync(cluster)).Order());
        Assert.All(await Task.WhenAll(users.Select(cluster.IdsAsync)), ids => Assert.Equal(["first"], ids));
    }

    private static async Task<List<int>> CountsAsync(ManyCluster cluster) =>
        [.. (await cluster.AskAsync(0, "slots"))["stores"]!.AsArray().Select(store => (int)store!["slots"]!)];
}
