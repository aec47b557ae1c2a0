namespace MailProxy.Store.Engine.State;

/// <summary>
/// A mailbox in memory. Readers see the published state, which is durable. The pending state also has the committer's current group of changes, which is not
/// durable yet. Only the committer's thread may use NextModSeq, MustExist, WriteCounters, Publish, Rollback, and all members with Pending in their names.
/// Messages are in memory only while the mailbox is open or <see cref="LoadedMailboxes"/> keeps them.
/// </summary>
internal sealed class MailboxState(ulong id, uint uidValidity, MailboxCounters counters) : IdleCache<MailboxState>.Item
{
    private readonly Lock _gate = new();
    private readonly Lock _loading = new();

    // The published state. While the messages are not loaded, _messages is null. While the messages are being loaded, _missed collects the changes that are
    // published.
    private MailboxCounters _published = counters;
    private MessageList? _messages;
    private SortedDictionary<uint, StoredMessage?>? _missed;
    private MailboxSnapshot? _snapshot;
    private bool _isDeleted;

    // Each message with a UID below this value has already been \Recent in some session. This value is saved the next time the mailbox's counters are written.
    private uint _firstRecent;

    // Changes that are not durable yet, by UID. Null means that the message is removed.
    private readonly SortedDictionary<uint, StoredMessage?> _pending = [];
    private bool _isDeletePending;

    /// <summary>The mailbox's id, with which the database keys of its messages begin.</summary>
    public ulong Id { get; } = id;

    public uint UidValidity { get; } = uidValidity;

    /// <summary>The counters, including changes that are not durable yet.</summary>
    public MailboxCounters PendingCounters { get; set; } = counters;

    /// <summary>The counters that sessions see. FirstRecent may be newer here than in the database.</summary>
    public MailboxCounters Counters
    {
        get
        {
            lock (_gate)
            {
                return WithFirstRecent(_published);
            }
        }
    }

    /// <summary>Raised on a thread-pool thread after a change was published.</summary>
    public event Action? Changed;

    public ListedKeywords ListedKeywords => LazyInitializer.EnsureInitialized(ref field, static () => new());

    public bool IsLoaded => Volatile.Read(ref _messages) is not null;

    public int LoadedCount
    {
        get
        {
            lock (_gate)
            {
                return _messages?.Length ?? 0;
            }
        }
    }

    /// <summary>The state that sessions see. Load the mailbox before you read its snapshot.</summary>
    public MailboxSnapshot Snapshot
    {
        get
        {
            lock (_gate)
            {
                ObjectDisposedException.ThrowIf(_messages is null, this);
                return _snapshot ??= new(UidValidity, _published.UidNext, _published.HighestModSeq, _messages);
            }
        }
    }

    /// <summary>
    /// Gives the calling session the flag \Recent for the messages with a UID below <paramref name="uidNext"/>. Messages that were \Recent in another session
    /// are left out. Returns the UID of the first \Recent message.
    /// </summary>
    public uint TakeRecent(uint uidNext)
    {
        lock (_gate)
        {
            var first = WithFirstRecent(_published).FirstRecent;
            _firstRecent = Math.Max(first, uidNext);
            return first;
        }
    }

    /// <summary>Loads the messages if necessary. The committer can go on working during the loading.</summary>
    public void Load(StoreDatabase database)
    {
        lock (_loading)
        {
            lock (_gate)
            {
                if (_messages is not null)
                {
                    return;
                }

                if (_isDeleted)
                {
                    _messages = MessageList.Empty;
                    return;
                }

                // From here on, _missed collects published changes. The data read below may already include some of these changes, but applying a change twice
                // is harmless.
                _missed = [];
            }

            MessageList? read = null;
            try
            {
                read = MailboxRows.ReadMessages(database, Id, Counters);
            }
            finally
            {
                lock (_gate)
                {
                    if (read is not null)
                    {
                        _messages = _isDeleted ? MessageList.Empty : _missed.Count == 0 ? read : read.With(_missed);
                        _snapshot = null;
                    }

                    _missed = null;
                }
            }
        }
    }

    /// <summary>Removes the messages from memory until the next <see cref="Load"/>.</summary>
    public void Unload()
    {
        lock (_gate)
        {
            _messages = null;
            _snapshot = null;
        }
    }

    /// <summary>Finds a message that sessions can already see. Reads the database if the mailbox is not in memory.</summary>
    public StoredMessage? Find(uint uid, StoreDatabase database)
    {
        lock (_gate)
        {
            if (_isDeleted)
            {
                return null;
            }

            if (_messages is not null)
            {
                var index = _messages.IndexOf(uid);
                return index >= 0 ? _messages.At(index) : null;
            }
        }

        return database.Get(StoreTable.Messages, StoreKeys.Message(Id, uid)) is { } value ? StoreRecords.ReadMessage(uid, value, Counters.ModSeqFloor) : null;
    }

    /// <summary>Like <see cref="Find"/>, but includes changes that are not durable yet.</summary>
    public StoredMessage? FindPending(uint uid, StoreDatabase database)
        => _pending.TryGetValue(uid, out var message) ? message : Find(uid, database);

    /// <summary>Returns all UIDs, including those of changes that are not durable yet. The mailbox must be loaded.</summary>
    public IReadOnlyList<uint> PendingUids()
    {
        var uids = new SortedSet<uint>(Snapshot.Messages.Select(message => message.Uid));
        foreach ((var uid, var message) in _pending)
        {
            _ = message is null ? uids.Remove(uid) : uids.Add(uid);
        }

        return [.. uids];
    }

    /// <summary>Adds or replaces the message with this UID. Null removes the message. The change is not durable yet.</summary>
    public void SetPending(uint uid, StoredMessage? message) => _pending[uid] = message;

    /// <summary>Adds to the mailbox's message count and total size. The change is not durable yet. The arguments are negative for removed messages.</summary>
    public void AddPendingUsage(long messages, long octets) => PendingCounters = PendingCounters with { Usage = PendingCounters.Usage?.Plus(messages, octets) };

    /// <summary>
    /// Returns the message count and total size, including changes that are not durable yet. If no totals are stored for the mailbox, they are computed now.
    /// </summary>
    public Usage CountPending(CommitGroup group)
    {
        if (PendingCounters.Usage is not { } usage)
        {
            usage = _pending.Values.OfType<StoredMessage>().Aggregate(default(Usage), (sum, message) => sum.Plus(1, message.Entry.Size));
            group.Database.Scan(StoreTable.Messages, StoreKeys.Number(Id), (key, value) =>
            {
                usage = _pending.ContainsKey(StoreKeys.UidOf(key)) ? usage : usage.Plus(1, StoreRecords.ReadSize(value));
                return true;
            });
            PendingCounters = PendingCounters with { Usage = usage };
            group.Touch(this);
        }

        return usage;
    }

    /// <summary>Raises the mailbox's highest mod-sequence by one, and returns the new value.</summary>
    public ulong NextModSeq()
    {
        PendingCounters = PendingCounters with { HighestModSeq = PendingCounters.HighestModSeq + 1 };
        return PendingCounters.HighestModSeq;
    }

    public void MustExist()
    {
        if (_isDeleted || _isDeletePending)
        {
            throw new StoreFaultException(StoreFaultKind.MailboxGone, "The mailbox has been deleted.");
        }
    }

    public void DeletePending() => _isDeletePending = true;

    public void WritePending(StoreBatch batch)
    {
        WriteCounters(batch);

        // The messages' rows are written even if the mailbox is being deleted. The background cleanup (Sweeper) reads these rows to learn which hard links to
        // remove.
        foreach ((var uid, var message) in _pending)
        {
            batch.Set(StoreTable.Messages, StoreKeys.Message(Id, uid), message is { } present ? StoreRecords.Write(present) : null);
        }
    }

    /// <summary>Adds only the counters to a batch. If the mailbox is deleted, the batch deletes its counters.</summary>
    public void WriteCounters(StoreBatch batch)
    {
        if (_isDeletePending)
        {
            batch.Delete(StoreTable.Counters, StoreKeys.Number(Id));
            return;
        }

        lock (_gate)
        {
            batch.Put(StoreTable.Counters, StoreKeys.Number(Id), StoreRecords.Write(WithFirstRecent(PendingCounters)));
        }
    }

    /// <summary>Makes the pending changes visible to readers. Call this when the changes are durable.</summary>
    public void Publish()
    {
        lock (_gate)
        {
            _published = PendingCounters;
            _isDeleted = _isDeletePending;
            _snapshot = null;
            if (_missed is not null)
            {
                _pending.ToList().ForEach(change => _missed[change.Key] = change.Value);
            }

            _messages = _messages is null ? null : _isDeleted ? MessageList.Empty : _messages.With(_pending);
        }

        _pending.Clear();
    }

    public void Rollback()
    {
        _pending.Clear();
        PendingCounters = _published;
        _isDeletePending = _isDeleted;
    }

    public bool HasListeners => Changed is not null;

    /// <summary>Raises <see cref="Changed"/>. Exceptions of handlers are logged and do not affect other handlers.</summary>
    public void RaiseChanged(ILogger logger)
    {
        foreach (var handler in (Changed?.GetInvocationList() ?? []).Cast<Action>())
        {
            try
            {
                handler();
            }
            catch (Exception error)
            {
                logger.LogError(error, "A listener to changes of mailbox {Mailbox} failed", Id);
            }
        }
    }

    private MailboxCounters WithFirstRecent(MailboxCounters counters) => counters with { FirstRecent = Math.Max(counters.FirstRecent, _firstRecent) };
}
