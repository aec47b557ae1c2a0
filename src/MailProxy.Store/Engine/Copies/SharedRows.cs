namespace MailProxy.Store.Engine.Copies;

/// <summary>
/// Defines which database rows are replicated from a store to its copies. A copy gets these rows even if it uses another storage engine. All other rows are
/// local to one engine on one machine.
/// </summary>
internal static class SharedRows
{
    /// <summary>
    /// The tables in the order in which they are copied. The table with the sequence numbers comes first, because a copy must know the range of link numbers in
    /// use.
    /// </summary>
    public static readonly StoreTable[] Tables =
    [
        StoreTable.Default, StoreTable.Structures, StoreTable.Messages, StoreTable.Counters, StoreTable.Mailboxes, StoreTable.Subscriptions,
        StoreTable.Garbage, StoreTable.Moves, StoreTable.Staged, StoreTable.Taken, StoreTable.Archive, StoreTable.Sieve, StoreTable.Changed,
    ];

    private static readonly byte[][] Numbers =
    [
        StoreKeys.NextLink, StoreKeys.OpenLink, StoreKeys.NextMailbox, StoreKeys.LastUidValidity, StoreKeys.StoreId, StoreKeys.Terms, StoreKeys.Position,
        StoreKeys.Skipped, StoreKeys.Identity,
    ];

    public static bool Has(StoreTable table, ReadOnlySpan<byte> key) => table switch
    {
        StoreTable.Default => Numbers.Contains(key.ToArray(), KeyComparer.Instance),

        // Rows that mark a link for deletion are not replicated, because each copy of the store deletes its links at its own pace.
        StoreTable.Garbage => StoreKeys.GarbageOf(key).Kind == GarbageKind.Mailbox,
        _ => Tables.Contains(table),
    };
}

/// <summary>All rows in one key range of a table.</summary>
/// <param name="End">The first key after the range, or null if the range goes to the table's end.</param>
/// <param name="Rows">The rows in the form of a <see cref="StoreBatch"/>.</param>
internal sealed record TablePage(StoreTable Table, byte[] Start, byte[]? End, byte[] Rows);
