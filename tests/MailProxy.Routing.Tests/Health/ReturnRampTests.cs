using System.Collections.Frozen;
using MailProxy.Routing.Catalog;
using MailProxy.Routing.Health;
using Microsoft.Extensions.Time.Testing;
using Xunit;

namespace MailProxy.Routing.Tests.Health;

public sealed class ReturnRampTests : IDisposable
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(20);

    private readonly FakeTimeProvider _time = new();
    private readonly StoreHealthOptions _options = new() { ReturnLogins = 10, ReturnTime = TimeSpan.FromSeconds(10), ReturnWaiting = 500 };
    private readonly StoreHealthMonitor _monitor;
    private readonly StoreNode _store = new(
        "s1", "10.0.0.1", new Dictionary<StoreService, int> { [StoreService.Imap] = 143 }.ToFrozenDictionary(), StoreTlsMode.None, null, StoreState.Online);

    public ReturnRampTests() => _monitor = new StoreHealthMonitor(_options, new RecordingLogger(), _time, new Random(1));

    public void Dispose() => _monitor.Dispose();

    [Fact]
    public void Logins_do_not_wait_at_a_store_that_was_never_down()
    {
        var turns = Enter(1_000);
        Assert.All(turns, turn => Assert.True(turn.IsCompletedSuccessfully));
        Assert.True(_store.Health.IsCalm);
    }

    [Fact]
    public async Task Of_two_hundred_logins_ten_begin_and_the_number_doubles_each_second()
    {
        _store.Health.MarkBack();
        var turns = Enter(200);
        Assert.Equal((10, 190), (turns.Count(turn => turn.IsCompleted), _store.Health.Waiting));
        foreach (var expected in new[] { 20, 40, 80, 160, 200 })
        {
            _time.Advance(TimeSpan.FromSeconds(1));
            Assert.Equal(200 - expected, _store.Health.Waiting);
            await Task.WhenAll(turns.Take(expected)).WaitAsync(Patience);
        }
    }

    [Fact]
    public async Task A_finished_login_lets_the_next_one_begin()
    {
        _store.Health.MarkBack();
        var turns = Enter(200);
        for (var through = 0; through < 190; through++)
        {
            (await turns[through]).Dispose();
            await turns[10 + through].WaitAsync(Patience);
            Assert.Equal(189 - through, _store.Health.Waiting);
        }
    }

    [Fact]
    public async Task After_the_ramp_logins_do_not_wait()
    {
        _store.Health.MarkBack();
        var turns = Enter(500);
        _time.Advance(_options.ReturnTime);
        await Task.WhenAll(turns).WaitAsync(Patience);
        Assert.True(_store.Health.IsCalm);
        Assert.True(Enter(1)[0].IsCompletedSuccessfully);
    }

    [Fact]
    public async Task A_cancelled_login_leaves_the_queue()
    {
        _store.Health.MarkBack();
        var turns = Enter(10);
        using var impatient = new CancellationTokenSource();
        var waits = _monitor.EnterAsync(_store, impatient.Token).AsTask();
        var behind = Enter(1);
        await impatient.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => waits);
        Assert.Equal(1, _store.Health.Waiting);
        (await turns[0]).Dispose();
        Assert.False((await behind[0]).IsRefused);
        Assert.Equal(0, _store.Health.Waiting);
    }

    [Fact]
    public async Task A_full_queue_refuses_logins()
    {
        _options.ReturnWaiting = 3;
        _store.Health.MarkBack();
        var turns = Enter(14);
        Assert.True((await turns[13]).IsRefused);
        Assert.Equal(3, _store.Health.Waiting);
        Assert.All(turns.Take(10), turn => Assert.True(turn.IsCompletedSuccessfully));
    }

    [Fact]
    public void A_second_outage_starts_the_ramp_again()
    {
        _store.Health.MarkBack();
        Enter(20);
        _time.Advance(TimeSpan.FromSeconds(5));
        Assert.Equal(0, _store.Health.Waiting);
        _store.Health.MarkBack();
        Enter(20);
        Assert.Equal(10, _store.Health.Waiting);
    }

    // The number of admitted logins rises slowly, for two reasons. All proxies send logins to the server at the same time, and the server already has other
    // users.
    [Fact]
    public async Task A_server_takes_over_users_one_by_one_for_two_seconds()
    {
        var turns = Enter(50, At("mail-1"));
        Assert.Equal((1, 49), (turns.Count(turn => turn.IsCompleted), _store.Health.Waiting));
        Assert.True(Enter(1, At("mail-2"))[0].IsCompletedSuccessfully);
        foreach (var expected in new[] { 1, 2, 4, 8, 16, 32 })
        {
            _time.Advance(TimeSpan.FromSeconds(1));
            Assert.Equal(50 - expected, _store.Health.Waiting);
            await Task.WhenAll(turns.Take(expected)).WaitAsync(Patience);
        }

        Assert.True(_store.Health.IsCalm);
    }

    [Fact]
    public async Task The_next_takeover_begins_with_one_login_again()
    {
        var turns = Enter(3, At("mail-1"));
        foreach (var turn in turns)
        {
            (await turn.WaitAsync(Patience)).Dispose();
        }

        _time.Advance(TimeSpan.FromSeconds(5));
        Enter(3, At("mail-1"));
        Assert.Equal(2, _store.Health.Waiting);
    }

    private StoreNode At(string server) => _store with { Server = server };

    private Task<ReturnTurn>[] Enter(int count, StoreNode? store = null) =>
        [.. Enumerable.Range(0, count).Select(_ => _monitor.EnterAsync(store ?? _store, CancellationToken.None).AsTask())];
}
