using MailProxy.Store.Engine.Blobs;
using MailProxy.Store.Engine.Hashed;
using MailProxy.Store.Engine.Heap;
using MailProxy.Store.Engine.Postgres;

namespace MailProxy.Store.Engine;

/// <summary>A locked data folder with its open database. This class also creates the components that are specific to the engine.</summary>
internal sealed class StoreBase : IDisposable
{
    private readonly StoreLock _lock;

    /// <param name="isCopy">True if the store serves nobody, and gets its changes from another store.</param>
    public StoreBase(StoreOptions options, IMessageAnalyzer analyzer, bool isCopy, ILogger logger, TimeProvider time)
    {
        (Options, Analyzer, IsCopy, Logger, Time) = (options, analyzer, isCopy, logger, time);
        Folders = new(options.Data);
        Counters = new(Folders.Files);
        try
        {
            Folders.Create();
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw new StoreUnusableException($"The mail folder {Folders.Data} cannot be made or written: {error.Message}", error);
        }

        _lock = StoreLock.Take(Folders);
        try
        {
            Engine = EngineChoice.Make(Folders, options, logger);
            Room = new(Folders, options.MinFreeOctets, logger, time);
            Room.MakeRoomToOpen();
            Database = OpenDatabase();
            if (!isCopy && Database.Get(StoreTable.Default, StoreKeys.Incomplete) is not null)
            {
                throw new StoreUnusableException($"{Folders.Data} is an incomplete copy of another store. Let the copy finish, or use that store's folder.");
            }

            Room.KeepReserve();
            RemoveDrafts();
            Sequences = new(Database, time, isCopy);
        }
        catch
        {
            Dispose();
            throw;
        }
    }

    public StoreOptions Options { get; }

    public IMessageAnalyzer Analyzer { get; }

    public bool IsCopy { get; }

    public ILogger Logger { get; }

    public TimeProvider Time { get; }

    public StoreFolders Folders { get; }

    public StoreCounters Counters { get; }

    public EngineKind Engine { get; }

    public DiskRoom Room { get; }

    public StoreDatabase Database { get; }

    public StoreSequences Sequences { get; }

    /// <summary>The segments of the engine <c>heap</c>, or null.</summary>
    public HeapBlobs? Heap { get; private set; }

    public IMessageContents OpenContents() => Engine switch
    {
        EngineKind.Heap => new BlobContents(this, Heap!),
        EngineKind.Database => new BlobContents(this, new PostgresBlobs((PostgresDatabase)Database)),
        _ => new HashedContents(this),
    };

    public void Dispose()
    {
        Heap?.Dispose();
        Database?.Dispose();
        _lock.Dispose();
    }

    private StoreDatabase OpenDatabase()
    {
        // A store that has mail but no database must not start. It would create an empty database, and crash recovery would then delete every message, because
        // the database lists none.
        if (Engine is EngineKind.Hashed or EngineKind.Maildir && !RocksDatabase.Exists(Folders.Database)
            && Directory.EnumerateFileSystemEntries(Folders.Messages).Any())
        {
            throw new StoreUnusableException(
                $"There is mail in {Folders.Messages} but its database {Folders.Database} is missing; restore it, or move the mail away.");
        }

        StoreDatabase? database = null;
        try
        {
            database = Engine == EngineKind.Database
                ? PostgresDatabase.Open(Options.Database, Folders.Files) : RocksDatabase.Open(Folders.Database, Folders.Files);
            var isRecorded = File.Exists(Folders.EngineFile);
            if (Engine == EngineKind.Database && isRecorded && database.Get(StoreTable.Default, StoreKeys.Layout) is null)
            {
                throw new StoreUnusableException(
                    $"The schema {Options.Database.Schema} has no store, but {Folders.Data} has been used with one. Correct Store:Database. "
                    + $"To begin with an empty store, remove {Folders.EngineFile}.");
            }

            StoreLayout.Check(database, Engine, Folders.Data);
            if (Engine == EngineKind.Database && !isRecorded)
            {
                EngineChoice.Record(Folders, Engine);
            }

            if (Engine == EngineKind.Heap)
            {
                var index = new HeapIndex(database);
                database = index;
                Heap = HeapBlobs.Open(Folders, index, Options.Heap, Logger);
            }

            return database;
        }
        catch (DatabaseException error)
        {
            database?.Dispose();
            throw new StoreUnusableException(
                Engine switch
                {
                    EngineKind.Database => $"The database of Store:Database:ConnectionString cannot be used: {error.Message}",
                    EngineKind.Heap when error.Fault == DatabaseFault.Broken =>
                        $"The database {Folders.Database} cannot be opened: {error.Message}. If it is damaged, remove it: the store builds it again.",
                    _ => $"The database {Folders.Database} cannot be opened: {error.Message}",
                },
                error);
        }
        catch
        {
            database?.Dispose();
            throw;
        }
    }

    private void RemoveDrafts()
    {
        var drafts = Directory.GetFiles(Folders.Drafts);
        Array.ForEach(drafts, File.Delete);
        if (drafts.Length > 0)
        {
            Logger.LogInformation("Removed {Count} incomplete messages left by the last run", drafts.Length);
        }
    }
}
