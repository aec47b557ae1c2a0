using MailProxy.Store.Engine.Copies;

namespace MailProxy.Store.Pairs;

/// <summary>What a node's data say about their own age.</summary>
/// <param name="History">Null if the folder is new, or comes from a version without histories.</param>
/// <param name="IsComplete">False if a catch-up has begun and not ended. The history then says more than the folder has.</param>
/// <param name="SkippedUids">The number of UIDs that each mailbox has skipped so far (<see cref="SkippedNumbers"/>).</param>
internal sealed record NodeData(ulong? StoreId, History? History, bool HasMail, bool IsComplete, Setback? Setback, ulong SkippedUids)
{
    public ulong LastTerm => History?.Terms[^1].Number ?? 0;

    public static NodeData Of(StoreParts parts) => new(
        parts.Database.GetNumber(StoreKeys.StoreId), parts.History.Current, parts.Database.ReadAll(StoreTable.Mailboxes, [], (_, _) => true, 1).Count > 0,
        parts.Database.Get(StoreTable.Default, StoreKeys.Incomplete) is null, Setback.Read(parts.Database), SkippedNumbers.Read(parts.Database).Uids);

    /// <summary>Returns what these data have that the others lack, or null if their histories cannot tell.</summary>
    public Branch? Beyond(NodeData other) => other.History is null ? null : History?.Beyond(other.History);

    /// <summary>True if these data have mail that never belonged to the same store as the others.</summary>
    public bool IsForeignTo(NodeData other) => HasMail && StoreId != other.StoreId;

    /// <summary>True if these data have all that the serving node had when it wrote a record.</summary>
    public bool Reaches(PairRecord record) => IsComplete && (record.TermId is null || History?.Reaches(record.TermId, record.Position) == true);

    /// <summary>
    /// Returns a positive number if these data should be served rather than the others, a negative one for the reverse, and 0 if they are the same. Returns
    /// null if the histories cannot tell. If both have changes of their own, the data with more of them win, so that less is set aside.
    /// </summary>
    public int? CompareTo(NodeData other)
    {
        if (!IsComplete || !other.IsComplete)
        {
            return IsComplete == other.IsComplete ? null : IsComplete ? 1 : -1;
        }

        if (Beyond(other) is { } own && other.Beyond(this) is { } theirs)
        {
            return RankOf(own).CompareTo(other.RankOf(theirs));
        }

        // An empty disk loses against mail that has been in a pair, and against any history if it has none.
        var (wins, loses) = (Replaces(other), other.Replaces(this));
        return wins == loses ? null : wins ? 1 : -1;
    }

    private bool Replaces(NodeData other) => !other.HasMail && (HasMail ? StoreId is not null : History is not null && other.History is null);

    private (bool, ulong, bool, bool, ulong) RankOf(Branch branch) =>
        (branch.Has(TermKind.Promoted), branch.Acknowledged, !branch.Has(TermKind.Repaired), Setback?.IsKnownOld != true, SkippedUids);
}
