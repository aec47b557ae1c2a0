using MailProxy.Routing.Rules;
using Xunit;

namespace MailProxy.Routing.Tests.Feed;

public sealed class SlotFeedTests
{
    private const string Table = """{"count":4,"ranges":[{"from":0,"to":3,"store":"s1"}]}""";

    [Theory]
    [InlineData("""{"count":5,"ranges":[{"from":0,"to":4,"store":"s1"}]}""", "its count is 5, the current one 4")]
    [InlineData("""{"count":5,"countWas":3,"ranges":[{"from":0,"to":4,"store":"s1"}]}""", "its count is 5, the current one 4")]
    [InlineData("""{"count":8,"countWas":4,"ranges":[{"from":0,"to":3,"store":"s1"}]}""", "4 slots have no store, the first is 4")]
    [InlineData("""{"count":3,"ranges":[{"from":0,"to":3,"store":"s1"}]}""", "not within 0-2")]
    [InlineData("""{"count":4,"ranges":[{"from":0,"to":2,"store":"s1"}]}""", "1 slots would lose their store, the first is 3 of s1")]
    [InlineData("""{"count":4,"ranges":[]}""", "4 slots would lose their store")]
    [InlineData("""{"count":4,"ranges":[{"from":0,"to":2,"store":"s1"},{"from":2,"to":3,"store":"s2"}]}""", "slot 2 is given to s1 and to s2")]
    [InlineData("", "empty")]
    public async Task An_implausible_table_is_refused_and_the_last_one_stays_in_use(string value, string why)
    {
        var rig = await LoadedAsync();
        await rig.SlotsAsync(FeedRig.Pair("mp/slots", Table));
        await rig.SlotsAsync(FeedRig.Pair("mp/slots", value, 6));
        Assert.Equal((4, 5UL), (rig.Router.View.Slots!.Count, rig.Slots.Applied));
        Assert.Equal("s1", rig.Router.Route("a@x", null).StoreId);
        var problem = Assert.Single(rig.Slots.Problems).Text;
        Assert.Contains(why, problem, StringComparison.Ordinal);
        Assert.Contains("the last good table stays in use", problem, StringComparison.Ordinal);
        Assert.Single(rig.Log.Warnings);

        await rig.SlotsAsync(FeedRig.Pair("mp/slots", Table, 7));
        Assert.Empty(rig.Slots.Problems);
        Assert.Equal(7UL, rig.Slots.Applied);
    }

    [Fact]
    public async Task A_new_count_is_accepted_with_the_old_one_beside_it()
    {
        var rig = await LoadedAsync();
        await rig.SlotsAsync(FeedRig.Pair("mp/slots", Table));
        await rig.SlotsAsync(FeedRig.Pair("mp/slots", """{"count":8,"countWas":4,"ranges":[{"from":0,"to":7,"store":"s2"}]}""", 6));
        Assert.Equal("s2", rig.Router.Route("a@x", null).StoreId);
        Assert.Empty(rig.Slots.Problems);

        // A node that was down when the number of slots changed misses the first table with the new number. So the node must also accept the new number in a
        // later table.
        var next = rig.Router.View.Slots!.With([new SlotMove(0, "s2", "s1")]);
        Assert.Null(SlotChange.CountProblem(4, next));
    }

    [Fact]
    public async Task A_new_node_refuses_an_invalid_table()
    {
        var rig = await LoadedAsync();
        await rig.SlotsAsync(FeedRig.Pair("mp/slots", """{"count":4,"ranges":[{"from":0,"to":4,"store":"s1"}]}"""));
        var decision = rig.Router.Route("a@x", null);
        Assert.Equal((RouteOutcome.NoRoute, RouteReason.Slot), (decision.Outcome, decision.Reason));
        Assert.Contains("0-4 is not within 0-3", decision.Detail, StringComparison.Ordinal);
        Assert.Contains("temporary failure", Assert.Single(rig.Slots.Problems).Text, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("\"s-1\"", 4095, false)]
    [InlineData("\"s-1\"", 4, true)]
    [InlineData("null", 4095, true)]
    public async Task A_new_node_refuses_a_table_that_the_running_proxies_refuse(string session, int count, bool isTaken)
    {
        var rig = await LoadedAsync();
        var value = Convert.ToBase64String(System.Text.Encoding.UTF8.GetBytes($$"""{"version":"1","slotCount":{{count}}}"""));
        rig.SingleKey = (200, $$"""[{"Key":"mp/proxies/p1","Value":"{{value}}","Session":{{session}}}]""");
        await rig.SlotsAsync(FeedRig.Pair("mp/slots", Table));
        Assert.Equal(isTaken, rig.Router.Route("a@x", null).Outcome == RouteOutcome.Routed);
        Assert.Equal(isTaken ? 0 : 1, rig.Slots.Problems.Count());
    }

    private static async Task<FeedRig> LoadedAsync()
    {
        var rig = new FeedRig();
        await rig.PinsAsync();
        await rig.CatalogAsync(FeedRig.Store("s1"), FeedRig.Store("s2"));
        return rig;
    }
}
