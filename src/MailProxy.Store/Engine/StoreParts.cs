using MailProxy.Store.Engine.Archive;
using MailProxy.Store.Engine.Copies;
using MailProxy.Store.Engine.Filters;

namespace MailProxy.Store.Engine;

/// <summary>The components that all engines share. They are built on one engine's content storage and database.</summary>
internal sealed class StoreParts : IDisposable
{
    private readonly DataFolder _store;

    public StoreParts(DataFolder store)
    {
        _store = store;
        Gate = new(store.Database, store.Time);
        Deliveries = new(store.Database, store.Options.RepeatWindow, store.Time, mayList: store.Engine.MayListDeliveries);
        Sessions = new(store.Time);
        Loaded = new(store.Database, store.Options.MaxIdleEntries);
        Users = new(store.Database, Loaded, store.Options.MaxIdleUsers);
        Quotas = new(this);
        MovedAside = new(store);
        Archive = new(store);
        Filters = new(store.Database);
        FilterChanges = new(this);
        Contents = store.Engine.OpenContents();
        Readers = new(Contents, store);
        Sweeper = new(store.Database, Contents, Readers, store.Logger);
        DiskSync = new(store.Options.SyncThreads);
        Committer = new(
            () => new CommitGroup(store, Contents.BeginChanges(), Gate, Deliveries, Filters), store.Counters, Sweeper,
            new FullDiskRecovery(store.Database, store.Sequences, store.Room, store.Logger, store.Time), store.Logger,
            store.Engine.Standby);
    }

    public EngineStorage Engine => _store.Engine;

    public IMessageAnalyzer Analyzer => _store.Analyzer;

    public StoreCounters Counters => _store.Counters;

    public StoreFolders Folders => _store.Folders;

    public StoreHistory History => _store.History;

    public bool IsCopy => _store.IsCopy;

    public ILogger Logger => _store.Logger;

    public DiskRoom Room => _store.Room;

    public StoreSequences Sequences => _store.Sequences;

    public SetAside SetAside => _store.SetAside;

    public MovedAside MovedAside { get; }

    public TimeProvider Time => _store.Time;

    public StoreOptions Options => _store.Options;

    public StoreDatabase Database => _store.Database;

    public IMessageContents Contents { get; }

    public LinkReaders Readers { get; }

    public Sweeper Sweeper { get; }

    public DiskSync DiskSync { get; }

    public MoveGate Gate { get; }

    public RecentDeliveries Deliveries { get; }

    public UserSessions Sessions { get; }

    public Committer Committer { get; }

    public LoadedMailboxes Loaded { get; }

    public UserCache Users { get; }

    public Quotas Quotas { get; }

    public ArchiveIndex Archive { get; }

    public FilterRows Filters { get; }

    public FilterChanges FilterChanges { get; }

    /// <summary>Does the slow part of adding a draft. Do not use the draft until the task completes.</summary>
    /// <exception cref="StoreFaultException">The draft cannot be added.</exception>
    public Task PrepareAsync(MessageDraft draft) => DiskSync.RunAsync(() => Contents.Prepare(draft));

    /// <summary>Opens a message's content. Returns null if the message is gone.</summary>
    /// <exception cref="StoreFaultException">The content cannot be read now.</exception>
    /// <exception cref="DamagedContentException">The content is damaged. Reading the stream may throw this exception too.</exception>
    public Stream? OpenContent(MailboxState mailbox, uint uid)
    {
        if (mailbox.Find(uid, Database) is not { } message)
        {
            return null;
        }

        MessageContent? content = null;
        try
        {
            content = Readers.Open(message.Link, message.Entry.Size);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            if (mailbox.Find(uid, Database)?.Link == message.Link)
            {
                throw error as DamagedContentException ?? (Exception)StoreFaultException.From(error, "opening a message");
            }
        }

        // The message may have been expunged while its content was being opened, so it is looked up again. If the message still exists, the stream is safe to
        // use: the background cleanup does not remove content that is open.
        if (mailbox.Find(uid, Database)?.Link == message.Link)
        {
            return content ?? throw new DamagedContentException("Its content is missing.");
        }

        // The message is gone, or a repair has given it another link.
        content?.Dispose();
        return OpenContent(mailbox, uid);
    }

    /// <summary>Like <see cref="OpenContent"/>, but finds damage anywhere in the message at once.</summary>
    public Stream? OpenWhole(MailboxState mailbox, uint uid) => MessageContent.Checked(OpenContent(mailbox, uid));

    /// <summary>Submits a change to a user's data, and keeps the user's state in memory until the change is done.</summary>
    /// <exception cref="StoreFaultException">The change failed and left nothing behind.</exception>
    public async Task<T> ChangeUserAsync<T>(string user, Func<CommitGroup, UserState, T> change, CancellationToken cancellationToken)
    {
        var state = Users.Acquire(user);
        try
        {
            return await Committer.SubmitAsync(group => change(group, state), cancellationToken);
        }
        finally
        {
            Users.Release(state);
        }
    }

    /// <summary>Submits a change that adds a draft's message. The task completes when the change is durable.</summary>
    /// <param name="links">The number of mailboxes that get the message.</param>
    /// <param name="prepare">Reads from the database what the change needs. Reading may take long, so this action runs on a thread of
    /// <see cref="DiskSync"/>.</param>
    /// <exception cref="StoreFaultException">The change failed and left nothing behind.</exception>
    public Task<T> SubmitAsync<T>(MessageDraft draft, int links, Action? prepare, Func<CommitGroup, T> apply, CancellationToken cancellationToken)
    {
        var change = new StoreChange<T>(apply, cancellationToken);
        var isReady = !Contents.NeedsPreparing(draft, links);
        if (isReady && prepare is null)
        {
            Committer.Submit(change);
        }
        else if (!DiskSync.TryPost(Work))
        {
            change.Fail(StoreFaultException.Stopping());
        }

        return change.Done;

        void Work()
        {
            try
            {
                prepare?.Invoke();
                if (!isReady)
                {
                    Contents.Prepare(draft);
                }

                Committer.Submit(change);
            }
            catch (Exception error)
            {
                change.Fail(error);
            }
        }
    }

    /// <summary>Finishes waiting changes, and closes the store.</summary>
    public void Dispose()
    {
        DiskSync.Dispose();
        Sweeper.Dispose();
        Committer.Dispose();
        Contents.Dispose();
        _store.Dispose();
    }
}
