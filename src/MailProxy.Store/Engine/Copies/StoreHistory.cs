namespace MailProxy.Store.Engine.Copies;

/// <summary>
/// Keeps the <see cref="History"/> of a store that has one up to date. A process begins a term of its own with its first change. So changes are also noticed
/// that a command makes in a stopped node, or that a node makes without its pair.
/// </summary>
/// <param name="isCopy">True if the history comes from another store, like all other rows.</param>
internal sealed class StoreHistory(StoreDatabase database, TimeProvider time, bool isCopy)
{
    private readonly ulong _firstLink = FirstLinkOf(database);
    private volatile History? _current = isCopy ? null : History.Read(database);
    private bool _hasOwnTerm;

    public bool IsKept => _current is not null;

    /// <summary>The history of all changes that clients can see. Any thread may read it.</summary>
    public History? Current => isCopy ? History.Read(database) : _current;

    public static ulong FirstLinkOf(StoreDatabase database) => database.GetNumber(StoreKeys.OpenLink) ?? database.GetNumber(StoreKeys.NextLink) ?? 0;

    /// <summary>Adds the next position to a batch, and returns the history for <see cref="Publish"/>.</summary>
    /// <param name="changed">Keys of <see cref="ChangedRows"/>.</param>
    public History Advance(StoreBatch batch, IEnumerable<byte[]> changed)
    {
        var history = _current!;
        if (!_hasOwnTerm)
        {
            history = history.With(history.Terms[^1].Number, _firstLink);
            batch.Put(StoreTable.Default, StoreKeys.Terms, history.TermsRow().Value);
        }

        history = history with { Position = history.Position + 1, Time = time.GetUtcNow().ToUnixTimeSeconds() };
        batch.Put(StoreTable.Default, StoreKeys.Position, history.PositionRow().Value);
        foreach (var key in changed)
        {
            batch.Put(StoreTable.Changed, key, StoreKeys.ValueOf(history.Position));
        }

        return history;
    }

    public void Publish(History? written) => (_current, _hasOwnTerm) = (written ?? _current, _hasOwnTerm || written is not null);
}
