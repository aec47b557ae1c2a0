using MailProxy.MoveApi;
using MailProxy.Store.Engine;
using MailProxy.Store.Moves;
using MailProxy.Testing;
using Microsoft.Extensions.Time.Testing;
using Xunit;
using static MailProxy.Store.Tests.Engine.TestStore;

namespace MailProxy.Store.Tests.Moves;

/// <summary>Tests the cleanup of inactive (staged) copies. Such a copy stays behind if a move is undone while the target store cannot be reached.</summary>
public sealed class StagedSweepTests : TwoStores
{
    private const string Move = "m-1";
    private static readonly FenceTarget ToTarget = new("store-2", "store-2.test", 143, 110, 24);
    private static readonly TimeSpan Keep = new MoveOptions().StagedKeep;

    private readonly FakeTimeProvider _time = new(DateTimeOffset.UtcNow);

    protected override TimeProvider Clock => _time;

    public override async ValueTask InitializeAsync()
    {
        await base.InitializeAsync();
        await Source.Store.DeliverAsync("first", Alice);
        await Target.PullWellAsync(Alice, Move, Source);
    }

    [Fact]
    public async Task A_staged_copy_without_a_move_is_deleted_after_StagedKeep()
    {
        _time.Advance(Keep - TimeSpan.FromSeconds(1));
        Assert.Equal(0, await SweepAsync());
        await Target.RestartAsync();
        _time.Advance(TimeSpan.FromSeconds(1));
        Assert.Equal(1, await SweepAsync());
        Assert.Null((await StateAsync()).Staged);
        await Target.Store.Engine.DrainGarbageAsync();
        Assert.Equal(0, Target.Store.StoredLinks());
        await Target.Store.DeliverAsync("a user of this store", Alice);
    }

    [Fact]
    public async Task Every_pull_restarts_the_time_of_a_staged_copy()
    {
        _time.Advance(Keep - TimeSpan.FromSeconds(1));
        await Target.PullWellAsync(Alice, Move, Source);
        _time.Advance(TimeSpan.FromSeconds(2));
        Assert.Equal(0, await SweepAsync());
        Assert.NotNull((await StateAsync()).Staged);
    }

    [Fact]
    public async Task A_staged_copy_stays_while_the_source_fences_the_user_for_this_move()
    {
        var hold = (await Source.Client.HoldAsync(Alice, new HoldRequest(Move, 60), Stop)).Hold!;
        await Target.PullWellAsync(Alice, Move, Source);
        await Source.Client.FenceAsync(Alice, new FenceRequest(Move, hold, ToTarget), Stop);
        _time.Advance(Keep * 10);
        Assert.Equal(0, await SweepAsync());
        await Target.Client.ActivateAsync(Alice, new ActivateRequest(Move, hold), Stop);
        await using var inbox = await Target.Store.MailboxAsync(Alice);
        Assert.Single(inbox.Snapshot.Messages);
    }

    [Fact]
    public async Task A_staged_copy_stays_while_the_source_does_not_answer()
    {
        await Source.DisposeAsync();
        _time.Advance(Keep * 2);
        Assert.Equal(0, await SweepAsync());
        Assert.Equal(Move, (await StateAsync()).Staged?.Move);
        Source = await MoveNode.OpenAsync("store-1", _time);
    }

    [Fact]
    public async Task The_store_searches_for_old_staged_copies_by_itself()
    {
        Target.Moves.Start();
        for (var hours = 0; hours < 30 && (await StateAsync()).Staged is not null; hours++)
        {
            _time.Advance(TimeSpan.FromHours(1));
            await Pace.PauseAsync(20);
        }

        // The fake clock is not advanced any more, so only a sweep that has already begun can remove the copy.
        await Eventually.TrueAsync(async () => (await StateAsync()).Staged is null);

        Assert.Null((await StateAsync()).Staged);
    }

    private Task<int> SweepAsync() => Target.Moves.DropStaleCopiesAsync(Stop);

    private Task<UserMoveState> StateAsync() => Target.Client.GetAsync(Alice, Stop);
}
