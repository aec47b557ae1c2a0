namespace MailProxy.Store.Engine.Repair;

/// <summary>Copies every row that can still be read from a damaged RocksDB database into a new one.</summary>
internal static class IndexSalvage
{
    /// <param name="damaged">The folder of the damaged database, which is only read.</param>
    /// <param name="work">A folder that this method fills and removes.</param>
    public static void Copy(string damaged, string work, bool hasManifest, RocksDatabase target)
    {
        // The logs are left out and read below. RocksDB would drop all that follows a bad record, and after a relisting the rows of young tables too.
        using (var tables = (hasManifest ? TryOpen(damaged, work, relists: false) : null) ?? TryOpen(damaged, work, relists: true))
        {
            foreach (var table in tables is null ? [] : Enum.GetValues<StoreTable>())
            {
                CopyTable(tables!, table, target);
            }
        }

        Directory.Delete(work, recursive: true);

        // A log may hold what the table files have already. Writing it again does no harm, because all later logs follow.
        using var batch = new StoreBatch();
        new IndexFiles(damaged).Logs.ForEach(log => RocksLog.Read(log, record =>
        {
            RocksLog.AddWrites(record, batch);
            target.Write(batch, durable: false);
            batch.Clear();
        }));
    }

    private static RocksDatabase? TryOpen(string damaged, string work, bool relists)
    {
        if (Directory.Exists(work))
        {
            Directory.Delete(work, recursive: true);
        }

        Directory.CreateDirectory(work);
        foreach (var file in Directory.GetFiles(damaged).Where(file => Path.GetExtension(file) == ".sst" || (!relists && Path.GetExtension(file) != ".log")))
        {
            File.Copy(file, Path.Combine(work, Path.GetFileName(file)));
        }

        try
        {
            if (relists && Directory.EnumerateFiles(work).Any())
            {
                RocksConnection.Relist(work);
            }

            return RocksDatabase.OpenWithoutLogs(work);
        }
        catch (DatabaseException error) when (error.IsDamage)
        {
            return null;
        }
    }

    // A scan ends at a bad block. The rows behind the block are reached from the table's other end.
    private static void CopyTable(RocksDatabase source, StoreTable table, RocksDatabase target)
    {
        using var batch = new StoreBatch();
        try
        {
            source.Scan(table, [], null, Add);
        }
        catch (DatabaseException error) when (error.IsDamage)
        {
            source.ScanBackwards(table, Add);
        }

        target.Write(batch, durable: false);

        bool Add(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value)
        {
            batch.Put(table, key, value);
            if (batch.Length > 1 << 20)
            {
                target.Write(batch, durable: false);
                batch.Clear();
            }

            return true;
        }
    }
}
