namespace MailProxy.Store.Engine.Hashed;

/// <summary>
/// Syncs the files of small messages together. Each small message is stored twice at first: in a database row, which is synced at once, and in a file, which is
/// not. About once a second, the whole file system is synced. After each sync, the database rows of the synced files are deleted. After a crash, the next start
/// writes the files again from the remaining rows.
/// </summary>
internal sealed class DeferredSync : IDisposable
{
    /// <summary>
    /// The maximum total size of the message content in database rows, in octets. The limit keeps the recovery after a crash short. While the limit is reached,
    /// each new message's file is synced at once instead. This lets the disk catch up.
    /// </summary>
    public const long MostOctets = 64L << 20;

    // A sync begins when this many octets are unsynced. One write buffer of the database has the same size, and the database writes a table file only when
    // three buffers are full. So most rows with message content are deleted before they reach a table file.
    private const long SyncOctets = 8L << 20;

    // A sync begins after this time at the latest, so that message content does not stay in the database for long when little mail arrives.
    private static readonly TimeSpan SyncAfter = TimeSpan.FromSeconds(1);

    private readonly object _gate = new();
    private readonly Dictionary<ulong, int> _rows = [];
    private readonly StoreDatabase _database;
    private readonly Action? _syncAll;
    private readonly DiskFiles _files;
    private readonly ILogger _logger;
    private readonly ITimer _timer;
    private readonly Thread? _thread;
    private long _octets;
    private bool _isDue;
    private bool _isComplete;
    private bool _isBroken;

    /// <param name="syncAll">Makes all earlier file writes durable, or throws. If this parameter is null, each message's file gets its own fsync.</param>
    public DeferredSync(StoreDatabase database, Action? syncAll, DiskFiles files, ILogger logger, TimeProvider time)
    {
        _database = database;
        _syncAll = syncAll;
        _files = files;
        _logger = logger;
        _timer = time.CreateTimer(static self => ((DeferredSync)self!).SyncSoon(), this, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        if (syncAll is not null)
        {
            _thread = new Thread(Run) { IsBackground = true, Name = "store sync" };
            _thread.Start();
        }
    }

    /// <summary>
    /// True if there is room for another message's content in the database rows. Messages that arrive at the same time can together exceed the limit.
    /// </summary>
    public bool HasRoom
    {
        get
        {
            lock (_gate)
            {
                return _syncAll is not null && !_isBroken && !_isComplete && _octets < MostOctets;
            }
        }
    }

    /// <summary>
    /// Adds a message's file, by the number of its hard link, to the files that must be synced. Call this when the database row with the message's content is
    /// durable.
    /// </summary>
    public void Add(ulong link, int length)
    {
        lock (_gate)
        {
            _rows.Add(link, length);
            _octets += length;
            if (_octets >= SyncOctets)
            {
                Wake();
            }
            else if (_rows.Count == 1)
            {
                _timer.Change(SyncAfter, Timeout.InfiniteTimeSpan);
            }
        }
    }

    /// <summary>Returns true if this hard link was added and the sync of its file has not finished.</summary>
    public bool Has(ulong link)
    {
        lock (_gate)
        {
            return _rows.ContainsKey(link);
        }
    }

    /// <summary>Starts a sync for all files added so far.</summary>
    public void SyncSoon()
    {
        lock (_gate)
        {
            Wake();
        }
    }

    /// <summary>Syncs the remaining files, and accepts no new ones.</summary>
    public void Dispose()
    {
        lock (_gate)
        {
            _isComplete = true;
            Wake();
        }

        _thread?.Join();
        _timer.Dispose();
    }

    private void Wake()
    {
        _isDue = true;
        Monitor.Pulse(_gate);
    }

    private void Run()
    {
        while (Take() is { } links)
        {
            try
            {
                _syncAll!();
                _files.Add(DiskCount.FileSystemSyncs, 1);
                DeleteRows(links);
            }
            catch (DatabaseException)
            {
                // The files are durable, but their database rows could not be deleted. This is harmless, because the next start would only write the same files
                // again. The committer reports that the database refuses writes.
                if (!TryPostpone())
                {
                    return;
                }
            }
            catch (Exception error)
            {
                // The failed sync may have lost the content of files. The database rows with the same content are kept.
                lock (_gate)
                {
                    _isBroken = true;
                }

                _logger.LogCritical(
                    error,
                    "The mail folder's file system could not be synced. Check the disk, then restart the store, which writes its last {Count} messages again",
                    links.Length);
                return;
            }
        }
    }

    private bool TryPostpone()
    {
        lock (_gate)
        {
            _timer.Change(SyncAfter, Timeout.InfiniteTimeSpan);
            return !_isComplete;
        }
    }

    private ulong[]? Take()
    {
        lock (_gate)
        {
            while (_rows.Count == 0 ? !_isComplete : !_isDue)
            {
                Monitor.Wait(_gate);
            }

            _isDue = _isComplete;
            return _rows.Count == 0 ? null : [.. _rows.Keys];
        }
    }

    private void DeleteRows(ulong[] links)
    {
        using var batch = new StoreBatch();
        foreach (var link in links)
        {
            batch.Delete(StoreTable.Unsynced, StoreKeys.Number(link));
        }

        // A crash may bring deleted rows back, which is harmless: the next start writes the same content to the files again.
        _database.Write(batch, durable: false);
        lock (_gate)
        {
            foreach (var link in links)
            {
                _rows.Remove(link, out var length);
                _octets -= length;
            }

            if (_rows.Count > 0 && !_isDue)
            {
                _timer.Change(SyncAfter, Timeout.InfiniteTimeSpan);
            }
        }
    }
}
