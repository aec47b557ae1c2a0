using System.Text;
using MailProxy.MoveApi;
using MailProxy.Store.Engine;
using MailProxy.Store.Engine.Transfer;
using MailProxy.Store.Http;
using MailProxy.Store.Tests.Engine;
using MailProxy.Store.Tests.Moves;
using Xunit;
using static MailProxy.Store.Tests.Engine.TestStore;
using static MailProxy.Store.Tests.Repair.Faults;

namespace MailProxy.Store.Tests.Care;

/// <summary>Restores of backups whose users have moved, or that the store refuses in part.</summary>
public sealed class RestoreTests
{
    private static readonly FenceTarget Elsewhere = new("store-2", "store-2.test", 143, null, 24);

    [Theory]
    [InlineData("held", "is being moved")]
    [InlineData("fenced", "lives at store-2")]
    [InlineData("staged", "is being moved")]
    public async Task A_user_whom_the_store_refuses_is_named_once_and_holds_up_nobody(string state, string words)
    {
        await using var store = await OpenAsync();
        await (state switch
        {
            "held" => HoldAsync(store, Bob),
            "fenced" => FenceAsync(store, Bob),
            _ => store.Engine.Moves.BeginStageAsync(Bob, "m-1", "http://store-2.test", "store-1", Stop),
        });

        var counts = await ImportAsync(store, [.. Of(Alice), .. Of(Bob), .. Of(Carol)]);

        Assert.Contains($"{Bob} {words}", Assert.Single(counts.Problems), StringComparison.Ordinal);
        Assert.Equal(("inbox", "sent", "inbox"), (await TokensAsync(store), await TokensAsync(store, Alice, "Sent"), await TokensAsync(store, Carol)));
    }

    [Fact]
    public async Task A_user_who_is_put_on_hold_meanwhile_holds_up_nobody()
    {
        await using var store = await OpenAsync();
        var counts = new TransferCounts();

        await new MailDesk(store.Engine, ownsEngine: false).ImportAsync(ItemsAsync(), counts, Stop);

        Assert.Contains(Alice, Assert.Single(counts.Problems), StringComparison.Ordinal);
        Assert.Equal((2, "inbox"), (counts.Messages, await TokensAsync(store, Bob)));

        async IAsyncEnumerable<MailItem> ItemsAsync()
        {
            foreach (var item in Of(Alice).Concat(Of(Bob)))
            {
                await (item is MailboxItem { User: Alice, Name: "Sent" } ? HoldAsync(store, Alice) : Task.CompletedTask);
                yield return item;
            }
        }
    }

    [Theory]
    [InlineData(Alice, "a//b")]
    [InlineData("no address", "INBOX")]
    public async Task A_name_that_the_store_cannot_use_costs_only_its_mailbox(string user, string mailbox)
    {
        await using var store = await OpenAsync();

        var counts = await ImportAsync(store, [new MailboxItem(user, mailbox, SpecialUse.None, 7, 2), Message("lost"), .. Of(Alice)]);

        Assert.Contains($"{user}, {mailbox}: ", Assert.Single(counts.Problems), StringComparison.Ordinal);
        Assert.Equal((2, "inbox"), (counts.Messages, await TokensAsync(store)));
    }

    [Fact]
    public async Task The_mail_of_a_user_who_has_moved_since_becomes_an_old_copy()
    {
        await using var store = await OpenAsync();
        var departure = new Departure("m-1", Elsewhere);

        var counts = await ImportAsync(store, [.. Of(Alice, departure), .. Of(Bob), .. Of(Carol, departure)]);

        await store.ReopenAsync();
        Assert.Equal((2, 6, 0), (counts.OldCopies, counts.Messages, counts.Problems.Count));
        Assert.Equal("inbox", await TokensAsync(store, Bob));
        foreach (var user in new[] { Alice, Carol })
        {
            Assert.Equal(Elsewhere, Assert.Throws<StoreFaultException>(() => store.Engine.MustServe(user)).Referral);
            Assert.Equal(2, store.Engine.Moves.UserList.Weigh(user).Messages);
        }
    }

    [Fact]
    public async Task A_user_whom_the_store_was_serving_is_not_fenced()
    {
        await using var store = await OpenAsync();
        await store.DeliverAllAsync("live");

        var counts = await ImportAsync(store, Of(Alice, new("m-1", Elsewhere)));

        Assert.Contains("is still served here", Assert.Single(counts.Problems), StringComparison.Ordinal);
        Assert.Equal((0, "live inbox"), (counts.OldCopies, await TokensAsync(store)));
    }

    [Fact]
    public async Task A_store_tells_others_who_has_come_and_gone_but_tells_no_user()
    {
        await using var source = await MoveNode.OpenAsync("store-1");
        await using var target = await MoveNode.OpenAsync("store-2");
        await source.Store.DeliverAsync("text", Alice, Bob, Carol);
        var hold = await HoldAsync(source.Store, Alice);
        await target.PullWellAsync(Alice, "m-1", source);
        await FenceAsync(source.Store, Alice);
        await target.Client.ActivateAsync(Alice, new("m-1", hold), Stop);
        await FenceAsync(source.Store, Carol);
        using var http = new HttpClient();

        Assert.Equal([new(Alice, "m-1", HasLeft: false)], (await MovedUsers.TryReadAsync(http, new(target.Address), Stop))!.Values);
        var first = MovedUsers.ReadPage(source.Store.Engine.Parts, "", most: 1);
        var rest = MovedUsers.ReadPage(source.Store.Engine.Parts, first.Next!, most: 2);
        Assert.Equal([new(Alice, "m-1", HasLeft: true), new(Carol, "m-1", HasLeft: true)], first.Users.Concat(rest.Users));
        Assert.Null(rest.Next);

        http.DefaultRequestHeaders.Add(StoreHttpServer.UserHeader, Bob);
        Assert.Null(await MovedUsers.TryReadAsync(http, new(target.Address), Stop));
    }

    private static async Task<string> HoldAsync(TestStore store, string user)
    {
        await store.Engine.Moves.HoldAsync(user, "m-1", TimeSpan.FromMinutes(5), Stop);
        return store.Engine.Parts.Gate.Hold(user)!.Id;
    }

    private static async Task FenceAsync(TestStore store, string user) =>
        await store.Engine.Moves.FenceAsync(user, new("m-1", await HoldAsync(store, user), Elsewhere), Stop);

    private static MessageItem Message(string token) =>
        new(1, MessageFlags.None, [], DateTimeOffset.UnixEpoch) { Content = new MemoryStream(Encoding.ASCII.GetBytes(Mail(token))) };

    private static MailItem[] Of(string user, Departure? departure = null) =>
    [
        new MailboxItem(user, "INBOX", SpecialUse.None, 5, 2) { Departure = departure }, Message("inbox"),
        new MailboxItem(user, "Sent", SpecialUse.None, 6, 2) { Departure = departure }, Message("sent"),
        new SubscriptionsItem(user, ["Sent"]),
    ];

    private static async Task<TransferCounts> ImportAsync(TestStore store, MailItem[] items)
    {
        await using var server = DeskServer.TryStart(store.Engine)!;
        await using var desk = (await DeskClient.TryConnectAsync(store.Data, Stop))!;
        var counts = new TransferCounts();
        await desk.ImportAsync(items.ToAsyncEnumerable(), counts, Stop);
        return counts;
    }
}
