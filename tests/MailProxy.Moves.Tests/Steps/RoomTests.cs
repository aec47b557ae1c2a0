using MailProxy.Moves.Bulk;
using MailProxy.Moves.Room;
using MailProxy.Routing.Catalog;

namespace MailProxy.Moves.Tests.Steps;

public sealed class RoomTests
{
    [Theory]
    [InlineData("500G", 500L << 30)]
    [InlineData("4t", 4L << 40)]
    [InlineData("1024", 1024L)]
    [InlineData("", null)]
    [InlineData("G", null)]
    [InlineData("-1G", null)]
    [InlineData("1.5T", null)]
    [InlineData("9000P", null)]
    public void A_size_has_digits_and_at_most_one_letter(string text, long? octets) => Assert.Equal(octets, StoreUpkeep.OctetsOf(text));

    [Theory]
    [InlineData("22:00-05:00", "23:30", 330)]
    [InlineData("22:00-05:00", "04:59", 1)]
    [InlineData("22:00-05:00", "05:00", 0)]
    [InlineData("1:00-05:00", "00:30", 0)]
    public void A_window_may_span_midnight(string window, string now, int minutes) => Assert.Equal(
        TimeSpan.FromMinutes(minutes), TimeWindow.Parse(window)!.Left(DateTimeOffset.UnixEpoch + TimeSpan.Parse(now, CultureInfo.InvariantCulture)));

    [Fact]
    public void A_plan_by_size_keeps_the_budget_and_the_room_and_makes_no_store_fuller_than_the_mean()
    {
        var (random, planned) = (new Random(35), 0);
        for (var round = 0; round < 500; round++)
        {
            var stores = Enumerable.Range(0, random.Next(1, 6)).Select(store =>
            {
                var slots = Enumerable.Range(store * 100, random.Next(30)).ToDictionary(slot => slot, _ => (long)random.Next(100));
                var free = random.Next(2_000);
                return new StoreLoad($"s{store}", slots.Values.Sum(), slots.Values.Sum() + free + 1, free, slots);
            }).ToDictionary(store => store.Id);
            var (budget, mean) = (random.Next(1_000), stores.Values.Sum(store => (double)store.Octets) / stores.Values.Sum(store => store.Capacity));
            var moves = SizePlanner.Plan([.. stores.Values], budget).Select(move => (move.To, Octets: stores[move.From!].Slots[move.Slot])).ToList();
            planned += moves.Count;
            Assert.InRange(moves.Sum(move => move.Octets), 0, budget);
            foreach (var (taker, taken) in moves.GroupBy(move => move.To).Select(group => (stores[group.Key], group.Sum(move => move.Octets))))
            {
                Assert.InRange(taken, 1, Math.Min(taker.Free, (mean * taker.Capacity) - taker.Octets + 0.01));
            }
        }

        Assert.NotEqual(0, planned);
    }
}
