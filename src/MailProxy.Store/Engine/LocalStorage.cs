using MailProxy.Store.Engine.Heap;

namespace MailProxy.Store.Engine;

/// <summary>An engine whose database is RocksDB in the data folder.</summary>
internal abstract class LocalStorage(DataFolder folder) : EngineStorage(folder)
{
    /// <summary>True if the database is the only record of changes. False if it can be built again from the contents.</summary>
    protected virtual bool IsDatabaseSynced => true;

    protected virtual HeapPosition HeapEnd => default;

    private StoreFolders Folders => Folder.Folders;

    public override void Mark(bool isClosed)
    {
        try
        {
            new ReachMark(Kind, Folder.Time.GetUtcNow().ToUnixTimeSeconds(), HeapEnd, new IndexFiles(Folders.Database).Measure(isClosed))
                .Write(Folders, isCounted: isClosed);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            // The store must start and stop on a full disk. The earlier mark still holds.
            Folder.Logger.LogWarning("{File} cannot be written: {Problem}", Folders.Reached, error.Message);
        }
    }

    public override string? FindIndexDamage() => StoreVerify.FindIndexDamage(Folder.Database);

    protected override bool CheckFiles(ReachMark? mark)
    {
        if (RocksDatabase.Exists(Folders.Database) || Directory.EnumerateFiles(Folders.Database, "*.sst").Any()
            || new IndexFiles(Folders.Database).Logs.Count > 0)
        {
            return new IndexFiles(Folders.Database).Check(mark, IsDatabaseSynced);
        }

        // A store that has mail but no database must not start. It would create an empty database, which lists none of the messages.
        if (IsDatabaseSynced && Directory.EnumerateFileSystemEntries(Folders.Messages).Any())
        {
            throw new StoreDamagedException($"There is mail in {Folders.Messages} but its database {Folders.Database} is missing.");
        }

        // The new database numbers its files from the start.
        (mark is null ? null : mark with { Files = [] })?.Write(Folders, staysCopied: true);
        return false;
    }

    protected override StoreDatabase Connect() => RocksDatabase.Open(Folders.Database, Folders.Files);

    protected override StoreUnusableException Explain(DatabaseException error) => error.IsDamage
        ? new StoreDamagedException($"The database {Folders.Database} cannot be opened: {error.Message}.", error)
        : new StoreUnusableException($"The database {Folders.Database} cannot be opened: {error.Message}. Remove the cause, then start the store.", error);
}
