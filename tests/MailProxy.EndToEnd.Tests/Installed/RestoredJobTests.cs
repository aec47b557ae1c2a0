using MailProxy.EndToEnd.Tests.Rig;
using MailProxy.Testing;
using Xunit;
using static MailProxy.EndToEnd.Tests.Installed.InstalledCluster;

namespace MailProxy.EndToEnd.Tests.Installed;

/// <summary>A restored Consul revives a job that has ended since.</summary>
[Trait(Tier.Name, Tier.Long)]
public sealed class RestoredJobTests
{
    [Fact]
    public async Task A_revived_drain_changes_nothing_and_asks_for_an_operator()
    {
        await using var cluster = await StartAsync(users: 4);
        await Task.WhenAll(cluster.Users.Select(user => cluster.DeliverAsync(user, "before")));
        byte[] snapshot;
        await using (var stuck = await StuckDelivery.BeginAsync(cluster, cluster.Users[0]))
        {
            await using var terminal = cluster.StartAt(First, "stores", "drain", "store-1", "--purge");
            await stuck.HeldAsync();
            snapshot = await cluster.Consul.SaveAsync();
        }

        await cluster.JobAsync("done");
        await Task.WhenAll(cluster.Users.Select(user => cluster.DeliverAsync(user, "later")));
        await cluster.Consul.RestoreAsync(snapshot);

        var job = await cluster.JobAsync("needs-operator");
        Assert.Matches("is recorded at step .*Was Consul restored", (string?)job["last"]);
        Assert.Contains("is half done, and logins wait", await cluster.RunAtAsync(Second, 1, "jobs", "stop", (string)job["id"]!), StringComparison.Ordinal);

        // The operator finishes the revived moves, and sends the users to the store that has their mail.
        await cluster.RunAtAsync(Second, 0, "stores", "drain", "store-1", "--resume");
        foreach (var user in cluster.Users)
        {
            Assert.Equal(["before", "later"], await cluster.IdsAsync(user));
        }
    }
}
