using MailProxy.EndToEnd.Tests.Many;
using MailProxy.EndToEnd.Tests.Rig;
using MailProxy.Testing;
using Xunit;
using static MailProxy.EndToEnd.Tests.Installed.InstalledCluster;

namespace MailProxy.EndToEnd.Tests.Installed;

/// <summary>Jobs whose client or node goes away.</summary>
[Trait(Tier.Name, Tier.Servers)]
public sealed class JobTests
{
    [Fact]
    [Trait(Tier.Name, Tier.Long)]
    public async Task A_stopped_job_leaves_nobody_on_hold_and_a_move_is_taken_up_when_its_node_dies()
    {
        await using var cluster = await StartAsync(users: 4);
        var mail = await LiveMail.StartWithOneEachAsync(cluster, cluster.Users);
        var user = cluster.Users[0];
        await using (var stuck = await StuckDelivery.BeginAsync(cluster, user))
        {
            await using var terminal = cluster.StartAt(First, "user", "move", user, "store-2");
            await stuck.HeldAsync();
            await terminal.KillAsync();
            var id = (string)(await cluster.JobAsync("running"))["id"]!;
            Assert.Contains($"Job {id} at {First}: stopped.", await cluster.RunAsOperatorAsync(0, "jobs", "stop", id), StringComparison.Ordinal);
            Assert.Empty(await cluster.Consul.KeysAsync("users") + await cluster.Consul.KeysAsync("moves"));
            await cluster.RunAsync(1, "jobs", "follow", id);
        }

        await using (var stuck = await StuckDelivery.BeginAsync(cluster, user))
        {
            await using var terminal = cluster.StartAt(First, "user", "move", user, "store-2");
            await stuck.HeldAsync();
            await cluster.Nodes[First].KillAsync();
            await terminal.SeeAsync("at another node");
            await stuck.DisposeAsync();
            await cluster.JobAsync("done");
            Assert.True(await terminal.ExitAsync() == 0, terminal.Output);
        }

        Assert.Equal(Second, (string?)(await cluster.JobAsync("done"))["node"]);
        Assert.Equal("store-2", await cluster.StoreOfAsync(user));
        await mail.EndAsync();
    }

    [Fact]
    public async Task A_purge_is_an_audited_job_under_the_documented_policies()
    {
        await using var cluster = await StartAsync(users: 1);
        var user = cluster.Users[0];
        await cluster.DeliverAsync(user, "before");
        await cluster.CommandAsync(0, "user", "move", user, "store-2");

        var (_, end) = await cluster.AskAsync(First, HttpMethod.Post, "/stores/store-1/purge?older-than=0d");

        Assert.True((int?)end["messages"] == 1, end.ToJsonString());
        Assert.Equal("stores purge store-1 --older-than=0d", (string?)(await cluster.JobAsync("done"))["command"]);
        await cluster.Nodes[First].SeeAsync("ran 'stores purge store-1");
        Assert.Empty(await cluster.Consul.KeysAsync("moves"));
        Assert.Equal(["before"], await cluster.IdsAsync(user));
        var refusal = await cluster.RunAtAsync(First, 1, "set-aside", "restore", user, "--file", cluster.Authority);
        Assert.Contains("There is no set-aside file", refusal, StringComparison.Ordinal);
    }

    [Fact]
    [Trait(Tier.Name, Tier.Long)]
    public async Task Stopping_a_job_that_no_node_runs_ends_its_hold()
    {
        await using var cluster = await StartAsync(users: 1);
        var user = cluster.Users[0];
        await cluster.DeliverAsync(user, "before");
        await using (var stuck = await StuckDelivery.BeginAsync(cluster, user))
        {
            await using var terminal = cluster.StartAt(First, "user", "move", user, "store-2");
            await stuck.HeldAsync();
            await Task.WhenAll(cluster.Nodes[First].KillAsync(), cluster.Nodes[Second].KillAsync());
        }

        await cluster.RunAsOperatorAsync(0, "jobs", "stop", (string)(await cluster.JobAsync("interrupted"))["id"]!);
        Assert.Empty(await cluster.Consul.KeysAsync("users") + await cluster.Consul.KeysAsync("moves"));
        Assert.Equal(["before"], await cluster.IdsAsync(user));
    }
}
