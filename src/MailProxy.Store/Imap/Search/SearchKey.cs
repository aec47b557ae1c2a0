namespace MailProxy.Store.Imap.Search;

/// <summary>A search condition. Cheap conditions are tested first.</summary>
/// <param name="Cost">The cost of the test: 0 if it needs only the message's entry in memory, 1 for the envelope, 2 for the header, 3 for the text.</param>
internal sealed record SearchKey(int Cost, Func<SearchTarget, ValueTask<bool>> TestAsync)
{
    /// <summary>The levels of AND, OR and NOT in this condition. The test calls itself for each level.</summary>
    public int Depth { get; private init; }

    private Junction Kind { get; init; }

    private SearchKey[] Operands { get; init; } = [];

    private EnvelopeKey? Envelope { get; init; }

    /// <summary>A condition that needs only the message's entry in memory, such as its flags or size.</summary>
    public static SearchKey OnEntry(Func<SearchTarget, bool> test) => new(0, target => ValueTask.FromResult(test(target)));

    /// <summary>A condition that needs only the message's ENVELOPE. It is false for a message that is gone.</summary>
    public static SearchKey OnEnvelope(Func<ReadOnlySpan<byte>, bool> test) =>
        new(1, target => ValueTask.FromResult(target.Window.Test(test, target.Position)));

    public static SearchKey OnEnvelope(EnvelopeKey key) => OnEnvelope(key.Matches) with { Envelope = key };

    public static SearchKey And(IEnumerable<SearchKey> keys) => Join(Junction.And, keys);

    public static SearchKey Or(params IEnumerable<SearchKey> keys) => Join(Junction.Or, keys);

    public static SearchKey Not(SearchKey key) => key.Kind == Junction.Not ? key.Operands[0]
        : new(key.Cost, async target => !await key.TestAsync(target)) { Kind = Junction.Not, Operands = [key], Depth = key.Depth + 1 };

    // IMAP's OR has two operands, so "any of" is a chain of ORs. Such a chain becomes one list, and so do nested lists of AND.
    private static SearchKey Join(Junction kind, IEnumerable<SearchKey> keys)
    {
        SearchKey[] operands = [.. keys.SelectMany(key => key.Kind == kind ? key.Operands : [key])];
        if (operands is [var only])
        {
            return only;
        }

        // The operands are ordered at the first test, because the inner links of a chain are never tested.
        var ordered = new Lazy<SearchKey[]>(() => [.. (kind == Junction.Or ? JoinFields(operands) : operands).OrderBy(key => key.Cost)]);
        return new(operands.Max(key => key.Cost), target => TestAllAsync(ordered.Value, target, decisive: kind == Junction.Or))
        {
            Kind = kind,
            Operands = operands,
            Depth = operands.Max(key => key.Depth) + 1,
        };
    }

    private static IEnumerable<SearchKey> JoinFields(SearchKey[] keys) => keys.Where(key => key.Envelope is null).Concat(
        keys.Select(key => key.Envelope).OfType<EnvelopeKey>().GroupBy(key => key.Field).Select(same => OnEnvelope(new EnvelopeKey(same))));

    // Stops at the first key whose result is decisive.
    private static async ValueTask<bool> TestAllAsync(SearchKey[] keys, SearchTarget target, bool decisive)
    {
        foreach (var key in keys)
        {
            target.Cancellation.ThrowIfCancellationRequested();
            if (await key.TestAsync(target) == decisive)
            {
                return decisive;
            }
        }

        return !decisive;
    }
}

/// <summary>How a search condition is made of other conditions.</summary>
internal enum Junction
{
    None,
    And,
    Or,
    Not,
}
