using CsCheck;
using MailProxy.Moves.Bulk;
using MailProxy.Routing.Rules;
using Microsoft.Extensions.Time.Testing;

namespace MailProxy.Moves.Tests.Plans;

public sealed class PlanningTests
{
    [Fact]
    public void Batches_have_at_most_the_allowed_users_and_contain_every_slot() =>
        (from counts in Gen.Int[0, 9].Array[0, 50]
         from most in Gen.Int[1, 20]
         select (counts, most)).Sample(test =>
        {
            var moves = test.counts.Select((_, slot) => new SlotMove(slot, "store-1", "store-2")).ToList();
            var batches = SlotBatches.Of(moves, slot => test.counts[slot], test.most).ToList();
            Assert.Equal(moves, batches.SelectMany(batch => batch));
            Assert.All(batches, batch => Assert.True(batch.Count == 1 || batch.Sum(move => test.counts[move.Slot]) <= test.most));
            Assert.All(batches.Zip(batches.Skip(1)),
                two => Assert.True(two.First.Sum(move => test.counts[move.Slot]) + test.counts[two.Second[0].Slot] > test.most));
        });

    [Fact]
    public void Users_are_spread_by_weight_and_size()
    {
        var users = Enumerable.Range(0, 90).Select(number => ($"user{number}", (number % 10) * 100_000_000L)).ToList();
        var homes = TargetSpread.Spread(users, new Dictionary<string, int> { ["store-2"] = 2, ["store-3"] = 1, ["store-4"] = 0 });
        long Sum(string store) => users.Where(user => homes[user.Item1] == store).Sum(user => user.Item2);
        Assert.Equal(90, homes.Count);
        Assert.InRange((double)Sum("store-2") / Sum("store-3"), 1.9, 2.1);
        Assert.Equal(0, Sum("store-4"));
    }

    [Fact]
    public void The_estimate_follows_octets_and_users()
    {
        Assert.Null(new Estimate(10, 100, 0, 0, 0, TimeSpan.FromSeconds(5)).Remaining);
        Assert.Equal(TimeSpan.FromSeconds(30), new Estimate(4, 0, 1, 0, 0, TimeSpan.FromSeconds(10)).Remaining);
        Assert.Equal(TimeSpan.Zero, new Estimate(4, 10, 3, 1, 5, TimeSpan.FromSeconds(10)).Remaining);

        // The first user had 90 MB, and the move took ten seconds. The one remaining user has 190 MB.
        Assert.Equal(TimeSpan.FromSeconds(20), new Estimate(2, 280_000_000, 1, 0, 90_000_000, TimeSpan.FromSeconds(10)).Remaining);
        Assert.Equal((2, 6.0), (new Estimate(4, 0, 1, 1, 0, TimeSpan.FromSeconds(10)).Left, new Estimate(4, 0, 1, 1, 0, TimeSpan.FromSeconds(10)).PerMinute));
    }

    [Fact]
    public async Task Moves_begin_at_even_intervals_until_the_command_is_interrupted()
    {
        var time = new FakeTimeProvider();
        using var finish = new CancellationTokenSource();
        var pace = new Pace(60, time);
        Assert.True(await pace.NextAsync(finish.Token, CancellationToken.None));
        var second = pace.NextAsync(finish.Token, CancellationToken.None);
        var third = pace.NextAsync(finish.Token, CancellationToken.None);
        time.Advance(TimeSpan.FromMilliseconds(999));
        Assert.False(second.IsCompleted);
        time.Advance(TimeSpan.FromMilliseconds(1));
        Assert.True(await second);
        Assert.False(third.IsCompleted);
        await finish.CancelAsync();
        Assert.False(await third);
        Assert.False(await pace.NextAsync(finish.Token, CancellationToken.None));
    }

    [Fact]
    public async Task Without_a_rate_moves_begin_at_once()
    {
        var pace = new Pace(0, new FakeTimeProvider());
        for (var number = 0; number < 100; number++)
        {
            Assert.True(await pace.NextAsync(CancellationToken.None, CancellationToken.None));
        }
    }
}
