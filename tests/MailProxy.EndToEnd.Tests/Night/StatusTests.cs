using MailKit.Security;
using MailProxy.EndToEnd.Tests.Installed;
using MailProxy.EndToEnd.Tests.Rig;
using MailProxy.Testing;
using Xunit;

namespace MailProxy.EndToEnd.Tests.Night;

/// <summary>Faults with a real Consul and its access control. Nobody logs in meanwhile, as in the night.</summary>
public sealed class StatusTests
{
    [Fact]
    public async Task Status_names_a_dead_store_a_hung_store_and_an_empty_consul_and_routes_and_locks_outlast_it()
    {
        await using var night = await NightCluster.StartAsync(isFull: false);
        var (cluster, faults) = (night.Cluster, Fault.AllOf(night));
        var (locked, pinned) = (cluster.Users[1], cluster.Users[^1]);
        foreach (var fault in faults.Take(2))
        {
            await fault.MakeAsync();
            await SeeAsync(night, fault);
            await fault.RepairAsync();
            await SeeAsync(night, null);
        }

        Assert.Contains("key_prefix \"mailproxy/locks/\"", await cluster.RunAsync(1, "user", "lock", locked), StringComparison.Ordinal);
        Assert.Contains("Confirmed by operations-1, operations-2, proxy-1.", await cluster.RunAsOperatorAsync(0, "user", "lock", locked), StringComparison.Ordinal);
        await faults[2].MakeAsync();
        await SeeAsync(night, faults[2]);
        await cluster.Nodes[InstalledCluster.Public].KillAsync();
        await cluster.RestartProxyAsync();
        await Eventually.TrueAsync(async () => (await cluster.RunAsync(0, "routes", "lost", "--node", InstalledCluster.Public)).Contains(pinned, StringComparison.Ordinal));
        await cluster.DeliverAsync(pinned, "pin");
        await cluster.DeliverAsync(locked, "slot");
        Assert.Equal(["pin"], await cluster.IdsAsync(pinned));
        await Assert.ThrowsAsync<AuthenticationException>(() => MailClients.ImapAsync(cluster, locked));
        await faults[2].RepairAsync();
        await SeeAsync(night, null);
        await cluster.RunAsOperatorAsync(0, "user", "unlock", locked);
        Assert.Equal(["slot"], await cluster.IdsAsync(locked));
        Assert.Equal(["pin"], await cluster.IdsAsync(pinned));

        await cluster.Consul.DeleteAsync($"users/{pinned}");
        await Eventually.TrueAsync(async () => (await cluster.IdsAsync(pinned)).Count == 0, everyMilliseconds: 200);
        await SeeAsync(night, null);
    }

    private static async Task SeeAsync(NightCluster night, Fault? fault)
    {
        // The API is asked until then, because it costs less than a process.
        var answer = "";
        await Eventually.TrueAsync(
            async () => (answer = (await night.Cluster.AskAsync(InstalledCluster.Public, HttpMethod.Get, "/status")).Body.ToJsonString())
                .Contains(fault?.Says ?? "\"proxies\":3,\"stores\":2,\"problems\":[]", StringComparison.Ordinal),
            () => $"{answer}\n{night.Cluster.Logs}", everyMilliseconds: 500);
        var (exit, output) = await night.StatusAsync();
        Assert.True(exit == (fault?.Exit ?? 0) && output.Contains(fault?.Says ?? "OK: ", StringComparison.Ordinal), output);
    }
}
