using MailProxy.Store.Engine.Copies;

namespace MailProxy.Store.Engine;

/// <summary>A locked data folder with its open database. Nothing runs in the background, so a repair can use it without a store.</summary>
internal sealed class DataFolder : IDisposable
{
    private readonly StoreLock _lock;
    private bool _isOpen;

    /// <param name="isCopy">True if the store serves nobody, and gets its changes from another store.</param>
    public DataFolder(StoreOptions options, IMessageAnalyzer analyzer, bool isCopy, ILogger logger, TimeProvider time)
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

            Engine = EngineChoice.StorageOf(EngineChoice.Make(Folders, options, logger), this);
            Room = new(Folders, options.MinFreeOctets, logger, time);
            Room.MakeRoomToOpen();
            Database = Engine.OpenDatabase();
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
            Engine.Mark(isClosed: false);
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

    public EngineStorage Engine { get; }

    public DiskRoom Room { get; }

    public StoreDatabase Database { get; }

    public StoreSequences Sequences { get; }

    public StoreHistory History { get; }

    public SetAside SetAside { get; }

    public void Dispose()
    {
        Engine?.Dispose();
        Database?.Dispose();
        if (_isOpen)
        {
            _isOpen = false;
            Engine!.Mark(isClosed: true);
        }

        _lock.Dispose();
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
