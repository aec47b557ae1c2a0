using MailProxy.MoveApi;
using MailProxy.Store.Engine;
using MailProxy.Testing;
using Xunit;
using static MailProxy.Store.Tests.Engine.TestStore;

namespace MailProxy.Store.Tests.Moves;

/// <summary>What the store tells <c>locate</c>, and the steps that mend.</summary>
public abstract class HoldingsTests(EngineKind engine) : TwoStores(engine)
{
    [Fact]
    public async Task The_pages_list_live_old_and_staged_mail_once_and_create_nothing()
    {
        var many = Enumerable.Range(0, 1_001).Select(number => $"u{number:0000}@example.org").ToArray();
        await Task.WhenAll(many.Select(user => Target.Store.Engine.OpenUserAsync(user, Stop).AsTask()));
        await Source.Store.DeliverAsync("twelve chars", Alice);
        await Source.Store.DeliverAsync("x", "zed@example.org");
        await MoveAsync(Alice);
        await Target.PullWellAsync("zed@example.org", "m-2", Source);
        Assert.Equal(new("nobody@example.org"), await Target.Client.HoldingAsync("nobody@example.org", Stop));

        var first = await Target.Client.ListHoldingsAsync("", Stop);
        var second = await Target.Client.ListHoldingsAsync(first.Next!, Stop);
        var old = (await Source.Client.ListHoldingsAsync("", Stop)).Users[0];

        Assert.Null(second.Next);
        Assert.Equal([Alice, .. many, "zed@example.org"], first.Users.Concat(second.Users).Select(holding => holding.User));
        Assert.Equal((null, 1), (second.Users[^1].Own, second.Users[^1].Staged?.Messages));
        Assert.Equal(first.Users[0] with { RefersTo = "store-2", Arrival = null, Departure = "m-1" }, old);
        Assert.Equal("m-1", first.Users[0].Arrival);
        Assert.True(old is { Own: { Messages: 1, Octets: 12, Newest: not null }, Inbox.UidNext: 2 });
    }

    [Fact]
    public async Task Empty_mailboxes_give_way_to_a_move()
    {
        await Source.Store.DeliverAsync("the real mail", Alice);
        await Target.Store.Engine.OpenUserAsync(Alice, Stop);
        Assert.True(await Target.Client.GetAsync(Alice, Stop) is { HasMail: true, BlocksArrival: false });

        await MoveAsync(Alice);

        Assert.Equal(await MailDump.OfAsync(Target.Store, Alice), await ReopenedAsync(Target));
        await using var inbox = await Target.Store.MailboxAsync(Alice);
        Assert.Equal("the real mail", await ContentAsync(inbox, 1));
    }

    [Fact]
    public async Task An_erasure_needs_a_hold_sets_all_aside_and_lasts()
    {
        await Source.Store.DeliverAsync("closed", Alice);
        Assert.True((await Assert.ThrowsAsync<StoreMoveException>(() => Source.Client.EraseAsync(Alice, "erase", Stop))).IsConflict);
        await Source.Client.HoldAsync(Alice, new("erase", 600), Stop);

        var result = await Source.Client.EraseAsync(Alice, "erase", Stop);
        await Source.RestartAsync();

        Assert.True(result is { Messages: 1, Files: [{ Messages: 1, IsDoubtful: true }] });
        Assert.Contains("closed", await File.ReadAllTextAsync(result.Files[0].Path, Stop), StringComparison.Ordinal);
        Assert.Empty((await Source.Client.ListHoldingsAsync("", Stop)).Users);
    }

    [Fact]
    public async Task A_request_that_a_proxy_passes_on_for_a_user_is_refused()
    {
        using var http = new HttpClient { BaseAddress = new(Source.Address) };
        http.DefaultRequestHeaders.Add("X-MailProxy-User", Alice);

        var refusal = await Assert.ThrowsAsync<StoreMoveException>(() => new StoreMoveClient(http).ListHoldingsAsync("", Stop));

        Assert.Equal(RefusalCodes.NotTrusted, refusal.Code);
    }

    private static async Task<string> ReopenedAsync(MoveNode node)
    {
        await node.RestartAsync();
        return await MailDump.OfAsync(node.Store, Alice);
    }

    private async Task MoveAsync(string user)
    {
        var hold = (await Source.Client.HoldAsync(user, new("m-1", 600), Stop)).Hold!;
        await Target.PullWellAsync(user, "m-1", Source);
        await Source.Client.FenceAsync(user, new("m-1", hold, new("store-2", "localhost", 143, null, null)), Stop);
        await Target.Client.ActivateAsync(user, new("m-1", hold), Stop);
    }

    public sealed class Heap() : HoldingsTests(EngineKind.Heap);

    public sealed class Maildir() : HoldingsTests(EngineKind.Maildir);

    [Trait(Tier.Name, Tier.Servers)]
    public sealed class Database() : HoldingsTests(EngineKind.Database);
}
