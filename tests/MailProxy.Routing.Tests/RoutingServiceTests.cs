using MailProxy.Routing.Catalog;
using MailProxy.Routing.Consul;
using MailProxy.Routing.Consul.Client;
using MailProxy.Routing.Consul.Client.Model;
using MailProxy.Routing.Consul.Watch;
using MailProxy.Routing.Rules;
using MailProxy.Routing.Tests.Feed;
using Xunit;

namespace MailProxy.Routing.Tests;

public sealed class RoutingServiceTests
{
    [Fact]
    public async Task A_plain_put_moves_the_user()
    {
        await using var cluster = await RunningCluster.StartAsync();
        Assert.Equal("store-1", cluster.Router.Route("bob@example.org", "store-1").StoreId);

        // Write the key with a plain HTTP request like curl's, and not with our Consul client.
        using var http = new HttpClient();
        var answer = await http.PutAsync(new Uri(cluster.Options.Address + "/v1/kv/mailproxy/users/bob@example.org"), new StringContent("store-2"));
        Assert.Equal("true", await answer.Content.ReadAsStringAsync());

        var decision = await cluster.Router.WaitForAsync("bob@example.org", d => d.StoreId == "store-2", "store-1");

        Assert.Equal(RouteOutcome.Routed, decision.Outcome);
        Assert.Equal(RouteReason.Pin, decision.Reason);
        Assert.Equal("pin mailproxy/users/bob@example.org", decision.Detail);
        Assert.Equal(10143, decision.Store!.Ports[StoreService.Imap]);
    }

    [Fact]
    public async Task Domains_slots_holds_and_store_states_take_effect()
    {
        await using var cluster = await RunningCluster.StartAsync();
        await cluster.PutAsync("mailproxy/slots", """{"count":16,"ranges":[{"from":0,"to":15,"store":"store-1"}]}""");
        Assert.Equal(RouteReason.Slot, (await cluster.Router.WaitForAsync("a@example.org", d => d.Reason == RouteReason.Slot)).Reason);

        await cluster.PutAsync("mailproxy/domains/example.org", "store-2");
        Assert.Equal("store-2", (await cluster.Router.WaitForAsync("a@example.org", d => d.Reason == RouteReason.Domain)).StoreId);

        await cluster.PutAsync("mailproxy/stores/store-2", """{"state":"offline"}""");
        var offline = await cluster.Router.WaitForAsync("a@example.org", d => d.Outcome == RouteOutcome.StoreOffline);
        Assert.Equal("set offline by the operator", offline.Store!.StateDetail);

        await cluster.PutAsync("mailproxy/users/a@example.org", """{"store":"store-1","state":"held","moving":"store-2","move":"m1"}""");
        await cluster.Router.WaitForAsync("a@example.org", d => d.Outcome == RouteOutcome.Held);

        await cluster.Consul.Kv.DeleteTreeAsync("mailproxy/users/", CancellationToken.None);
        await cluster.Router.WaitForAsync("a@example.org", d => d.Reason == RouteReason.Domain);
    }

    [Fact]
    public async Task It_can_be_disposed_twice()
    {
        var cluster = await RunningCluster.StartAsync();
        await cluster.DisposeAsync();
        await cluster.DisposeAsync();
    }

    [Fact]
    public async Task A_store_whose_check_turns_critical_is_offline_with_the_reason()
    {
        await using var cluster = await RunningCluster.StartAsync();
        await cluster.Consul.Agent.UpdateCheckAsync("service:store-1", new CheckUpdate("critical", "disk full"), CancellationToken.None);
        var decision = await cluster.Router.WaitForAsync("a@example.org", d => d.Outcome == RouteOutcome.StoreOffline, "store-1");
        Assert.Equal("check service:store-1 critical: disk full", decision.Store!.StateDetail);
    }

    [Fact]
    public async Task Without_the_agent_the_last_known_routes_stay_in_use()
    {
        var file = Path.Combine(System.IO.Directory.CreateTempSubdirectory("mailproxy-routing").FullName, "kv.json");
        await using var cluster = await RunningCluster.StartAsync(file);
        await cluster.PutAsync("mailproxy/users/bob@example.org", "store-2");
        await cluster.Router.WaitForAsync("bob@example.org", d => d.StoreId == "store-2");
        Assert.Empty(cluster.Service.Problems);

        await cluster.StopAgentAsync();
        await cluster.Log.WaitForWarningAsync("the last known routes stay in use");
        Assert.Equal(RouteOutcome.Routed, cluster.Router.Route("bob@example.org", null).Outcome);
        Assert.Null(cluster.Router.Unreadiness);
        Assert.Contains("127.0.0.1", cluster.Service.Problems[0], StringComparison.Ordinal);
        Assert.Contains("2 stores, 1 pins", cluster.Service.Detail, StringComparison.Ordinal);

        // The agent comes back without its services, like a fresh agent. The router must keep the stores anyway.
        await cluster.StartAgentAgainAsync();
        await cluster.PutAsync("mailproxy/users/bob@example.org", "store-1");
        var decision = await cluster.Router.WaitForAsync("bob@example.org", d => d.StoreId == "store-1");
        Assert.Equal(RouteOutcome.Routed, decision.Outcome);
        await cluster.RegisterStoresAsync();
        await cluster.PutAsync("mailproxy/stores/store-1", "drain");
        await cluster.Router.WaitUntilAsync(() => cluster.Router.Stores.Any(s => s.State == StoreState.Draining));
    }

    [Fact]
    public async Task Before_the_first_load_readiness_says_what_is_missing()
    {
        var log = new RecordingLogger();
        var handler = new Feed.AnsweringHandler(_ => (500, "No cluster leader"));
        var options = new ConsulOptions { Address = "consul.test:8500" };
        await using var service = new RoutingService(
            options, new ConsulClient(options, handler, TimeProvider.System), log, TimeProvider.System, Random.Shared, new WatchOptions());
        service.Start();
        await log.WaitForWarningAsync("No cluster leader");

        Assert.False(service.ReadyAsync(CancellationToken.None).IsCompleted);
        Assert.Equal(RouteOutcome.NotLoaded, service.Router.Route("a@example.org", "store-1").Outcome);
        Assert.Contains("not loaded", service.Router.Unreadiness, StringComparison.Ordinal);
        Assert.Contains("No cluster leader", service.Router.Unreadiness, StringComparison.Ordinal);

        // Consul has never answered successfully.
        Assert.StartsWith("no routes from http://consul.test:8500 yet", service.Detail, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("a/../b@example.org")]
    [InlineData("../slots")]
    [InlineData("%2e%2e/slots")]
    [InlineData("a//b@example.org")]
    [InlineData("50%off@example.org")]
    [InlineData("a?recurse&x=#@example.org")]
    public async Task User_names_are_plain_data(string user)
    {
        await using var cluster = await RunningCluster.StartAsync();
        await cluster.PutAsync("mailproxy/users/other@example.org", "store-2");
        await cluster.Router.WaitForAsync("other@example.org", d => d.StoreId == "store-2");

        // Routing looks names up in memory, so no name becomes part of a URL.
        Assert.Equal("store-1", cluster.Router.Route(user, "store-1").StoreId);

        // Where a name does become part of a URL, it must address the right key or be refused.
        var key = "mailproxy/users/" + user;
        if (ConsulKey.Problem(key) is null)
        {
            await cluster.PutAsync(key, "store-2");
            await cluster.Router.WaitForAsync(user, d => d.StoreId == "store-2", "store-1");
        }
        else
        {
            await Assert.ThrowsAsync<ArgumentException>(() => cluster.PutAsync(key, "store-2"));
        }

        var keys = await cluster.Consul.Kv.KeysAsync("mailproxy/", default, CancellationToken.None);
        Assert.All(keys.Value, k => Assert.StartsWith("mailproxy/users/", k, StringComparison.Ordinal));
    }
}
