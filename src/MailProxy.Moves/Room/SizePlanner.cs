namespace MailProxy.Moves.Room;

/// <summary>Chooses whole slots that go from the fullest store to the emptiest.</summary>
internal static class SizePlanner
{
    // A store is left alone while it is no more than a twentieth fuller than the mean, so that a timer does not move users to and fro.
    private const double Band = 1.05;

    /// <param name="budget">The most octets to move.</param>
    public static IReadOnlyList<SlotMove> Plan(IReadOnlyList<StoreLoad> stores, long budget)
    {
        var mean = stores.Sum(store => (double)store.Octets) / Math.Max(1, stores.Sum(store => (double)store.Capacity));
        var lack = stores.ToDictionary(store => store.Id, store => Math.Min(store.Free, (mean * store.Capacity) - store.Octets));
        var moves = new List<SlotMove>();
        var givers = stores.Where(store => store.Octets > Band * mean * store.Capacity);
        foreach (var giver in givers.OrderByDescending(store => (double)store.Octets / store.Capacity))
        {
            var excess = giver.Octets - (mean * giver.Capacity);
            foreach (var (slot, octets) in giver.Slots.Where(slot => slot.Value > 0).OrderByDescending(slot => slot.Value).ThenBy(slot => slot.Key))
            {
                var (taker, room) = lack.MaxBy(store => store.Value);
                if (octets <= Math.Min(budget, Math.Min(excess, room)))
                {
                    moves.Add(new(slot, giver.Id, taker));
                    (budget, excess, lack[taker]) = (budget - octets, excess - octets, room - octets);
                }
            }
        }

        return moves;
    }
}

/// <param name="Octets">The mail of the users who live there. Old copies do not count, because no move makes them fewer.</param>
/// <param name="Slots">The octets of the users whom each of the store's slots sends there.</param>
internal sealed record StoreLoad(string Id, long Octets, long Capacity, long Free, IReadOnlyDictionary<int, long> Slots);
