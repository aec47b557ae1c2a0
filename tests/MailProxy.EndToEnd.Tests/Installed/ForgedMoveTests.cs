using MailProxy.EndToEnd.Tests.Rig;
using MailProxy.Testing;
using Xunit;
using static MailProxy.EndToEnd.Tests.Installed.InstalledCluster;

namespace MailProxy.EndToEnd.Tests.Installed;

/// <summary>A proxy's token may write the records of moves.</summary>
[Trait(Tier.Name, Tier.Long)]
public sealed class ForgedMoveTests
{
    [Fact]
    public async Task A_node_that_takes_a_drain_up_resumes_no_move_that_the_pin_does_not_name()
    {
        await using var cluster = await StartAsync(users: 3);
        var (held, victim) = (cluster.Users[0], cluster.Users[2]);
        await cluster.DeliverAsync(held, "before");
        await using (var stuck = await StuckDelivery.BeginAsync(cluster, held))
        {
            await using var terminal = cluster.StartAt(First, "stores", "drain", "store-1");
            await stuck.HeldAsync();
            await cluster.Consul.WriteAsync(
                "moves/0123456789abcdef0123456789abcdef", $$"""{"user":"{{victim}}","from":"store-1","to":"store-2","step":"fencing","operator":"other"}""");
            await cluster.Nodes[First].KillAsync();
        }

        var job = await cluster.JobAsync("needs-operator");
        Assert.Contains($"The record of the move of {victim} does not fit", (string?)job["last"], StringComparison.Ordinal);
        Assert.Empty(await cluster.Consul.ReadAsync($"users/{victim}"));
        Assert.DoesNotContain(victim, cluster.Nodes["store-1"].Output, StringComparison.Ordinal);
        Assert.Equal(["before"], await cluster.IdsAsync(held));
    }
}
