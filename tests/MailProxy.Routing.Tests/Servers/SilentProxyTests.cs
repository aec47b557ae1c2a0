using MailProxy.Testing;
using Xunit;

namespace MailProxy.Routing.Tests.Servers;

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

    [Theory, InlineData(true), InlineData(false)]
    public async Task A_failover_waits_for_a_silent_proxy_until_it_is_forgotten(bool isMember)
    {
        await using var cluster = await LoseSiteAsync("{}", isMember);
        await cluster.TableAsync(table => table.IsChanging);
        await Eventually.TrueAsync(async () => (await cluster.Admin.Servers.ListAsync(None))[0].Unconfirmed.SequenceEqual([Gone]));
        await cluster.TableAsync(table => table.Serving!.Name == "mail-1");

        await cluster.Admin.Servers.ForgetAsync(Gone, None);
        await cluster.Admin.Proxies.ForgetAsync(Gone, None);

        await cluster.TableAsync(table => table.Serving!.Name == "mail-2");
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
