using MailProxy.MoveApi;
using MailProxy.Store.Engine;
using MailProxy.Store.Engine.Database;
using MailProxy.Store.Tests.Moves;
using Xunit;
using static MailProxy.Store.Tests.Engine.TestStore;

namespace MailProxy.Store.Tests.Sieve;

public sealed class SieveMoveTests : TwoStores
{
    private const string Move = "m-1";

    [Fact]
    public async Task Scripts_and_answered_senders_move_with_the_user_and_are_purged_with_the_mail()
    {
        await using var relay = new MockRelay();
        Source.Store.Options.Sieve = Target.Store.Options.Sieve = relay.Options;
        await Source.Store.SetScriptAsync("discard;");
        await Target.PullWellAsync(Alice, Move, Source);
        await Source.Store.SetScriptAsync("fileinto 'Junk'; vacation 'away';");
        await Source.Store.FilterAsync();

        var hold = (await Source.Client.HoldAsync(Alice, new HoldRequest(Move, 60), Stop)).Hold!;
        await Target.PullWellAsync(Alice, Move, Source);
        await Source.Client.FenceAsync(Alice, new FenceRequest(Move, hold, new FenceTarget("store-2", "store-2.test", 143, 110, 24)), Stop);
        await Target.Client.ActivateAsync(Alice, new ActivateRequest(Move, hold), Stop);
        await Target.Store.FilterAsync();
        Assert.Equal(("Junk, Junk", 1), (await Target.Store.PlacesAsync(), relay.Taken.Count));

        await Source.Client.PurgeLeftBehindAsync(Alice, new(Move, await new StoreMailReader(Target.Client, Alice).DigestAsync(Stop)), Stop);
        Assert.Equal(0, Source.Store.Rows(StoreTable.Sieve));
    }

    [Fact]
    public async Task Nothing_is_redirected_for_a_user_who_is_being_moved()
    {
        await using var relay = new MockRelay();
        Source.Store.Options.Sieve = relay.Options;
        await Source.Store.SetScriptAsync("redirect 'bob@example.net';");
        await Source.Client.HoldAsync(Alice, new HoldRequest(Move, 60), Stop);

        Assert.Equal(StoreFaultKind.UserHeld, (await Assert.ThrowsAsync<StoreFaultException>(() => Source.Store.FilterAsync())).Kind);
        Assert.Empty(relay.Taken);
    }
}
