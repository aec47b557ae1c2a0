namespace MailProxy.Routing.Rules;

/// <summary>Plans which slots (groups of users) get another store. The same table and weights always give the same plan.</summary>
public static class SlotPlanner
{
    /// <summary>
    /// Gives each store its share of the slots with as few moves as possible. The share is (number of slots) * weight / (sum of all weights), rounded up or
    /// down. A store loses all its slots if its weight is 0 or missing. In the result, every slot has a store. The moves are sorted by slot.
    /// </summary>
    /// <exception cref="ArgumentException">No store has a weight above 0.</exception>
    public static IReadOnlyList<SlotMove> Rebalance(SlotTable table, IReadOnlyDictionary<string, int> weights) =>
        Assign(table, Quotas(table, weights), isGiver: _ => true);

    /// <summary>Moves all slots away from one store. Each slot goes to the store that has the fewest slots for its weight.</summary>
    /// <param name="weights">The weights of the other stores. At least one weight is above 0.</param>
    /// <exception cref="ArgumentException">No store has a weight above 0.</exception>
    public static IReadOnlyList<SlotMove> Evacuate(SlotTable table, string store, IReadOnlyDictionary<string, int> weights)
    {
        var takers = Takers(weights).Where(taker => taker.Key != store).ToList();
        RequireSome(takers);
        var quotas = table.Counts().ToDictionary(StringComparer.Ordinal);
        for (var left = quotas.GetValueOrDefault(store); left > 0; left--)
        {
            var least = takers.MinBy(taker => (quotas.GetValueOrDefault(taker.Key) + 1.0) / taker.Value).Key;
            quotas[least] = quotas.GetValueOrDefault(least) + 1;
        }

        quotas[store] = 0;
        return Assign(table, quotas, isGiver: owner => owner == store);
    }

    // Each store keeps its first slots, up to its share. Neighbouring slots move to the same store if possible, so that the table has few ranges.
    private static List<SlotMove> Assign(SlotTable table, Dictionary<string, int> quotas, Func<string?, bool> isGiver)
    {
        var left = quotas.ToDictionary(StringComparer.Ordinal);
        var given = new List<int>();
        for (var slot = 0; slot < table.Count; slot++)
        {
            var owner = table.StoreOf(slot);
            if (owner is not null && left.GetValueOrDefault(owner) > 0)
            {
                left[owner]--;
            }
            else if (isGiver(owner))
            {
                given.Add(slot);
            }
        }

        var takers = left.Where(quota => quota.Value > 0).OrderBy(quota => quota.Key, StringComparer.Ordinal)
            .SelectMany(quota => Enumerable.Repeat(quota.Key, quota.Value));
        return [.. given.Zip(takers, (slot, taker) => new SlotMove(slot, table.StoreOf(slot), taker))];
    }

    // Computes each store's share of the slots, rounded down. Rounding leaves some slots over. They go first to stores that already have more than their share,
    // so that fewer slots move.
    private static Dictionary<string, int> Quotas(SlotTable table, IReadOnlyDictionary<string, int> weights)
    {
        var takers = Takers(weights).ToList();
        RequireSome(takers);
        var sum = takers.Sum(taker => (long)taker.Value);
        var counts = table.Counts();
        var quotas = takers.ToDictionary(taker => taker.Key, taker => (int)(table.Count * (long)taker.Value / sum), StringComparer.Ordinal);
        var more = takers
            .Select(taker => (taker.Key, Part: table.Count * (long)taker.Value % sum))
            .Where(taker => taker.Part > 0)
            .OrderByDescending(taker => counts.GetValueOrDefault(taker.Key) > quotas[taker.Key])
            .ThenByDescending(taker => taker.Part)
            .ThenBy(taker => taker.Key, StringComparer.Ordinal)
            .Take(table.Count - quotas.Values.Sum())
            .ToList();
        more.ForEach(taker => quotas[taker.Key]++);
        return quotas;
    }

    private static IEnumerable<KeyValuePair<string, int>> Takers(IReadOnlyDictionary<string, int> weights) =>
        weights.Where(weight => weight.Value > 0).OrderBy(weight => weight.Key, StringComparer.Ordinal);

    private static void RequireSome(List<KeyValuePair<string, int>> takers)
    {
        if (takers.Count == 0)
        {
            throw new ArgumentException("no store has a weight above 0");
        }
    }
}
