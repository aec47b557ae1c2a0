using MailProxy.Routing.Consul;
using MailProxy.Routing.Consul.Client;
using MailProxy.Routing.Consul.Membership;
using MailProxy.Routing.Consul.Snapshot;
using MailProxy.Routing.Consul.Watch;
using MailProxy.Routing.Failover.Coordination;
using MailProxy.Routing.Rules;
using MailProxy.Routing.Tests.Contract;
using MailProxy.Testing;
using Xunit;

namespace MailProxy.Routing.Tests.Failover.Coordination;

public sealed class ServerPlacesTests
{
    private const string Alice = "alice@example.org";

    private static CancellationToken None => CancellationToken.None;

    [Fact]
    public async Task A_silent_server_gives_up_its_users_and_gets_them_back()
    {
        await using var cluster = await ServerCluster.StartAsync();
        var (first, second) = (await cluster.ProxyAsync("proxy-1"), await cluster.ProxyAsync("proxy-2"));
        var server = await ServerCluster.ServerOfAsync(first, Alice);
        Assert.Equal(server, await ServerCluster.ServerOfAsync(second, Alice));

        // One login fails at the first proxy. The second proxy then probes the server itself.
        cluster.Probe.Silence(server);
        first.Router.ServerFailed(first.Router.Route(Alice, ServerCluster.Store).Store!);
        var away = await first.Router.WaitForAsync(Alice, decision => decision.Store?.Server is { } other && other != server, ServerCluster.Store);
        var refuge = away.Store!.Server;
        await second.Router.WaitForAsync(Alice, decision => decision.Store?.Server == refuge, ServerCluster.Store);

        cluster.Probe.Revive(server);
        var users = Enumerable.Range(0, 50).Select(number => $"user{number}@example.org").ToList();
        await second.Router.WaitUntilAsync(() => users.Any(user => second.Router.Route(user, ServerCluster.Store).Store?.Server == server));
    }

    [Fact]
    public async Task A_proxy_that_was_forgotten_joins_again_at_the_next_change()
    {
        await using var cluster = await ServerCluster.StartAsync();
        var proxy = await cluster.ProxyAsync("proxy-1");
        var server = await ServerCluster.ServerOfAsync(proxy, Alice);
        using var consul = new ClusterAdmin(cluster.Cluster.Options, TimeProvider.System);
        var admin = consul.Servers;
        await consul.Proxies.ForgetAsync("proxy-1", None);
        await admin.SetDrainedAsync(ServerCluster.Store, server, isDrained: true, None);
        await cluster.Cluster.Log.WaitForWarningAsync("This proxy writes the key again");
        await proxy.Router.WaitForAsync(Alice, decision => decision.Store?.Server is { } other && other != server, ServerCluster.Store);
        Assert.Equal("proxy-1", Assert.Single(await admin.MembersAsync(None)).Key);
    }

    [Theory, InlineData(true), InlineData(false)]
    public async Task A_running_proxy_notices_by_itself_that_it_was_forgotten_or_passed_over(bool isForgotten)
    {
        await using var cluster = (await ServerCluster.StartWithStandbyAsync()).Cluster;
        var admin = cluster.Admin.Servers;
        await Eventually.TrueAsync(async () => (await admin.ListAsync(None))[0].Unconfirmed.Count == 0);

        await (isForgotten ? cluster.Admin.Proxies.ForgetAsync("proxy-1", None) : admin.TryWaiveAsync(ServerCluster.Store, "proxy-1", None));

        await Eventually.TrueAsync(
            async () => await cluster.ReadAsync("mailproxy/members/proxy-1") is { } key && MemberDocument.Read(key).Waived is null);
    }

    [Fact]
    public async Task Reaching_the_standby_does_not_make_a_proxy_ready()
    {
        var (started, proxy) = await ServerCluster.StartWithStandbyAsync();
        await using var cluster = started;
        await ServerCluster.ServerOfAsync(proxy, Alice);

        var placement = proxy.Router.Stores.Single(store => store.Id == ServerCluster.Store).Placement!;

        Assert.Equal((true, false), (placement.MayServe("mail-1"), placement.MayServe("mail-2")));
    }

    [Fact]
    public async Task A_peer_learns_the_epochs_and_whether_they_are_from_consul()
    {
        var (started, proxy) = await ServerCluster.StartWithStandbyAsync();
        await using var cluster = started;
        var epoch = (await cluster.TableAsync(_ => true)).Epoch;

        var told = await proxy.TellPeerAsync(TimeSpan.FromMinutes(1), None);
        Assert.Equal(("proxy-1", true, epoch), (told.Node, told.IsFromConsul, told.Epochs[ServerCluster.Store]));
        Assert.Equal(["proxy-1"], told.Members);

        await cluster.Cluster.StopAgentAsync();
        Assert.False((await proxy.TellPeerAsync(TimeSpan.FromMinutes(1), None)).IsFromConsul);
        await cluster.Cluster.StartAgentAgainAsync();
    }

    [Fact]
    public async Task A_foreign_table_with_a_lower_epoch_defers_the_users_until_it_is_deleted()
    {
        await using var cluster = await ServerCluster.StartAsync();
        var proxy = await cluster.ProxyAsync("proxy-1");
        var server = await ServerCluster.ServerOfAsync(proxy, Alice);
        await cluster.Cluster.PutAsync(ServerCluster.Table, """{"epoch":1,"servers":[{"name":"mail-9","state":"up","places":"0-4095"}]}""");
        await cluster.Cluster.Log.WaitForWarningAsync("was Consul restored from a backup?");
        var held = await proxy.Router.WaitForAsync(Alice, decision => decision.Outcome == RouteOutcome.Held, ServerCluster.Store);
        Assert.True(held.IsPlaceMoving);
        await Eventually.TrueAsync(() => proxy.TableDoubts.Any(doubt => doubt.Why.EndsWith($"consul kv delete {ServerCluster.Table}", StringComparison.Ordinal)));

        await cluster.Cluster.Consul.Kv.DeleteAsync(ServerCluster.Table, None);

        await cluster.TableAsync(table => table.Servers.Any(listed => listed.Name == server));
        await Eventually.TrueAsync(() => proxy.TableDoubts.Count == 0);
        Assert.Equal(server, await ServerCluster.ServerOfAsync(proxy, Alice));
    }

    [Fact]
    public async Task Without_the_right_to_write_members_users_stay_free_and_the_missing_rule_is_named()
    {
        var targets = new ConsulTargets();
        await targets.InitializeAsync();
        await using var end = targets;
        var options = new ConsulOptions { Prefix = "restricted", Address = targets.Options(ConsulTarget.Embedded).Address };
        foreach (var number in new[] { 1, 2 })
        {
            using var body = new StringContent(ServerCluster.Registration(options.StoreServiceName, number));
            using var answer = await targets.SendRawAsync(ConsulTarget.Embedded, HttpMethod.Put, "/v1/catalog/register", body);
            Assert.True(answer.IsSuccessStatusCode);
        }

        var consul = await targets.ClientAsync(ConsulTarget.Embedded, """
            key_prefix "restricted/" { policy = "read" }
            service_prefix "" { policy = "read" }
            node_prefix "" { policy = "read" }
            """);
        var log = new RecordingLogger();
        await using var proxy = new RoutingService(options, consul, log, TimeProvider.System, Random.Shared, new WatchOptions());
        proxy.KeepOnOneServer("proxy-1", new ServerOptions(), new RoutingSnapshotOptions(), new ScriptedServerProbe().Monitor(TimeProvider.System), _ => []);
        proxy.Start();
        await log.WaitForWarningAsync("""key_prefix "restricted/members/" { policy = "write" }""");
        var decision = await proxy.Router.WaitForAsync(Alice, decision => decision.Outcome == RouteOutcome.Routed, ServerCluster.Store);
        Assert.Equal((null, 2), (decision.Store!.Server, decision.Store.Candidates.Count));
        Assert.Contains(proxy.Problems, problem => problem.Contains("restricted/members/", StringComparison.Ordinal));
    }
}
