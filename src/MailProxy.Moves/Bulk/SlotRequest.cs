namespace MailProxy.Moves.Bulk;

/// <summary>What the operator asked for: a share of the slots (groups of users) for each store, or one range of slots for one store.</summary>
/// <param name="Weights">The weights that the operator gave to the stores.</param>
/// <param name="Add">The stores that have no slots yet, but are to get some.</param>
/// <param name="Range">A range of slots and the store that gets these slots. Null if the slots are divided among the stores by weight.</param>
internal sealed record SlotRequest(IReadOnlyDictionary<string, int> Weights, IReadOnlyList<string> Add, (int From, int To, string Store)? Range)
{
    private const int DefaultCount = 4_096;

    /// <summary>
    /// The command line for this request. The caller appends <c>--resume</c> to it. The command needs no weights, because it finds them in the plan in Consul.
    /// </summary>
    public string Command => Range is { } range ? $"mailproxy slots assign {range.From}-{range.To} {range.Store}" : "mailproxy slots rebalance";

    /// <summary>Returns the slots that have to move, and the stores' new weights for the slot table. The weights are null if none of them changes.</summary>
    /// <param name="planned">The weights of an interrupted rebalance, or null if no rebalance was interrupted.</param>
    public (IReadOnlyList<SlotMove> Moves, IReadOnlyDictionary<string, int>? Weights) Plan(
        MoveContext context, SlotTable table, IReadOnlyDictionary<string, int>? planned)
    {
        if (Range is { } range)
        {
            context.RequireTarget(range.Store);
            return range.To < table.Count
                ? ([.. Enumerable.Range(range.From, range.To - range.From + 1).Where(slot => table.StoreOf(slot) != range.Store)
                    .Select(slot => new SlotMove(slot, table.StoreOf(slot), range.Store))], null)
                : throw new MoveException($"The slot table has the slots 0 to {table.Count - 1}, so {range.From}-{range.To} is not a range of it.");
        }

        var weights = table.Counts().Keys.Concat(Add).Concat(Weights.Keys).Distinct(StringComparer.Ordinal)
            .ToDictionary(store => store, store => WeightOf(context, store, table, planned), StringComparer.Ordinal);
        foreach (var (store, _) in weights.Where(weight => weight.Value > 0))
        {
            context.RequireTarget(store);
        }

        return weights.Values.Any(weight => weight > 0)
            ? (SlotPlanner.Rebalance(table, weights), weights)
            : throw new MoveException("No store would have any slots: give at least one a weight above 0. Nothing was changed.");
    }

    /// <summary>Returns the first slot table, whose slots belong to no store yet.</summary>
    public SlotTable FirstTable()
    {
        if (Range is null && Weights.Count == 0 && Add.Count == 0)
        {
            throw new MoveException(
                "There is no slot table (mailproxy/slots). Say which stores are to have slots: --add store-1,store-2 or --weights store-1=2,store-2=1.");
        }

        return SlotTable.Empty(DefaultCount);
    }

    // A weight that the operator gave overrides all others. Without such a weight, a draining store has the weight 0, so it loses all its slots.
    private int WeightOf(MoveContext context, string store, SlotTable table, IReadOnlyDictionary<string, int>? planned) =>
        Weights.TryGetValue(store, out var asked) ? asked
        : context.NodeOf(store) is { State: StoreState.Draining } ? 0
        : planned is not null && planned.TryGetValue(store, out var before) ? before
        : table.Weights.GetValueOrDefault(store, 1) is var known && known == 0 && Add.Contains(store) ? 1 : known;
}
