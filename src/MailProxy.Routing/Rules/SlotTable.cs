namespace MailProxy.Routing.Rules;

/// <summary>The slot table, which names a store for each slot (group of users). A table object never changes.</summary>
public sealed class SlotTable : IEquatable<SlotTable>
{
    private static readonly Dictionary<string, int> NoWeights = [];

    private readonly string?[] _stores;

    internal SlotTable(string?[] stores) => _stores = stores;

    public int Count => _stores.Length;

    /// <summary>
    /// The number of slots in the previous table, or null if it is not known. If the number of slots changes, nearly all users move to other stores. A table
    /// with a new number of slots must therefore name the previous number. Otherwise proxies refuse the table.
    /// </summary>
    public int? CountWas { get; init; }

    /// <summary>The number of changes that MailProxy has made to the table, or 0 if the table was written by hand.</summary>
    public int Epoch { get; init; }

    /// <summary>The stores' weights at the last rebalance. Stores that are missing here have weight 1.</summary>
    public IReadOnlyDictionary<string, int> Weights { get; init; } = NoWeights;

    /// <summary>Creates a table whose slots have no store.</summary>
    public static SlotTable Empty(int count) => new(new string?[count]);

    /// <summary>Returns the store of a slot, or null if the slot has none.</summary>
    public string? StoreOf(int slot) => _stores[slot];

    public IReadOnlyDictionary<string, int> Counts() =>
        _stores.OfType<string>().GroupBy(store => store, StringComparer.Ordinal)
            .ToDictionary(group => group.Key, group => group.Count(), StringComparer.Ordinal);

    /// <summary>
    /// Returns the ranges of neighbouring slots with the same store. The first and the last slot both belong to the range. Slots without a store are left out.
    /// </summary>
    public IEnumerable<(int From, int To, string Store)> Ranges()
    {
        for (var from = 0; from < _stores.Length;)
        {
            var to = from;
            while (to + 1 < _stores.Length && _stores[to + 1] == _stores[from])
            {
                to++;
            }

            if (_stores[from] is { } store)
            {
                yield return (from, to, store);
            }

            from = to + 1;
        }
    }

    /// <summary>Returns a copy of the table with the new store of each moved slot. The copy's epoch is one higher.</summary>
    public SlotTable With(IEnumerable<SlotMove> moves, IReadOnlyDictionary<string, int>? weights = null)
    {
        var next = _stores.ToArray();
        foreach (var move in moves)
        {
            next[move.Slot] = move.To;
        }

        return new SlotTable(next) { CountWas = CountWas, Epoch = Epoch + 1, Weights = weights ?? Weights };
    }

    /// <summary>
    /// Returns a table in which each slot is split into several. Every user keeps their store, because a hash that gives slot s of the new table gave slot
    /// s modulo <see cref="Count"/> of this one.
    /// </summary>
    internal SlotTable Split(int parts) =>
        new([.. Enumerable.Repeat(_stores, parts).SelectMany(stores => stores)]) { CountWas = Count, Epoch = Epoch + 1, Weights = Weights };

    /// <summary>Two tables are equal if each slot has the same store in both. Weights and epoch are ignored.</summary>
    public bool Equals(SlotTable? other) => other is not null && _stores.AsSpan().SequenceEqual(other._stores);

    public override bool Equals(object? obj) => Equals(obj as SlotTable);

    public override int GetHashCode() => Count;
}
