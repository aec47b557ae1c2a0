using MailProxy.Routing.Consul;
using MailProxy.Routing.Consul.Membership;
using MailProxy.Routing.Failover.Places;
using MailProxy.Testing;
using Xunit;

namespace MailProxy.Routing.Tests.Failover.Coordination;

/// <summary>The serving server dies together with the node gone-1. The standby and proxy-1 live.</summary>
public sealed class SilentProxyTests
{
    private const string Store = ServerCluster.Store;
    private const string Gone = "gone-1";

    private static CancellationToken None => CancellationToken.None;

    [Fact]
    public async Task A_node_that_serves_nobody_blocks_no_failover()
    {
        await using var cluster = await LoseSiteAsync("""{"servesNobody":true}""", isMember: true);

        await cluster.TableAsync(table => table.Serving!.Name == "mail-2");
    }

    [Fact]
    public async Task A_node_that_serves_nobody_has_no_vote()
    {
        var (cluster, proxy) = await ServerCluster.StartWithStandbyAsync();
        await using var running = cluster;
        await ServerCluster.ServerOfAsync(proxy, "alice@example.org");
        await cluster.ProxyAsync("operations-1", new ScriptedServerProbe { IsInTrouble = true }, servesUsers: false);
        await Eventually.TrueAsync(async () => (await cluster.Admin.Servers.MembersAsync(None)).GetValueOrDefault("operations-1"));

        cluster.Probe.Silence("mail-1");
        proxy.Router.ServerFailed(proxy.Router.Route("alice@example.org", Store).Store!);

        await cluster.TableAsync(table => table.Serving!.Name == "mail-2");
    }

    [Theory, InlineData(true), InlineData(false)]
    public async Task A_failover_waits_for_a_silent_proxy_until_it_is_forgotten(bool isMember)
    {
        await using var cluster = await LoseSiteAsync("{}", isMember);
        await cluster.TableAsync(table => table.IsChanging);
        await Eventually.TrueAsync(async () => (await cluster.Admin.Servers.ListAsync(None))[0].Unconfirmed.SequenceEqual([Gone]));
        await cluster.TableAsync(table => table.Serving!.Name == "mail-1");

        await cluster.Admin.Proxies.ForgetAsync(Gone, None);

        await cluster.TableAsync(table => table.Serving!.Name == "mail-2");
    }

    [Theory, InlineData(true), InlineData(false)]
    public async Task A_waiting_failover_names_the_proxy_and_the_command_and_a_waiver_ends_the_wait(bool isMember)
    {
        await using var cluster = await LoseSiteAsync("{}", isMember);
        await cluster.Cluster.Log.WaitForWarningAsync($"Its failover waits for these proxies: {Gone}.");
        var wait = Assert.Single((await cluster.Admin.Servers.ListAsync(None))[0].Waits);
        Assert.EndsWith($"isolate them. Then run: mailproxy servers switch {Store} mail-2 --force", wait.Why, StringComparison.Ordinal);

        Assert.True(await cluster.Admin.Servers.TryWaiveAsync(Store, Gone, None));

        await cluster.TableAsync(table => table.Serving!.Name == "mail-2");
        var roster = await Roster.ReadAsync(cluster.Cluster.Consul, new ConsulKeys("mailproxy"), None);
        Assert.Contains(Gone, roster.EpochsOf("another-store", areAllOnOne: false).Keys);
    }

    [Fact]
    public async Task A_planned_switch_that_a_silent_proxy_keeps_from_beginning_can_be_cancelled()
    {
        await using var cluster = (await ServerCluster.StartWithStandbyAsync()).Cluster;
        await cluster.Cluster.PutAsync($"mailproxy/members/{Gone}", "{}");
        await cluster.Admin.Servers.OrderSwitchAsync(Store, "mail-2", SwitchOrder.Planned, None);

        Assert.True(await cluster.Admin.Servers.CancelSwitchAsync(Store, "mail-2", None));

        await cluster.TableAsync(table => table.Serving!.Name == "mail-1" && table.Servers.All(server => server.Switch == SwitchOrder.None));
    }

    private static async Task<ServerCluster> LoseSiteAsync(string lastingEntry, bool isMember)
    {
        var (cluster, proxy) = await ServerCluster.StartWithStandbyAsync();
        await ServerCluster.ServerOfAsync(proxy, "alice@example.org");
        await cluster.Cluster.PutAsync($"mailproxy/proxies/.known/{Gone}", lastingEntry);
        if (isMember)
        {
            await cluster.Cluster.PutAsync($"mailproxy/members/{Gone}", """{"knowsSpreads":true}""");
        }

        cluster.Probe.Silence("mail-1");
        proxy.Router.ServerFailed(proxy.Router.Route("alice@example.org", Store).Store!);
        return cluster;
    }
}
