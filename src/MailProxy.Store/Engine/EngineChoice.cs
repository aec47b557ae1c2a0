namespace MailProxy.Store.Engine;

/// <summary>Decides which engine a data folder uses. The file <c>engine</c> in the folder contains the engine's name.</summary>
internal static class EngineChoice
{
    public static string NameOf(EngineKind engine) => engine.ToString().ToLowerInvariant();

    public static EngineStorage StorageOf(EngineKind engine, DataFolder folder) => engine switch
    {
        EngineKind.Heap => new Heap.HeapStorage(folder),
        EngineKind.Database => new Postgres.PostgresStorage(folder),
        EngineKind.Maildir => new Maildir.MaildirStorage(folder),
        _ => new Hashed.HashedStorage(folder),
    };

    /// <summary>Returns the engine of a folder, or null if the folder is new.</summary>
    /// <exception cref="StoreUnusableException">The folder has an engine that this program does not know.</exception>
    public static EngineKind? Read(StoreFolders folders)
    {
        if (!File.Exists(folders.EngineFile))
        {
            return HasEntries(folders.Heap) ? EngineKind.Heap
                : !RocksDatabase.Exists(folders.Database) && !HasEntries(folders.Messages) ? null
                : HasEntries(folders.Maildirs) ? EngineKind.Maildir : EngineKind.Hashed;
        }

        var name = File.ReadAllText(folders.EngineFile).Trim();
        return Enum.GetValues<EngineKind>().FirstOrDefault(engine => NameOf(engine) == name) is not EngineKind.Auto and var known
            ? known
            : throw (name == Copies.StoreConversion.Mark
                ? new StoreUnusableException($"The conversion of {folders.Data} was interrupted; run mailproxy store convert again.")
                : new StoreDamagedException($"{folders.EngineFile} names an engine that this program does not know: a newer program wrote it, or it is damaged."));
    }

    /// <summary>Returns the engine of a folder that the caller has locked. A new folder gets the configured engine.</summary>
    public static EngineKind Make(StoreFolders folders, StoreOptions options, ILogger logger)
    {
        var present = Read(folders);
        var engine = present ?? (options.Engine == EngineKind.Auto ? EngineKind.Heap : options.Engine);
        if (options.ProblemWith(engine) is { } problem)
        {
            throw new StoreUnusableException($"The mail folder {folders.Data} has the engine {NameOf(engine)}. Store:{problem}");
        }

        if (options.Engine != EngineKind.Auto && options.Engine != engine)
        {
            logger.LogWarning(
                "Store:Engine is {Wanted}, but the mail folder {Folder} keeps its engine {Engine}. To change that, stop the store and run mailproxy store convert",
                NameOf(options.Engine), folders.Data, NameOf(engine));
        }

        if (engine == EngineKind.Heap)
        {
            Directory.CreateDirectory(folders.Heap);
        }

        // With PostgreSQL, PostgresStorage writes the file "engine" after it has made the tables.
        // If a later start finds the file but no tables, the settings name the wrong schema.
        if (present is null && engine != EngineKind.Database)
        {
            Record(folders, engine);
        }

        return engine;
    }

    public static void Record(StoreFolders folders, EngineKind engine) =>
        new DiskFiles().Replace(folders.EngineFile, Encoding.ASCII.GetBytes(NameOf(engine) + "\n"), durable: true);

    private static bool HasEntries(string folder) => Directory.Exists(folder) && Directory.EnumerateFileSystemEntries(folder).Any();
}

/// <summary>The ways in which a store can keep mail (docs/store-engines.md).</summary>
public enum EngineKind
{
    /// <summary>The engine that the data folder has. A new folder gets <see cref="Heap"/>.</summary>
    Auto,

    /// <summary>A file for each message, with a hard link for each mailbox. Everything else is in RocksDB.</summary>
    Hashed,

    /// <summary>Large files to which all changes are appended, and an index in RocksDB.</summary>
    Heap,

    /// <summary>Everything is in PostgreSQL.</summary>
    Database,

    /// <summary>Like <see cref="Hashed"/>, and each user has a Maildir with additional hard links to the message files.</summary>
    Maildir,
}
