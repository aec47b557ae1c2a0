namespace MailProxy.Store.Imap.Search;

/// <summary>A search condition. Cheap conditions are tested first.</summary>
/// <param name="Cost">The cost of the test: 0 if it needs only the message's entry in memory, 1 for the envelope, 2 for the header, 3 for the text.</param>
internal sealed record SearchKey(int Cost, Func<SearchTarget, ValueTask<bool>> TestAsync)
{
    /// <summary>A condition that needs only the message's entry in memory, such as its flags or size.</summary>
    public static SearchKey OnEntry(Func<SearchTarget, bool> test) => new(0, target => ValueTask.FromResult(test(target)));

    /// <summary>A condition that needs only the message's ENVELOPE. It is false for a message that is gone.</summary>
    public static SearchKey OnEnvelope(Func<ReadOnlySpan<byte>, bool> test) =>
        new(1, target => ValueTask.FromResult(target.Window.Test(test, target.Position)));

    public static SearchKey And(IReadOnlyList<SearchKey> keys)
    {
        var ordered = keys.OrderBy(key => key.Cost).ToArray();
        return ordered.Length == 1 ? ordered[0] : new(ordered[^1].Cost, async target =>
        {
            foreach (var key in ordered)
            {
                if (!await key.TestAsync(target))
                {
                    return false;
                }
            }

            return true;
        });
    }

    public static SearchKey Or(SearchKey one, SearchKey other)
    {
        var (first, second) = one.Cost <= other.Cost ? (one, other) : (other, one);
        return new(second.Cost, async target => await first.TestAsync(target) || await second.TestAsync(target));
    }

    public static SearchKey Not(SearchKey key) => new(key.Cost, async target => !await key.TestAsync(target));
}
