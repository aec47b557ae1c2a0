using MailProxy.Store.Engine.Blobs;

namespace MailProxy.Store.Engine.Postgres;

/// <summary>The engine <c>database</c>: everything is in PostgreSQL.</summary>
internal sealed class PostgresStorage(DataFolder folder) : EngineStorage(folder)
{
    private PostgresTables? _database;
    private PostgresBlobs? _blobs;

    public override EngineKind Kind => EngineKind.Database;

    public override string Location => $"The schema {Folder.Options.Database.Schema}";

    public override bool RecordsAppends => true;

    public override SynchronousStandby Standby => _database!.Standby;

    // Each session compresses its own incoming message (the draft), so that sessions work in parallel. If the PostgreSQL server did the compressing, it would
    // handle one message at a time, and all sessions would wait.
    public override IMessageContents OpenContents() => new BlobContents(Folder, _blobs = new(_database!), compressesDrafts: true);

    public override void Dispose()
    {
        _blobs?.Dispose();
        base.Dispose();
    }

    protected override StoreDatabase Connect() => _database = PostgresTables.Open(Folder.Options.Database, Folder.Folders.Files);

    protected override void CheckLayout(StoreDatabase database)
    {
        var folders = Folder.Folders;
        var isRecorded = File.Exists(folders.EngineFile);
        if (isRecorded && database.Get(StoreTable.Default, StoreKeys.Layout) is null)
        {
            throw new StoreUnusableException(
                $"{Location} has no store, but {folders.Data} has been used with one. Correct Store:Database. "
                + $"To begin with an empty store, remove {folders.EngineFile}.");
        }

        base.CheckLayout(database);
        if (!isRecorded)
        {
            EngineChoice.Record(folders, Kind);
        }
    }

    protected override StoreUnusableException Explain(DatabaseException error) =>
        new($"The database of Store:Database:ConnectionString cannot be used: {error.Message}", error);
}
