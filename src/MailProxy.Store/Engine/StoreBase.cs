using MailProxy.Store.Engine.Blobs;
using MailProxy.Store.Engine.Copies;
using MailProxy.Store.Engine.Hashed;
using MailProxy.Store.Engine.Heap;
using MailProxy.Store.Engine.Postgres;

namespace MailProxy.Store.Engine;

/// <summary>A locked data folder with its open database. This class also creates the components that are specific to the engine.</summary>
internal sealed class StoreBase : IDisposable
{
    private readonly StoreLock _lock;
    private bool _isOpen;

    /// <param name="isCopy">True if the store serves nobody, and gets its changes from another store.</param>
    public StoreBase(StoreOptions options, IMessageAnalyzer analyzer, bool isCopy, ILogger logger, TimeProvider time)
    {
        (Options, Analyzer, IsCopy, Logger, Time) = (options, analyzer, isCopy, logger, time);
        Folders = new(options.Data);
        Counters = new(Folders.Files);
        SetAside = new(Folders, time);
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
            if (File.Exists(Folders.Repairing))
            {
                throw new StoreDamagedException($"The repair of {Folders.Data} was interrupted.");
            }

            Engine = EngineChoice.Make(Folders, options, logger);
            Room = new(Folders, options.MinFreeOctets, logger, time);
            Room.MakeRoomToOpen();
            Database = OpenDatabase();
            if (!isCopy && Database.Get(StoreTable.Default, StoreKeys.Incomplete) is not null)
            {
                throw new StoreUnusableException(
                    $"{Folders.Data} is an incomplete copy of another store. Let the copy finish, or use that store's folder. If that store is lost, run "
                    + "mailproxy store repair --accept-incomplete.");
            }

            Room.KeepReserve();
            RemoveDrafts();
            Sequences = new(Database, time, isCopy);
            History = new(Database, time, isCopy);
            Mark(isClosed: false);
            _isOpen = true;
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

    public StoreHistory History { get; }

    public SetAside SetAside { get; }

    /// <summary>True if the table <c>checksums</c> is in use.</summary>
    public bool HasChecksumRows => Engine != EngineKind.Heap;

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
        if (_isOpen)
        {
            _isOpen = false;
            Mark(isClosed: true);
        }

        _lock.Dispose();
    }

    private void Mark(bool isClosed)
    {
        try
        {
            if (Engine != EngineKind.Database)
            {
                new ReachMark(Engine, Time.GetUtcNow().ToUnixTimeSeconds(), Heap?.End ?? default, new IndexFiles(Folders.Database).Measure(isClosed))
                    .Write(Folders, isCounted: isClosed);
            }
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            // The store must start and stop on a full disk. The earlier mark still holds.
            Logger.LogWarning("{File} cannot be written: {Problem}", Folders.Reached, error.Message);
        }
    }

    // Returns true if the database's log has a torn end.
    private bool CheckIndex(ReachMark? mark)
    {
        if (RocksDatabase.Exists(Folders.Database) || Directory.EnumerateFiles(Folders.Database, "*.sst").Any() || new IndexFiles(Folders.Database).Logs.Count > 0)
        {
            return new IndexFiles(Folders.Database).Check(mark, isSynced: Engine != EngineKind.Heap);
        }

        // A store that has mail but no database must not start. It would create an empty database, which lists none of the messages.
        if (Engine != EngineKind.Heap && Directory.EnumerateFileSystemEntries(Folders.Messages).Any())
        {
            throw new StoreDamagedException($"There is mail in {Folders.Messages} but its database {Folders.Database} is missing.");
        }

        // The new database numbers its files from the start.
        (mark is null ? null : mark with { Files = [] })?.Write(Folders, staysCopied: true);
        return false;
    }

    private StoreDatabase OpenDatabase()
    {
        var mark = ReachMark.Read(Folders) is { } found && found.Engine == Engine ? found : null;
        var hasLostEnd = Engine != EngineKind.Database && CheckIndex(mark);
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
                var replay = new HeapReplay(new(Folders), index, Logger);
                var end = replay.Run(mark?.HeapEnd ?? default, new(SetAside, Options.SingleInstance));
                Heap = new(new(Folders), index, Options.Heap, end);
                hasLostEnd = replay.HasCutTail;
            }

            if (hasLostEnd || mark is { IsCopied: true })
            {
                // What a crash can lose lies just before this start. A copy can be of any time since its mark.
                var isCopied = mark is { IsCopied: true };
                new Setback(isCopied ? mark!.Time : Time.GetUtcNow().ToUnixTimeSeconds(), IsKnownOld: isCopied).Write(database);
            }

            return database;
        }
        catch (DatabaseException error)
        {
            database?.Dispose();
            throw Engine == EngineKind.Database
                ? new StoreUnusableException($"The database of Store:Database:ConnectionString cannot be used: {error.Message}", error)
                : error.IsDamage ? new StoreDamagedException($"The database {Folders.Database} cannot be opened: {error.Message}.", error)
                : new StoreUnusableException($"The database {Folders.Database} cannot be opened: {error.Message}. Remove the cause, then start the store.", error);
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
