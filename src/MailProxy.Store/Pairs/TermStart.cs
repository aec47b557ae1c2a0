using MailProxy.Store.Engine.Copies;

namespace MailProxy.Store.Pairs;

/// <summary>Begins a term in the data of a node that is about to serve, and in the pair's record.</summary>
/// <param name="parts">The node's store, opened as a copy.</param>
internal sealed class TermStart(StoreParts parts, PairPartner partner)
{
    // Each stored message has a link number, which identifies its content. The other node may have used link numbers and mailbox ids that this node never
    // saw. So a term skips at least this many of both. The amount is random, because two terms can begin from the same data.
    private const int Gap = 1 << 22;

    private string? _prepared;

    /// <summary>Returns the term's number, or null if the record was not written. Another call then uses the same term, if nothing has changed.</summary>
    /// <param name="write">Writes the record by check-and-set.</param>
    /// <param name="otherTerm">The last term number of the other node, if it is known.</param>
    public async Task<ulong?> TryBeginAsync(PairRecord? before, ulong otherTerm, TermKind kind, Setback? setback, Func<PairRecord, Task<bool>> write)
    {
        // The data get the term first, so that the record never names a term that no disk has.
        var history = History.Read(parts.Database);
        var least = Math.Max(before?.Term ?? 0, otherTerm) + 1;
        if (history is null || history.Terms[^1].Id != _prepared || history.Terms[^1].Number < least)
        {
            history = Prepare(history, Math.Max(least, (history?.Terms[^1].Number ?? 0) + 1), kind == TermKind.Unvouched ? kind : TermKind.Plain);
        }

        var term = history.Terms[^1];
        if (!await write(partner.AsServing(before, term.Number, history)))
        {
            return null;
        }

        // A takeover or promotion counts only now. If the other node had won the record, it would have gone on acknowledging mail.
        parts.Committer.Commit(group =>
        {
            var begun = term.Kind == TermKind.Plain ? term with { Kind = kind } : term;
            var (key, value) = (history with { Terms = history.Terms.Replace(term, begun) }).TermsRow();
            group.SetRow(StoreTable.Default, key, value);
            if (setback is not null)
            {
                group.SetLocalRow(StoreTable.Default, StoreKeys.Setback, setback.AddedTo(parts.Database));
            }
        });
        return term.Number;
    }

    private History Prepare(History? before, ulong number, TermKind kind)
    {
        var database = parts.Database;
        var history = (before ?? new([], 0, parts.Time.GetUtcNow().ToUnixTimeSeconds())).With(number, StoreHistory.FirstLinkOf(database), kind);
        List<(byte[] Key, byte[] Value)> rows =
        [
            history.TermsRow(),
            history.PositionRow(),
            (StoreKeys.StoreId, database.Get(StoreTable.Default, StoreKeys.StoreId) ?? RandomNumberGenerator.GetBytes(sizeof(ulong))),
            .. new[] { StoreKeys.NextLink, StoreKeys.NextMailbox }.Select(
                key => (key, StoreKeys.ValueOf((database.GetNumber(key) ?? 1) + (ulong)RandomNumberGenerator.GetInt32(Gap, 2 * Gap)))),
        ];
        parts.Committer.Commit(group =>
        {
            rows.ForEach(row => group.SetRow(StoreTable.Default, row.Key, row.Value));
            StoreLayout.RaiseForHistory(group);
        });
        _prepared = history.Terms[^1].Id;
        return history;
    }
}
