namespace MailProxy.Store.Engine.Database;

/// <summary>The version of the store's on-disk layout, as described in docs/store-layout.md.</summary>
internal static class StoreLayout
{
    /// <summary>
    /// The newest layout that this program knows. Only a folder with a pair's history has it: an older program would change the mail, but not the history.
    /// </summary>
    public const uint Version = 6;

    /// <summary>The layout of a folder without a history.</summary>
    public const uint WithoutHistory = 5;

    /// <summary>The layout of the engine <c>hashed</c>. Older versions of the store know only this engine, and can still open data in this layout.</summary>
    public const uint Hashed = 3;

    // The oldest layout that can be used. Data in layouts 1, 2 and 4 needs no conversion. Its layout number is raised only to keep older programs from opening
    // it:
    // - A program for layout 1 knows no moves, so it would serve users who have moved away.
    // - A program for layout 2 knows no rows for unsynced messages, so it would lose these messages after a crash.
    // - A program for layout 4 cannot read blobs that are compressed with LZ4.
    private const uint Oldest = 1;

    /// <summary>Call this in each change that gives a folder a history.</summary>
    public static void RaiseForHistory(CommitGroup group) =>
        group.SetLocalRow(StoreTable.Default, StoreKeys.Layout, StoreKeys.ValueOf(Version)[..sizeof(uint)]);

    /// <summary>Checks a database's layout version. If the database is new or has an older version, writes the current version for the engine.</summary>
    /// <exception cref="StoreUnusableException">The database has a newer layout.</exception>
    public static void Check(StoreDatabase database, EngineKind engine, string data)
    {
        var wanted = database.Get(StoreTable.Default, StoreKeys.Terms) is not null ? Version : engine == EngineKind.Hashed ? Hashed : WithoutHistory;
        if (database.Get(StoreTable.Default, StoreKeys.Layout) is { } value)
        {
            var version = BinaryPrimitives.ReadUInt32LittleEndian(value);
            if (version < Oldest || (version > wanted && version != Version))
            {
                throw new StoreUnusableException(
                    $"The mail folder {data} has layout {version} and this program knows layout {wanted}; use the program that wrote it or a newer one.");
            }

            if (version >= wanted)
            {
                return;
            }
        }

        using var batch = new StoreBatch();
        var present = new byte[sizeof(uint)];
        BinaryPrimitives.WriteUInt32LittleEndian(present, wanted);
        batch.Put(StoreTable.Default, StoreKeys.Layout, present);
        database.Write(batch, durable: true);
    }
}
