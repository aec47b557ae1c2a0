namespace MailProxy.Store.Engine.Database;

/// <summary>The version of the store's on-disk layout, as described in docs/store-layout.md.</summary>
internal static class StoreLayout
{
    /// <summary>The newest layout that this program knows.</summary>
    public const uint Version = 5;

    /// <summary>The layout of the engine <c>hashed</c>. Older versions of the store, which have only this engine, can still open it.</summary>
    public const uint Hashed = 3;

    // The oldest layout that can be used. Layout 1 had no moves, and layout 2 had no rows for unsynced messages. Data in layouts 1 and 2 can be used as they
    // are. The version was raised to keep older programs out: they would serve users who have moved away, or lose unsynced messages after a crash.
    // Data in layout 4 can be used as it is, too. The version was raised to 5, because older programs cannot read blobs that are compressed with LZ4.
    private const uint Oldest = 1;

    /// <summary>Checks the version in a database. A new database, or one with an older layout, gets the engine's version.</summary>
    /// <exception cref="StoreUnusableException">The database has a newer layout.</exception>
    public static void Check(StoreDatabase database, EngineKind engine, string data)
    {
        var wanted = engine == EngineKind.Hashed ? Hashed : Version;
        if (database.Get(StoreTable.Default, StoreKeys.Layout) is { } value)
        {
            var version = BinaryPrimitives.ReadUInt32LittleEndian(value);
            if (version < Oldest || version > wanted)
            {
                throw new StoreUnusableException(
                    $"The mail folder {data} has layout {version} and this program knows layout {wanted}; use the program that wrote it or a newer one.");
            }

            if (version == wanted)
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
