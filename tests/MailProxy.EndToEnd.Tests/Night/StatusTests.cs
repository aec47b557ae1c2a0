using MailKit.Security;
using MailProxy.EndToEnd.Tests.Installed;
using MailProxy.EndToEnd.Tests.Rig;
using MailProxy.Testing;
using Xunit;

namespace MailProxy.EndToEnd.Tests.Night;

/// <summary>Faults with a real Consul and its access control. Nobody logs in meanwhile, as in the night.</summary>
[Trait(Tier.Name, Tier.Servers)]
public sealed class StatusTests
{
    // Commands wait for a proxy as long as for a probe, and a starved proxy may need more than the default.
    private static readonly string[] LongTimeout = ["--set", "Stores:Health:ProbeTimeout=00:01:00"];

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
        var confirmation = await cluster.RunAsOperatorAsync(0, ["user", "lock", locked, .. LongTimeout]);
        Assert.Contains("Confirmed by operations-1, operations-2, proxy-1.", confirmation, StringComparison.Ordinal);
        await faults[2].MakeAsync();
        await SeeAsync(night, faults[2]);
        await cluster.DeliverAsync(pinned, "pin");
        await cluster.DeliverAsync(locked, "slot");
        Assert.Equal(["pin"], await cluster.IdsAsync(pinned));
        await Assert.ThrowsAsync<AuthenticationException>(() => MailClients.ImapAsync(cluster, locked));
        await cluster.RunAsOperatorAsync(0, ["user", "lock", cluster.Users[2], .. LongTimeout]);
        await Assert.ThrowsAsync<AuthenticationException>(() => MailClients.ImapAsync(cluster, cluster.Users[2]));

        // An old backup has all pins, but one with its earlier store.
        foreach (var user in cluster.Users.Skip(20))
        {
            await cluster.Consul.WriteAsync($"users/{user}", user == pinned ? "store-1" : "store-2");
        }

        Assert.Contains($"{pinned} store-2", await cluster.RunAsync(0, ["routes", "lost", .. LongTimeout]), StringComparison.Ordinal);
        Assert.Equal(["pin"], await cluster.IdsAsync(pinned));
        await cluster.Nodes[InstalledCluster.Public].KillAsync();
        await cluster.RestartProxyAsync();
        await Eventually.TrueAsync(async () => (await cluster.AskAsync(InstalledCluster.Public, HttpMethod.Get, "/proxies")).Body.AsArray().Count == 3);
        Assert.Equal(["pin"], await cluster.IdsAsync(pinned));
        await faults[2].RepairAsync();
        await SeeAsync(night, null);
        await UnlockAsync(cluster, locked);
        Assert.Equal(["slot"], await cluster.IdsAsync(locked));
        Assert.Equal(["pin"], await cluster.IdsAsync(pinned));

        await cluster.Consul.DeleteAsync($"users/{pinned}");
        await SeePinGoneAsync(cluster, pinned);
        await SeeAsync(night, null);
    }

    [Fact]
    [Trait(Tier.Name, Tier.Long)]
    public async Task A_proxy_that_was_stopped_while_an_operator_gave_lost_routes_up_follows_consul()
    {
        await using var night = await NightCluster.StartAsync(isFull: false);
        var (cluster, pinned) = (night.Cluster, night.Cluster.Users[^1]);
        await cluster.DeliverAsync(pinned, "pin");
        await Eventually.TrueAsync(() => File.Exists(cluster.File("routing.json")) && File.ReadAllText(cluster.File("routing.json")).Contains(pinned, StringComparison.Ordinal));
        await cluster.Nodes[InstalledCluster.Public].KillAsync();
        await cluster.Consul.LoseDataAsync();
        await cluster.Consul.WriteAsync("domains/example.org", "store-1");
        await Eventually.TrueAsync(
            async () => (await cluster.AskAsync(InstalledCluster.First, HttpMethod.Get, "/status")).Body["problems"]?.AsArray()
                .Any(problem => (string?)problem!["kind"] == "routes_lost" && problem["seenBy"]!.AsArray().Count == 2) == true,
            everyMilliseconds: 500);
        await cluster.CommandAsync(0, ["routes", "accept-loss", .. LongTimeout]);
        await Eventually.TrueAsync(async () => (await cluster.Consul.ReadAsync("proxies/.origin")).StartsWith("settled", StringComparison.Ordinal));
        await cluster.RestartProxyAsync();

        // Routes that were given up call for a search. This test is about the proxy, so it takes the request back.
        await Eventually.TrueAsync(async () => await cluster.Consul.ReadAsync("proxies/.rewound") != "");
        await SeePinGoneAsync(cluster, pinned);

        // The proxy gives its slots up apart from its pins, and may then ask for the search once more.
        await Eventually.TrueAsync(
            async () =>
            {
                await cluster.Consul.DeleteAsync("proxies/.rewound");
                var status = await cluster.AskAsync(InstalledCluster.Public, HttpMethod.Get, "/status");
                return status.Body["problems"]?.AsArray().Count == 0;
            },
            everyMilliseconds: 500);
        await SeeAsync(night, null);
    }

    // A proxy waits only 3 s for the change in Consul, so the command is repeated until all have confirmed it.
    private static Task UnlockAsync(InstalledCluster cluster, string user)
    {
        var output = "";
        return Eventually.TrueAsync(
            async () =>
            {
                await using var unlock = cluster.StartAsOperator(["user", "unlock", user, .. LongTimeout]);
                var exit = await unlock.ExitAsync();
                output = unlock.Output;
                return exit == 0;
            },
            () => output, everyMilliseconds: 500);
    }

    // The route is awaited first, because the proxy ends a session that is open while its route changes.
    private static async Task SeePinGoneAsync(InstalledCluster cluster, string user)
    {
        await Eventually.TrueAsync(async () => await cluster.StoreOfAsync(user) == "store-1", everyMilliseconds: 200);
        Assert.Empty(await cluster.IdsAsync(user));
    }

    private static async Task SeeAsync(NightCluster night, Fault? fault)
    {
        // The API is asked until then, because it costs less than a process.
        var answer = "";
        await Eventually.TrueAsync(
            async () => (answer = (await night.Cluster.AskAsync(InstalledCluster.Public, HttpMethod.Get, "/status")).Body.ToJsonString())
                .Contains(fault?.Says ?? "\"proxies\":3,\"stores\":2,\"problems\":[]", StringComparison.Ordinal),
            () => $"{answer}\n{night.Cluster.Logs}", everyMilliseconds: 500);

        // The command has fixed timeouts. On a busy machine it rightly names a proxy or a Consul that answered too late, so it is repeated.
        var status = (Exit: 0, Output: "");
        await Eventually.TrueAsync(
            async () => (status = await night.StatusAsync()).Exit == (fault?.Exit ?? 0)
                && status.Output.Contains(fault?.Says ?? "OK: ", StringComparison.Ordinal),
            () => $"status ended with {status.Exit}: {status.Output}\n{night.Cluster.Logs}", everyMilliseconds: 500);
    }
}
