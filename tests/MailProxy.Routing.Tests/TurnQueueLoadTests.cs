using System.Net;
using MailProxy.Runtime;
using Microsoft.Extensions.Time.Testing;
using Xunit;

namespace MailProxy.Routing.Tests;

/// <summary>A queue in front of simulated servers. Times are in milliseconds.</summary>
public sealed class TurnQueueLoadTests
{
    private const int Tick = 10;

    private readonly FakeTimeProvider _time = new();
    private readonly Random _random = new(1);
    private int _now;
    private int _freeAt;

    [Theory]
    [InlineData(33, 2_000, 2_000)]
    [InlineData(2, 2_000, 2_000)]
    [InlineData(0, 1_500, 1_500)]
    [InlineData(0, 10, 4_000)]
    [InlineData(33, 5_000, 5_000, 5_000)]
    [InlineData(70, 8_000, 8_000)]
    public async Task Answers_that_are_slow_by_nature_do_not_jam_the_queue(int quickPercent, int shortest, int longest, int longestWait = 1_000)
    {
        var before = Requests(200, 0, 25, Anybody, () => 10);
        var uneven = Requests(2_400, 5_000, 25, Anybody, () => _random.Next(100) < quickPercent ? 10 : _random.Next(shortest, longest));
        await RunAsync([.. before, .. uneven]);
        Assert.InRange(uneven.TakeLast(800).Max(request => request.Waited), 0, longestWait);
    }

    [Fact]
    public async Task A_server_that_becomes_slow_by_nature_during_a_storm_gets_its_limit_back()
    {
        var storm = Requests(3_000, 0, 0, Anybody, () => _now < 1_000 ? 200 : 2_000);
        await RunAsync(storm);
        Assert.InRange(_now, 0, 45_000);
    }

    // The last rows last long enough to show a measure that creeps upwards.
    [Theory]
    [InlineData(33, 10, 2_000)]
    [InlineData(0, 20, 1_500)]
    [InlineData(0, 70, 5_000)]
    public async Task Answers_that_get_slower_with_the_load_hold_the_limit_down(int quickPercent, int work, int slowest)
    {
        var storm = Requests(2_000, 0, work / 2, Anybody, () => _random.Next(100) < quickPercent ? 10 : OneAtATime(work));
        await RunAsync(storm);
        Assert.InRange(storm.Max(request => request.Took), 0, slowest);
    }

    [Theory]
    [InlineData(500)]
    [InlineData(1_900)]
    public async Task The_first_answers_of_a_cold_server_are_no_measure(int warmsUpUntil)
    {
        _freeAt = warmsUpUntil;
        var storm = Requests(3_000, 0, 0, Anybody, () => OneAtATime(10));
        await RunAsync(storm);
        Assert.InRange(storm.Skip(64).Max(request => request.Took), 0, 1_000);
    }

    [Theory]
    [InlineData("locked", "192.0.2.1", "198.51.100.#")]
    [InlineData("locked", "192.0.2.1", "192.0.2.1")]
    [InlineData("locked", "192.0.2.#", "198.51.100.1")]
    [InlineData("locked#", "192.0.2.1", "198.51.100.1")]
    [InlineData("locked#", "2001:db8::#", "2001:db8:0:1::1")]
    [InlineData("locked#", "::ffff:192.0.2.1", "::ffff:192.0.2.2")]
    public async Task The_slow_requests_of_one_user_or_address_hold_nobody_up(string user, string from, string othersFrom)
    {
        var script = Requests(500, 0, 0, number => AskerOf(user, from, number), () => 10_000);
        script.ForEach(request => request.IsAnswered = false);
        var others = Requests(1_000, 4_000, 10, number => AskerOf("user#", othersFrom, number), () => 20);
        await RunAsync([.. script, .. others]);
        Assert.InRange(others.Max(request => request.Waited), 0, 100);
    }

    [Fact]
    public async Task A_user_does_not_wait_behind_all_that_a_stranger_sends_in_her_name()
    {
        var stranger = Requests(500, 0, 0, number => AskerOf("alice", "192.0.2.1", number), () => 10_000);
        var own = Requests(1, 4_000, 0, number => AskerOf("alice", "192.0.2.2", number), () => 20);
        await RunAsync([.. stranger, .. own]);
        Assert.InRange(own[0].Waited, 0, 3_000);
    }

    [Theory]
    [InlineData("user#")]
    [InlineData("alice")]
    public async Task One_address_gets_all_turns_that_are_free(string user)
    {
        await RunAsync(Requests(2_000, 0, 0, number => AskerOf(user, "192.0.2.1", number), () => 500));
        Assert.InRange(_now, 0, 5_000);
    }

    [Theory]
    [InlineData("script", "192.0.2.#")]
    [InlineData("user#", "192.0.2.1")]
    public void One_user_or_address_cannot_fill_the_queue(string user, string from)
    {
        var queue = new TurnQueue(1, 100, _time);
        for (var number = 0; number < 200; number++)
        {
            _ = WaitAsync(queue, AskerOf(user, from, number));
        }

        Assert.False(WaitAsync(queue, AskerOf("bob", "198.51.100.1", 0)).IsCompleted);
        Assert.Equal(91, queue.Waiting);
    }

    private static Task<Turn?> WaitAsync(TurnQueue queue, Asker asker) => queue.WaitAsync(asker, TimeSpan.FromHours(1), () => false, default);

    private static Asker Anybody(int number) => AskerOf("user#", "203.0.113.#", number);

    private static Asker AskerOf(string user, string from, int number) => new(
        user.Replace("#", $"{number}", StringComparison.Ordinal),
        IPAddress.Parse(from.Replace("#", $"{number % 200}", StringComparison.Ordinal)));

    private static List<Request> Requests(int count, int first, int apart, Func<int, Asker> asker, Func<int> serve) =>
        [.. Enumerable.Range(0, count).Select(number => new Request(first + (number * apart), asker(number), serve))];

    private int OneAtATime(int work)
    {
        _freeAt = Math.Max(_freeAt, _now) + work;
        return _freeAt - _now;
    }

    private async Task RunAsync(List<Request> requests)
    {
        var queue = new TurnQueue(32, 10_000, _time);
        var coming = new Queue<Request>(requests);
        var waiting = new List<(Request Request, Task<Turn?> Turn)>();
        var atServer = new PriorityQueue<(Request Request, Turn Turn), int>();
        while (coming.Count + waiting.Count + atServer.Count > 0)
        {
            while (coming.TryPeek(out var next) && next.ComesAt <= _now)
            {
                var isFree = queue.TryTake(_time.GetTimestamp(), out var free);
                waiting.Add((coming.Dequeue(), isFree ? Task.FromResult<Turn?>(free) : WaitAsync(queue, next.Asker)));
            }

            while (waiting.Count > queue.Waiting)
            {
                var index = waiting.FindIndex(one => one.Turn.IsCompleted);
                var (request, turn) = waiting[index];
                waiting.RemoveAt(index);
                (request.Waited, request.Took) = (_now - request.ComesAt, request.Serve());
                atServer.Enqueue((request, (await turn)!.Value), _now + request.Took);
            }

            _now += Tick;
            _time.Advance(TimeSpan.FromMilliseconds(Tick));
            while (atServer.TryPeek(out var done, out var due) && due <= _now)
            {
                atServer.Dequeue().Turn.End(done.Request.IsAnswered);
            }
        }
    }

    private sealed record Request(int ComesAt, Asker Asker, Func<int> Serve)
    {
        public bool IsAnswered { get; set; } = true;

        public int Waited { get; set; }

        public int Took { get; set; }
    }
}
