using MailProxy.Routing.Catalog;
using MailProxy.Routing.Consul.Client.Model;
using MailProxy.Routing.Consul.Feeds;
using MailProxy.Routing.Consul.Watch;
using MailProxy.Routing.Health;
using Xunit;

namespace MailProxy.Routing.Tests.Feed;

public sealed class CatalogFeedTests
{
    private const string Table = """{"count":2,"ranges":[{"from":0,"to":1,"store":"s1"}]}""";

    [Fact]
    public async Task A_store_is_read_from_its_service()
    {
        var rig = new FeedRig();
        await rig.CatalogAsync(FeedRig.Store("s1", meta: [("imap", "143"), ("pop3s", "995"), ("http", "80"), ("tls", "implicit"), ("login", "master")]));
        var store = rig.Router.View.Stores["s1"];
        Assert.Equal(("127.0.0.1", StoreTlsMode.Implicit, "master", StoreState.Online), (store.Address, store.Tls, store.Login, store.State));
        Assert.Equal(
            [(StoreService.Imap, 143), (StoreService.Pop3s, 995), (StoreService.Http, 80)], store.Ports.OrderBy(p => p.Key).Select(p => (p.Key, p.Value)));
    }

    [Fact]
    public async Task By_default_the_nodes_address_is_used_and_tls_is_required()
    {
        var rig = new FeedRig();
        await rig.CatalogAsync(FeedRig.Store("s1", address: ""));
        Assert.Equal(("10.0.0.9", StoreTlsMode.StartTls), (rig.Router.View.Stores["s1"].Address, rig.Router.View.Stores["s1"].Tls));
    }

    [Theory]
    [InlineData("passing", StoreState.Online)]
    [InlineData("warning", StoreState.Online)]
    [InlineData("critical", StoreState.Offline)]
    public async Task Checks_decide_the_state(string status, StoreState state)
    {
        var rig = new FeedRig();
        await rig.CatalogAsync(FeedRig.Store("s1", status));
        Assert.Equal(state, rig.Router.View.Stores["s1"].State);
        Assert.Equal(status == "passing" ? "" : $"check service:s1 {status}: said so", rig.Router.View.Stores["s1"].StateDetail);
    }

    [Fact]
    public async Task All_sessions_are_checked_when_a_server_gets_another_address()
    {
        var rig = new FeedRig();
        await rig.PinsAsync();
        await rig.DomainsAsync();
        await rig.StatesAsync();
        await rig.SlotsAsync(null);
        await rig.CatalogAsync(FeedRig.On("a", FeedRig.Store("s1", address: "10.0.0.1")), FeedRig.On("b", FeedRig.Store("s1", address: "10.0.0.2")));
        var changes = new List<RouteChange>();
        rig.Router.Changed += changes.Add;
        await rig.CatalogAsync(FeedRig.On("a", FeedRig.Store("s1", address: "10.0.0.1")), FeedRig.On("b", FeedRig.Store("s1", address: "10.0.0.2"), 2));
        await rig.CatalogAsync(FeedRig.On("a", FeedRig.Store("s1", address: "10.0.0.1")), FeedRig.On("b", FeedRig.Store("s1", address: "10.0.0.3"), 2));
        Assert.Equal([RouteChange.Nobody, RouteChange.Anybody], changes);
    }

    [Theory]
    [InlineData("passing", "passing", "10.0.0.2")]
    [InlineData("critical", "passing", "10.0.0.2")]
    [InlineData("passing", "critical", "10.0.0.1")]
    [InlineData("critical", "critical", "10.0.0.2")]
    public async Task A_reference_store_that_has_registered_at_two_agents_is_one_server(string older, string newer, string expected)
    {
        static ServiceHealth At(int number, string status)
        {
            var store = FeedRig.On($"host-{number}", FeedRig.Store("s1", status, $"10.0.0.{number}", ("imap", "143"), ("exclusive", "true")));
            return store with { Service = store.Service with { CreateIndex = (ulong)number } };
        }

        var rig = new FeedRig();
        await rig.CatalogAsync(At(1, older), At(2, newer));
        Assert.Equal(expected, Assert.Single(rig.Router.View.Stores["s1"].Candidates).Address);
    }

    [Theory]
    [InlineData("heartbeat of the store", true, true)]
    [InlineData("heartbeat of the store", false, true)]
    [InlineData("an operator's check", true, false)]
    public async Task Only_a_store_that_registers_itself_has_stopped_when_it_is_missing(string check, bool isAlone, bool hasStopped)
    {
        var rig = new FeedRig();
        var store = FeedRig.Store("s1") with { Checks = [new HealthCheck { Name = check, Status = "passing", ServiceId = "s1" }] };
        ServiceHealth[] others = isAlone ? [] : [FeedRig.Store("s2")];
        bool HasStopped() => rig.Router.View.Stores["s1"].Health.Listing.HasStoppedWithin(TimeSpan.FromSeconds(30), rig.Time);

        await rig.CatalogAsync([store, .. others]);
        Assert.False(HasStopped());
        await rig.CatalogAsync(others);
        Assert.Equal(hasStopped, HasStopped());
        rig.Time.Advance(TimeSpan.FromSeconds(30));
        await rig.CatalogAsync(others);
        Assert.False(HasStopped());
    }

    [Fact]
    public async Task An_empty_answer_keeps_the_stores()
    {
        var rig = new FeedRig();
        await rig.CatalogAsync(FeedRig.Store("s1"), FeedRig.Store("s2"));
        rig.Time.Advance(TimeSpan.FromDays(1));

        // The empty answer is accepted, so that the watch keeps using blocking queries and sees at once when a store is back.
        Assert.Equal(WatchVerdict.Believed, await rig.CatalogAsync());
        Assert.Equal(2, rig.Router.Stores.Count);
        Assert.Contains("no longer lists any mail-store", Assert.Single(rig.Catalog.Problems).Text, StringComparison.Ordinal);
        Assert.Single(rig.Log.Warnings);

        // A fresh Consul knows only the stores that have registered again so far.
        await rig.CatalogAsync(FeedRig.Store("s1"));
        Assert.Equal(2, rig.Router.Stores.Count);
        Assert.Contains("Consul no longer lists s2", Assert.Single(rig.Catalog.Problems).Text, StringComparison.Ordinal);
        await rig.CatalogAsync(FeedRig.Store("s1"), FeedRig.Store("s2"));
        Assert.Empty(rig.Catalog.Problems);
    }

    [Theory]
    [InlineData("tls", "tls1.3")]
    [InlineData("login", "root")]
    [InlineData("proxy", "v1")]
    [InlineData("imap", "imap")]
    [InlineData("imap", "65536")]
    [InlineData("imap", "0")]
    [InlineData("imap", "-143")]
    public async Task Bad_metadata_keeps_the_last_good_settings_but_not_the_last_state(string key, string value)
    {
        var rig = new FeedRig();
        await rig.CatalogAsync(FeedRig.Store("s1", meta: [("imap", "143"), ("tls", "implicit")]));
        var meta = new Dictionary<string, string> { ["imap"] = "144", ["tls"] = "none", [key] = value };
        await rig.CatalogAsync(FeedRig.Store("s1", "critical", meta: [.. meta.Select(m => (m.Key, m.Value))]), FeedRig.Store("new", meta: (key, value)));

        var store = Assert.Single(rig.Router.View.Stores.Values);
        Assert.Equal((143, StoreTlsMode.Implicit, StoreState.Offline), (store.Ports[StoreService.Imap], store.Tls, store.State));
        Assert.Equal(2, rig.Log.Warnings.Count(w => w.Contains(value, StringComparison.Ordinal)));
    }

    [Theory]
    [InlineData("v2", StoreProxyHeader.V2)]
    [InlineData("none", StoreProxyHeader.None)]
    [InlineData(null, StoreProxyHeader.None)]
    public async Task Only_stores_that_ask_for_it_get_a_proxy_header(string? proxy, StoreProxyHeader expected)
    {
        var rig = new FeedRig();
        await rig.CatalogAsync(FeedRig.Store("s1", meta: proxy is null ? [("imap", "143")] : [("imap", "143"), ("proxy", proxy)]));
        Assert.Equal(expected, rig.Router.View.Stores["s1"].ProxyHeader);
    }

    [Theory]
    [InlineData("bad id")]
    [InlineData("")]
    [InlineData("../s")]
    public async Task An_invalid_id_is_not_a_store(string id)
    {
        var rig = new FeedRig();
        await rig.CatalogAsync(FeedRig.Store(id), FeedRig.Store("s1"));
        Assert.Equal(["s1"], rig.Router.View.Stores.Keys);
    }

    [Theory]
    [InlineData("a b")]
    [InlineData("x\r\nCONNECT")]
    public async Task An_invalid_address_is_not_a_store(string address)
    {
        var rig = new FeedRig();
        await rig.CatalogAsync(FeedRig.Store("s1", address: address));
        Assert.Empty(rig.Router.View.Stores);
    }

    [Fact]
    public async Task Instances_of_one_id_on_several_nodes_are_one_store_with_several_addresses()
    {
        var rig = new FeedRig();
        await rig.CatalogAsync(
            FeedRig.On("b", FeedRig.Store("s1", "passing", "10.0.0.2"), weight: 3), FeedRig.On("a", FeedRig.Store("s1", "critical", "10.0.0.1")),
            FeedRig.On("c", FeedRig.Store("s1", "warning", "10.0.0.3")));
        var store = Assert.Single(rig.Router.Stores);
        Assert.Equal(
            ("10.0.0.2", StoreState.Online, "10.0.0.1: check service:s1 critical: said so; 10.0.0.3: check service:s1 warning: said so"),
            (store.Address, store.State, store.StateDetail));
        Assert.Equal(
            [("10.0.0.2", 3, false), ("10.0.0.1", 1, true), ("10.0.0.3", 1, false)],
            store.Candidates.Select(candidate => (candidate.Address, candidate.Weight, candidate.IsOut)));
        Assert.Empty(rig.Log.Warnings);
    }

    [Fact]
    public async Task A_store_is_offline_when_all_its_addresses_are_and_its_users_return_gradually()
    {
        var rig = new FeedRig();
        await rig.CatalogAsync(FeedRig.On("a", FeedRig.Store("s1", "critical", "10.0.0.1")), FeedRig.On("b", FeedRig.Store("s1", "critical", "10.0.0.2")));
        var store = Assert.Single(rig.Router.Stores);
        Assert.Equal(StoreState.Offline, store.State);
        Assert.Contains("10.0.0.1: check", store.StateDetail, StringComparison.Ordinal);
        Assert.Contains("10.0.0.2: check", store.StateDetail, StringComparison.Ordinal);
        Assert.True(store.Health.IsCalm);

        await rig.CatalogAsync(FeedRig.On("a", FeedRig.Store("s1", "critical", "10.0.0.1")), FeedRig.On("b", FeedRig.Store("s1", "passing", "10.0.0.2")));
        var back = Assert.Single(rig.Router.Stores);
        Assert.Equal((StoreState.Online, "10.0.0.2"), (back.State, back.Address));
        Assert.Same(store.Health, back.Health);
        Assert.False(back.Health.IsCalm);
    }

    [Fact]
    public async Task A_store_that_is_no_longer_listed_is_used_for_an_hour()
    {
        var rig = new FeedRig { SingleKey = (200, "[]") };
        await rig.CatalogAsync(FeedRig.Store("s1"), FeedRig.Store("s2"));
        await rig.CatalogAsync(FeedRig.Store("s1"));
        rig.Time.Advance(VanishedStores.KeptFor - TimeSpan.FromSeconds(1));
        await rig.Catalog.ReadAsync(default, CancellationToken.None);
        Assert.Equal(StoreState.Online, rig.Router.View.Stores["s2"].State);
        Assert.True(rig.Router.View.Stores["s2"].Candidates[0].MayDial(StoreService.Imap));

        // Nothing changes in Consul. But s2 has now been unlisted for an hour, so the next query removes it.
        rig.Time.Advance(TimeSpan.FromSeconds(1));
        await rig.Catalog.ReadAsync(default, CancellationToken.None);
        Assert.Equal(["s1"], rig.Router.View.Stores.Keys);
        Assert.Empty(rig.Catalog.Problems);
    }

    [Fact]
    public async Task A_silent_agent_does_not_take_a_store_offline()
    {
        var rig = new FeedRig();
        await rig.CatalogAsync(Silent(FeedRig.Store("s1")));
        var store = Assert.Single(rig.Router.Stores);
        Assert.Equal(StoreState.Online, store.State);
        Assert.True(store.Candidates[0].MayDial(StoreService.Imap));
        Assert.Contains("Consul agent is silent", store.StateDetail, StringComparison.Ordinal);

        await rig.CatalogAsync(Silent(FeedRig.Store("s1", "critical")));
        Assert.Equal(StoreState.Offline, Assert.Single(rig.Router.Stores).State);
    }

    [Fact]
    public async Task With_several_addresses_those_with_a_silent_agent_are_not_used()
    {
        var rig = new FeedRig();
        await rig.CatalogAsync(Silent(FeedRig.On("a", FeedRig.Store("s1", address: "10.0.0.1"))), FeedRig.On("b", FeedRig.Store("s1", address: "10.0.0.2")));
        Assert.Equal(
            ["10.0.0.2"],
            Assert.Single(rig.Router.Stores).Candidates.Where(candidate => candidate.MayDial(StoreService.Imap)).Select(candidate => candidate.Address));
    }

    private static ServiceHealth Silent(ServiceHealth store) =>
        store with { Checks = [.. store.Checks, new HealthCheck { CheckId = "serfHealth", Status = "critical", Output = "Agent not live or unreachable" }] };

    [Fact]
    public async Task The_health_of_an_address_is_kept_as_long_as_it_is_listed()
    {
        var rig = new FeedRig();
        await rig.CatalogAsync(FeedRig.On("a", FeedRig.Store("s1", address: "10.0.0.1")), FeedRig.On("b", FeedRig.Store("s1", address: "10.0.0.2")));
        var before = rig.Router.View.Stores["s1"].Candidates[0].For(StoreService.Imap)!;
        await rig.CatalogAsync(FeedRig.On("a", FeedRig.Store("s1", address: "10.0.0.1"), weight: 2));
        Assert.Same(before, rig.Router.View.Stores["s1"].Candidates[0].For(StoreService.Imap));

        await rig.CatalogAsync(FeedRig.On("a", FeedRig.Store("s1", address: "10.0.0.3")));
        Assert.True(before.IsRetired);
        await rig.CatalogAsync(FeedRig.On("a", FeedRig.Store("s1", address: "10.0.0.1")));
        Assert.NotSame(before, rig.Router.View.Stores["s1"].Candidates[0].For(StoreService.Imap));
    }

    [Fact]
    public async Task An_address_with_other_tls_or_an_address_twice_is_left_out_with_a_warning()
    {
        var rig = new FeedRig();
        await rig.CatalogAsync(
            FeedRig.On("a", FeedRig.Store("s1", address: "10.0.0.1")),
            FeedRig.On("b", FeedRig.Store("s1", address: "10.0.0.2", meta: [("imap", "143"), ("tls", "none")])),
            FeedRig.On("c", FeedRig.Store("s1", address: "10.0.0.1")));
        Assert.Equal(["10.0.0.1"], rig.Router.View.Stores["s1"].Candidates.Select(candidate => candidate.Address));
        Assert.Contains(rig.Log.Warnings, warning => warning.Contains("on node b differs from that on node a", StringComparison.Ordinal));
        Assert.Contains(rig.Log.Warnings, warning => warning.Contains("node c is ignored", StringComparison.Ordinal));
    }

    [Fact]
    public async Task An_invalid_or_missing_slot_table_leaves_the_last_one_in_use()
    {
        var rig = new FeedRig();
        await rig.SlotsAsync(FeedRig.Pair("mp/slots", Table));
        await rig.SlotsAsync(FeedRig.Pair("mp/slots", "{}", 6));
        Assert.Equal("s1", rig.Router.View.Slots!.StoreOf(1));
        Assert.Contains("mp/slots", Assert.Single(rig.Log.Warnings), StringComparison.Ordinal);

        Assert.Equal(WatchVerdict.Doubted, await rig.SlotsAsync(null));
        for (var part = 1; part < 4; part++)
        {
            rig.Time.Advance(DisappearanceGuard.ConfirmAfter / 4);
            Assert.Equal(WatchVerdict.Doubted, await rig.SlotsAsync(null));
        }

        Assert.NotNull(rig.Router.View.Slots);
        rig.Time.Advance(DisappearanceGuard.ConfirmAfter / 4);
        Assert.Equal(WatchVerdict.Believed, await rig.SlotsAsync(null));
        Assert.Null(rig.Router.View.Slots);
    }
}
