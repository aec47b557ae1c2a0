using MailProxy.Routing.Rules;
using MailProxy.Routing.Tests;

namespace MailProxy.Moves.Tests.Steps;

public sealed class MoveConfirmationTests
{
    [Fact]
    public async Task A_proxy_confirms_when_the_users_last_session_has_ended()
    {
        await using var moves = await MoveCluster.StartAsync();
        await moves.NodeAsync("proxy-1");
        var (second, presence) = await moves.NodeAsync("proxy-2");
        presence.Come(MoveCluster.Alice);
        await using var handle = await moves.Ledger.BeginAsync(MoveCluster.NewMove(), CancellationToken.None);
        Assert.Equal(["proxy-1", "proxy-2"], await handle.UnconfirmedAsync(CancellationToken.None));

        await handle.WriteAsync(handle.Move with { Step = MoveStep.Confirming }, CancellationToken.None);
        await second.Router.WaitForAsync(MoveCluster.Alice, decision => decision.Outcome == RouteOutcome.Held);
        await MoveCluster.WaitForUnconfirmedAsync(handle, "proxy-2");
        presence.Leave(MoveCluster.Alice);

        await MoveCluster.WaitForUnconfirmedAsync(handle);
        Assert.Contains("\"proxy\":\"proxy-2\"", await moves.ValueAsync($"mailproxy/moves/{handle.Move.Id}/acks/proxy-2"), StringComparison.Ordinal);
        await handle.ForgetAsync(restore: true, CancellationToken.None);
        Assert.Null(await moves.ValueAsync($"mailproxy/moves/{handle.Move.Id}/acks/proxy-2"));
    }

    [Fact]
    public async Task A_proxy_that_starts_during_the_hold_confirms_and_a_stopped_proxy_is_not_waited_for()
    {
        await using var moves = await MoveCluster.StartAsync();
        var (leaving, presence) = await moves.NodeAsync("proxy-1");
        presence.Come(MoveCluster.Alice);
        await using var handle = await moves.Ledger.BeginAsync(MoveCluster.NewMove(), CancellationToken.None);
        await handle.WriteAsync(handle.Move with { Step = MoveStep.Confirming }, CancellationToken.None);
        await MoveCluster.WaitForUnconfirmedAsync(handle, "proxy-1");

        var (late, _) = await moves.NodeAsync("proxy-2");
        Assert.Equal(RouteOutcome.Held, late.Router.Route(MoveCluster.Alice, "store-1").Outcome);
        await MoveCluster.WaitForUnconfirmedAsync(handle, "proxy-1");
        await leaving.DisposeAsync();

        await MoveCluster.WaitForUnconfirmedAsync(handle);
    }

    [Fact]
    public async Task Without_a_live_proxy_the_hold_is_not_confirmed()
    {
        await using var moves = await MoveCluster.StartAsync();
        await moves.Cluster.PutAsync("mailproxy/proxies/proxy-of-yesterday", "{}");
        await using var handle = await moves.Ledger.BeginAsync(MoveCluster.NewMove(), CancellationToken.None);
        Assert.Contains("no live proxy", Assert.Single(await handle.UnconfirmedAsync(CancellationToken.None)), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_proxy_of_another_cluster_in_the_same_service_is_not_waited_for()
    {
        await using var moves = await MoveCluster.StartAsync();
        await moves.NodeAsync("proxy-1");
        await moves.Cluster.Consul.Agent.RegisterServiceAsync(RunningCluster.Store("other-1") with { Name = "mail-proxy" }, CancellationToken.None);
        await using var handle = await moves.Ledger.BeginAsync(MoveCluster.NewMove(), CancellationToken.None);
        await handle.WriteAsync(handle.Move with { Step = MoveStep.Confirming }, CancellationToken.None);

        await MoveCluster.WaitForUnconfirmedAsync(handle);
    }

    [Fact]
    public async Task A_proxy_without_its_agent_is_waited_for_until_it_is_forgotten_unless_it_serves_nobody()
    {
        await using var moves = await MoveCluster.StartAsync();
        await moves.NodeAsync("proxy-1");
        await moves.Cluster.PutAsync("mailproxy/proxies/.known/proxy-2", "{}");
        await moves.Cluster.PutAsync("mailproxy/proxies/.known/operations-1", """{"servesNobody":true}""");
        await using var handle = await moves.Ledger.BeginAsync(MoveCluster.NewMove(), CancellationToken.None);
        await handle.WriteAsync(handle.Move with { Step = MoveStep.Confirming }, CancellationToken.None);
        await MoveCluster.WaitForUnconfirmedAsync(handle, "proxy-2");

        using var admin = new Routing.Consul.Membership.ClusterAdmin(moves.Cluster.Options, TimeProvider.System);
        await admin.Proxies.ForgetAsync("proxy-2", CancellationToken.None);

        await MoveCluster.WaitForUnconfirmedAsync(handle);
    }

    [Fact]
    public async Task A_proxy_that_crashed_takes_over_its_key_at_the_next_start()
    {
        await using var moves = await MoveCluster.StartAsync();
        var former =
            await moves.Cluster.Consul.Session.CreateAsync(
                new() { Name = "former life", Ttl = "60s", Behavior = "delete", LockDelay = "0s" }, CancellationToken.None);
        Assert.True(await moves.Cluster.Consul.Kv.AcquireAsync("mailproxy/proxies/proxy-1", "{}"u8.ToArray(), former, CancellationToken.None));

        await moves.NodeAsync("proxy-1");

        Assert.NotEqual(former, await moves.SessionOfAsync("mailproxy/proxies/proxy-1"));
        Assert.Contains("1.2.3", await moves.ValueAsync("mailproxy/proxies/proxy-1"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_hold_without_a_record_gets_no_confirmation()
    {
        await using var moves = await MoveCluster.StartAsync();
        await moves.NodeAsync("proxy-1");
        await moves.Cluster.PutAsync("mailproxy/users/" + MoveCluster.Alice, """{"store":"store-1","state":"held","moving":"store-2","move":"gone"}""");

        await moves.Cluster.Log.WaitForInformationAsync("Move gone of alice@example.org has ended");
        Assert.Null(await moves.ValueAsync("mailproxy/moves/gone/acks/proxy-1"));
    }

    [Fact]
    public async Task A_user_moves_there_and_back_with_two_proxies()
    {
        await using var moves = await MoveCluster.StartAsync();
        var nodes = new[] { await moves.NodeAsync("proxy-1"), await moves.NodeAsync("proxy-2") };
        foreach (var (node, presence) in nodes)
        {
            // Simulate that the user's sessions end when the proxy learns that a move holds the user.
            presence.Come(MoveCluster.Alice);
            node.Router.Changed += _ =>
            {
                if (node.Router.Route(MoveCluster.Alice, "store-1").Move is not null)
                {
                    presence.Leave(MoveCluster.Alice);
                }
            };
        }

        foreach (var (from, to) in new[] { ("store-1", "store-2"), ("store-2", "store-1") })
        {
            var world = new MoveWorld();
            await using var handle = await moves.Ledger.BeginAsync(MoveCluster.NewMove(from, to), CancellationToken.None);
            var result =
                await new MoveDriver(handle, world, new MoveTimes(), TimeProvider.System, _ => { }).RunAsync(
                    CancellationToken.None);
            Assert.Equal(MoveOutcome.Moved, result.Outcome);
            Assert.True(world.TargetServes);
            Assert.Equal(to, await moves.ValueAsync("mailproxy/users/" + MoveCluster.Alice));
            await nodes[1].Node.Router.WaitForAsync(MoveCluster.Alice, decision => decision is { Outcome: RouteOutcome.Routed } && decision.StoreId == to);
        }
    }
}
