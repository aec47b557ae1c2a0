using MailProxy.Routing.Catalog;
using MailProxy.Routing.Consul;
using MailProxy.Routing.Consul.Client;
using MailProxy.Routing.Consul.Client.Model;
using MailProxy.Routing.Consul.Feeds;
using MailProxy.Routing.Consul.Watch;
using MailProxy.Routing.Rules;
using Xunit;

namespace MailProxy.Routing.Tests.Feed;

public sealed class PinFeedTests
{
    [Fact]
    public async Task An_invalid_value_affects_only_its_user_and_is_logged_once()
    {
        var rig = new FeedRig();
        for (var i = 0; i < 3; i++)
        {
            await rig.PinsAsync(FeedRig.Pair("mp/users/a@x", "store-1"), FeedRig.Pair("mp/users/b@x", "no store!"));
        }

        Assert.Equal(["a@x"], rig.Router.View.Pins.Keys);
        Assert.Contains("mp/users/b@x", Assert.Single(rig.Log.Warnings), StringComparison.Ordinal);
        Assert.Contains("mp/users/b@x", Assert.Single(rig.Pins.Problems).Text, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("{\"store\":\"s1\",}")]
    [InlineData("{\"store\":\"s1\"} // moved")]
    [InlineData("{\"store\":\"s1\",\"store\":\"s2\"}")]
    [InlineData("s1 # moved")]
    [InlineData("")]
    public async Task A_user_with_an_invalid_pin_has_no_route_on_any_node(string value)
    {
        var (knew, starts) = (new FeedRig(), new FeedRig());
        await knew.PinsAsync(FeedRig.Pair("mp/users/a@x", "s1", 5));
        foreach (var rig in new[] { knew, starts })
        {
            await rig.CatalogAsync(FeedRig.Store("s1"), FeedRig.Store("s2"));
            await rig.SlotsAsync(null);
            await rig.PinsAsync(FeedRig.Pair("mp/users/a@x", value, 6));
            var decision = rig.Router.Route("a@x", "s2");
            Assert.Equal((RouteOutcome.NoRoute, null, RouteReason.Pin), (decision.Outcome, decision.StoreId, decision.Reason));
            Assert.StartsWith("cannot be used: ", rig.Router.Explain("a@x", "s2")[0].Says, StringComparison.Ordinal);

            await rig.PinsAsync(FeedRig.Pair("mp/users/a@x", "s2", 7));
            Assert.Equal("s2", rig.Router.Route("a@x", "s1").StoreId);
            Assert.Empty(rig.Pins.Problems);
        }
    }

    [Fact]
    public async Task A_key_with_capitals_or_blanks_counts_unless_the_correct_key_exists()
    {
        var rig = new FeedRig();
        await rig.PinsAsync(
            FeedRig.Pair("mp/users/", ""), FeedRig.Pair("mp/users/Bob@x ", "s1"), FeedRig.Pair("mp/users/Carol@x", "s1"),
            FeedRig.Pair("mp/users/carol@x", "s2"), FeedRig.Pair("mp/users/a/../b@x", "s1"));
        Assert.Equal(
            [("a/../b@x", "s1"), ("bob@x", "s1"), ("carol@x", "s2")],
            rig.Router.View.Pins.OrderBy(pin => pin.Key, StringComparer.Ordinal).Select(pin => (pin.Key, pin.Value.Store)));
        Assert.Contains("mp/users/Carol@x", Assert.Single(rig.Log.Warnings), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("münchen.example", "xn--mnchen-3ya.example")]
    [InlineData("xn--mnchen-3ya.example", "münchen.example")]
    public async Task A_key_counts_for_both_forms_of_a_domain_with_umlauts(string written, string known)
    {
        var rig = new FeedRig();
        await rig.CatalogAsync(FeedRig.Store("s1"), FeedRig.Store("s2"));
        await rig.SlotsAsync(null);
        await rig.PinsAsync();
        List<RouteChange> changes = [];
        rig.Router.Changed += changes.Add;
        await rig.PinsAsync(FeedRig.Pair($"mp/users/a@{written}", "s1"), FeedRig.Pair($"mp/users/b@{written}", "s1,"));
        await rig.DomainsAsync(FeedRig.Pair($"mp/domains/{written}", "s2"));
        Assert.Equal("s1", rig.Router.Route($"a@{known}", "s2").StoreId);
        Assert.Equal(RouteOutcome.NoRoute, rig.Router.Route($"b@{known}", "s2").Outcome);
        Assert.Equal("s2", rig.Router.Route($"c@{known}", null).StoreId);
        Assert.True(changes[0].Concerns($"a@{known}"));

        // If there are keys for both forms of the domain, the form that the directory uses wins.
        await rig.PinsAsync(FeedRig.Pair($"mp/users/a@{written}", "s1"), FeedRig.Pair($"mp/users/a@{known}", "s2"));
        Assert.Equal("s2", rig.Router.Route($"a@{known}", null).StoreId);
    }

    [Fact]
    public async Task An_invalid_domain_key_keeps_the_last_value_and_gives_no_route_on_a_new_node()
    {
        var (knew, starts) = (new FeedRig(), new FeedRig());
        await knew.DomainsAsync(FeedRig.Pair("mp/domains/x", "s1", 5));
        foreach (var rig in new[] { knew, starts })
        {
            await rig.PinsAsync();
            await rig.CatalogAsync(FeedRig.Store("s1"), FeedRig.Store("s2"));
            await rig.SlotsAsync(FeedRig.Pair("mp/slots", """{"count":1,"ranges":[{"from":0,"to":0,"store":"s2"}]}"""));
            await rig.DomainsAsync(FeedRig.Pair("mp/domains/x", "s1,", 6));
            Assert.Contains("mp/domains/x", Assert.Single(rig.Feeds[1].Problems).Text, StringComparison.Ordinal);
        }

        Assert.Equal("s1", knew.Router.Route("a@x", null).StoreId);
        Assert.Equal((RouteOutcome.NoRoute, RouteReason.Domain), (starts.Router.Route("a@x", null).Outcome, starts.Router.Route("a@x", null).Reason));
        Assert.Equal("s2", starts.Router.Route("a@y", null).StoreId);
    }

    [Fact]
    public async Task An_invalid_store_state_keeps_the_last_one_or_takes_the_store_offline()
    {
        var rig = new FeedRig();
        await rig.CatalogAsync(FeedRig.Store("s1"), FeedRig.Store("s2"));
        await rig.StatesAsync(FeedRig.Pair("mp/stores/s1", "drain", 5));
        await rig.StatesAsync(FeedRig.Pair("mp/stores/s1", "{drain}", 6), FeedRig.Pair("mp/stores/s2", "{offline}", 6));
        Assert.Equal((StoreState.Draining, StoreState.Offline), (rig.Router.View.Stores["s1"].State, rig.Router.View.Stores["s2"].State));
        Assert.Contains("cannot be read", rig.Router.View.Stores["s2"].StateDetail, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Writes_to_other_keys_do_not_change_the_applied_index()
    {
        var rig = new FeedRig();
        await rig.Pins.TakeAsync(new ConsulAnswer<IReadOnlyList<KvPair>>([], 5), CancellationToken.None);
        await rig.Pins.TakeAsync(new ConsulAnswer<IReadOnlyList<KvPair>>([], 9), CancellationToken.None);
        Assert.Equal(5UL, rig.Pins.Applied);
        await rig.Pins.TakeAsync(new ConsulAnswer<IReadOnlyList<KvPair>>([FeedRig.Pair("mp/users/a@x", "s1", 12)], 12), CancellationToken.None);
        Assert.Equal(12UL, rig.Pins.Applied);
        await rig.Pins.TakeAsync(new ConsulAnswer<IReadOnlyList<KvPair>>([FeedRig.Pair("mp/users/a@x", "s1\n", 15)], 15), CancellationToken.None);
        Assert.Equal(15UL, rig.Pins.Applied);
        await rig.Pins.TakeAsync(new ConsulAnswer<IReadOnlyList<KvPair>>([], 16), CancellationToken.None);
        Assert.Equal(16UL, rig.Pins.Applied);
    }

    [Fact]
    public async Task Keys_and_ids_forge_no_log_lines()
    {
        var rig = new FeedRig();
        await rig.PinsAsync(FeedRig.Pair("mp/users/a@x\n2026-01-01 forged", "store-1"));
        await rig.CatalogAsync(FeedRig.Store("s\r\nforged"), FeedRig.Store("s1", meta: ("tls", "\u001b[2J")));
        Assert.Equal(3, rig.Log.Warnings.Count);
        Assert.All(rig.Log.Warnings, w => Assert.DoesNotContain(w, char.IsControl));
    }

    [Fact]
    public async Task An_unchanged_answer_raises_no_change()
    {
        var rig = new FeedRig();
        await rig.PinsAsync(FeedRig.Pair("mp/users/a@x", "store-1", 5));
        var changes = 0;
        rig.Router.Changed += _ => changes++;
        await rig.PinsAsync(FeedRig.Pair("mp/users/a@x", "store-1\n", 6));
        Assert.Equal(0, changes);
        await rig.PinsAsync(FeedRig.Pair("mp/users/a@x", "store-2", 7));
        Assert.Equal(1, changes);
    }

    [Fact]
    public async Task A_change_names_the_users_whose_pins_changed()
    {
        var rig = new FeedRig();
        await LoadAsync(rig);
        List<RouteChange> changes = [];
        rig.Router.Changed += changes.Add;
        await rig.PinsAsync(
            FeedRig.Pair("mp/users/stays@x", "store-1"), FeedRig.Pair("mp/users/moves@x", "store-2"), FeedRig.Pair("mp/users/new@x", "store-1"));
        Assert.Equal(["gone@x", "moves@x", "new@x"], Assert.Single(changes).Users!.Order(StringComparer.Ordinal));
        Assert.True(changes[0].Concerns("gone@x"));
        Assert.False(changes[0].Concerns("stays@x"));
    }

    [Fact]
    public async Task A_change_of_stores_concerns_no_user_and_one_of_domains_or_slots_all()
    {
        var rig = new FeedRig();
        await LoadAsync(rig);
        List<RouteChange> changes = [];
        rig.Router.Changed += changes.Add;
        await rig.CatalogAsync(FeedRig.Store("s1"), FeedRig.Store("s2"));
        Assert.Empty(changes[^1].Users!);
        rig.Router.Publish(view => view with { Domains = new Dictionary<string, string> { ["x"] = "s1" } }, RouteChange.Anybody);
        Assert.True(changes[^1].Concerns("anybody@x"));
    }

    [Fact]
    public async Task The_first_load_concerns_all_users()
    {
        var rig = new FeedRig();
        List<RouteChange> changes = [];
        rig.Router.Changed += changes.Add;
        await rig.PinsAsync(FeedRig.Pair("mp/users/a@x", "store-1"));
        await rig.CatalogAsync(FeedRig.Store("s1"));
        Assert.All(changes, change => Assert.Null(change.Users));
        Assert.Equal(2, changes.Count);
    }

    [Fact]
    public async Task A_failing_listener_does_not_stop_the_others()
    {
        var rig = new FeedRig();
        var heard = false;
        rig.Router.Changed += _ => throw new InvalidOperationException("listener");
        rig.Router.Changed += _ => heard = true;
        await rig.PinsAsync(FeedRig.Pair("mp/users/a@x", "store-1"));
        Assert.True(heard);
    }

    private static async Task LoadAsync(FeedRig rig)
    {
        await rig.PinsAsync(
            FeedRig.Pair("mp/users/stays@x", "store-1"), FeedRig.Pair("mp/users/moves@x", "store-1"), FeedRig.Pair("mp/users/gone@x", "store-1"));
        await rig.CatalogAsync(FeedRig.Store("s1"));
        rig.Router.Publish(view => view with { Loaded = ViewParts.All }, RouteChange.Anybody);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(DisappearanceGuard.Many - 1)]
    public async Task A_few_missing_entries_are_dropped_at_once(int count)
    {
        var rig = new FeedRig();
        await rig.PinsAsync(Pins(count));
        Assert.Equal(WatchVerdict.Believed, await rig.PinsAsync());
        Assert.Empty(rig.Router.View.Pins);
    }

    [Fact]
    public async Task Many_missing_entries_are_dropped_only_after_a_while()
    {
        var rig = new FeedRig();
        await rig.PinsAsync(Pins(DisappearanceGuard.Many));
        Assert.Equal(WatchVerdict.Doubted, await rig.PinsAsync());
        Assert.Equal(DisappearanceGuard.Many, rig.Router.View.Pins.Count);
        Assert.Contains("pins", Assert.Single(rig.Pins.Problems).Text, StringComparison.Ordinal);

        for (var seconds = 1; seconds < DisappearanceGuard.ConfirmAfter.TotalSeconds; seconds++)
        {
            rig.Time.Advance(TimeSpan.FromSeconds(1));
            Assert.Equal(WatchVerdict.Doubted, await rig.PinsAsync());
        }

        rig.Time.Advance(TimeSpan.FromSeconds(1));
        Assert.Equal(WatchVerdict.Believed, await rig.PinsAsync());
        Assert.Empty(rig.Router.View.Pins);
        Assert.Empty(rig.Pins.Problems);
    }

    // If Consul loses its data, an operator might stop Consul, restart it later, and then import a backup. The proxy must keep its routes until the import.
    [Fact]
    public async Task While_Consul_is_away_missing_entries_are_not_dropped()
    {
        var rig = new FeedRig();
        await rig.PinsAsync(Pins(DisappearanceGuard.Many));
        await rig.PinsAsync();
        rig.Time.Advance(TimeSpan.FromHours(1));
        Assert.Equal(WatchVerdict.Doubted, await rig.PinsAsync());
        Assert.Equal(DisappearanceGuard.Many, rig.Router.View.Pins.Count);
    }

    [Fact]
    public async Task Entries_that_come_back_were_never_dropped()
    {
        var rig = new FeedRig();
        await rig.PinsAsync(Pins(DisappearanceGuard.Many));
        await rig.PinsAsync();
        await rig.PinsAsync(Pins(DisappearanceGuard.Many));
        Assert.Empty(rig.Pins.Problems);
        rig.Time.Advance(DisappearanceGuard.ConfirmAfter);
        Assert.Equal(WatchVerdict.Doubted, await rig.PinsAsync());
    }

    [Fact]
    public async Task Entries_that_the_acl_hides_stay_in_use()
    {
        var rig = new FeedRig { SingleKey = (403, "Permission denied") };
        var first = await Assert.ThrowsAsync<ConsulException>(async () => await rig.PinsAsync());
        Assert.Equal(ConsulFault.Denied, first.Fault);
        Assert.NotNull(rig.Router.Unreadiness);

        await rig.PinsAsync(Pins(1));
        rig.Time.Advance(DisappearanceGuard.ConfirmAfter * 2);
        await Assert.ThrowsAsync<ConsulException>(async () => await rig.PinsAsync());
        Assert.Single(rig.Router.View.Pins);
    }

    [Fact]
    public async Task Hidden_entries_stay_in_use_and_deleted_ones_do_not()
    {
        var rig = new FeedRig();
        await rig.PinsAsync(Pins(20));
        rig.SingleKey = (403, "Permission denied");
        await Assert.ThrowsAsync<ConsulException>(async () => await rig.PinsAsync(Pins(3)));
        Assert.Equal(20, rig.Router.View.Pins.Count);

        rig.SingleKey = (404, "");
        Assert.Equal(WatchVerdict.Believed, await rig.PinsAsync(Pins(3)));
        Assert.Equal(3, rig.Router.View.Pins.Count);
    }

    [Fact]
    public async Task A_deleted_pin_with_an_unusual_key_does_not_stop_the_watch()
    {
        var rig = new FeedRig();
        await rig.PinsAsync(FeedRig.Pair("mp/users/a/../b@x", "store-1"));
        Assert.Equal(WatchVerdict.Believed, await rig.PinsAsync());
        Assert.Empty(rig.Router.View.Pins);
    }

    [Fact]
    public async Task A_key_that_is_back_at_once_was_not_deleted()
    {
        var rig = new FeedRig();
        await rig.PinsAsync(Pins(2));
        rig.SingleKey = (200, """[{"Key":"mp/users/u1@x","Value":"c3RvcmUtMQ=="}]""");
        Assert.Equal(WatchVerdict.Doubted, await rig.PinsAsync(Pins(1)));
        Assert.Equal(2, rig.Router.View.Pins.Count);
    }

    private static KvPair[] Pins(int count) => [.. Enumerable.Range(0, count).Select(i => FeedRig.Pair($"mp/users/u{i}@x", "store-1"))];
}
