using MailProxy.Runtime;
using Microsoft.Extensions.Time.Testing;
using Xunit;

namespace MailProxy.Routing.Tests;

public sealed class TurnQueueTests
{
    private static readonly TimeSpan Minute = TimeSpan.FromMinutes(1);

    private readonly FakeTimeProvider _time = new();

    // The server takes the distance for each request, and then works on one at a time.
    [Theory]
    [InlineData(2, 1, 7)]
    [InlineData(10, 1, 31)]
    [InlineData(1, 800, 12)]
    [InlineData(1, 4_000, 50)]
    public async Task A_storm_keeps_the_server_busy_and_its_answers_quick(int workMilliseconds, int distanceMilliseconds, int withinSeconds)
    {
        const int Requests = 3_000;
        var queue = new TurnQueue(32, Requests, _time);
        var waiting = Enumerable.Range(0, Requests).Select(_ => queue.WaitAsync(Minute, () => false, default)).ToList();
        var (atServer, next, free, slowest, now) = (new Queue<(Turn Turn, int Due)>(), 0, 0, 0, 0);
        for (; next < Requests || atServer.Count > 0; now++)
        {
            for (; next < Requests && waiting[next].IsCompleted; next++)
            {
                free = Math.Max(free, now + distanceMilliseconds) + workMilliseconds;
                atServer.Enqueue(((await waiting[next])!.Value, free));
                slowest = Math.Max(slowest, free - now);
            }

            _time.Advance(TimeSpan.FromMilliseconds(1));
            while (atServer.TryPeek(out var first) && first.Due <= now)
            {
                atServer.Dequeue().Turn.End(isAnswered: true);
            }
        }

        Assert.InRange(slowest - distanceMilliseconds, 0, 1_000);
        Assert.InRange(now, 0, withinSeconds * 1_000);
    }

    [Fact]
    public async Task Requests_that_hang_keep_nobody_out_for_long_and_give_nothing_back_twice()
    {
        var queue = new TurnQueue(1, 10, _time);
        Assert.True(queue.TryTake(_time.GetTimestamp(), out var hung));
        var next = queue.WaitAsync(Minute, () => false, default);
        _time.Advance(TimeSpan.FromSeconds(1.9));
        Assert.False(next.IsCompleted);
        _time.Advance(TimeSpan.FromSeconds(1.5));
        Assert.NotNull(await next);
        hung.End(isAnswered: false);
        Assert.False(queue.TryTake(_time.GetTimestamp(), out _));
    }

    [Fact]
    public async Task Whoever_has_gone_or_waited_too_long_or_finds_the_queue_full_gets_no_turn()
    {
        var (queue, isGone) = (new TurnQueue(1, 4, _time), false);
        using var stop = new CancellationTokenSource();
        queue.TryTake(_time.GetTimestamp(), out var first);
        var (cancelled, late) = (queue.WaitAsync(Minute, () => false, stop.Token), queue.WaitAsync(TimeSpan.FromSeconds(1), () => false, default));
        var (gone, patient) = (queue.WaitAsync(Minute, () => isGone, default), queue.WaitAsync(Minute, () => false, default));
        Assert.Null(await queue.WaitAsync(Minute, () => false, default));
        await stop.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => cancelled);
        _time.Advance(TimeSpan.FromSeconds(1));
        Assert.Null(await late);
        isGone = true;
        first.End(isAnswered: false);
        Assert.Null(await gone);
        Assert.NotNull(await patient);
    }
}
