namespace MailProxy.Store.Engine.Contents;

/// <summary>
/// Removes expunged messages from the disk, in the background. The database batch that expunges a message also records the message's link (the number of its
/// content) in the garbage table. That record is deleted only after the removal is durable, so that a crash leaves nothing behind. Repeating a removal is
/// harmless, because link numbers are never reused.
/// </summary>
internal sealed class Sweeper(StoreDatabase database, IMessageContents contents, LinkReaders readers, ILogger logger) : IDisposable
{
    // The maximum number of messages or links that one change removes.
    private const int Chunk = 1_024;

    private readonly WorkQueue<Action> _queue = new();
    private readonly List<ulong> _removed = [];

    // Removals that must be repeated, because the committer was refusing changes. The committer itself reports the reason.
    private readonly List<Action> _postponed = [];
    private Committer? _committer;
    private Thread? _thread;
    private bool _removesMailboxes;

    /// <summary>Starts the sweeper's thread, and queues the removals that were unfinished when the store last stopped.</summary>
    /// <param name="removesMailboxes">
    /// False if this store is a copy of another store. A copy does not empty deleted mailboxes itself: the other store does that, and sends the resulting
    /// changes.
    /// </param>
    public void Start(Committer committer, bool removesMailboxes)
    {
        (_committer, _removesMailboxes) = (committer, removesMailboxes);
        database.ReadAll(StoreTable.Garbage, [], (key, _) => StoreKeys.GarbageOf(key)).ForEach(Add);
        _thread = new Thread(Run) { IsBackground = true, Name = "store sweeper" };
        _thread.Start();
    }

    /// <summary>Queues a link or a mailbox for removal. Call this when the removal is durably recorded in the garbage table.</summary>
    public void Add(Garbage garbage) => _queue.TryAdd(garbage.Kind == GarbageKind.Link ? () => RemoveLink(garbage) : () => RemoveMailbox(garbage));

    /// <summary>Repeats removals that have failed. Call this when the committer accepts changes again.</summary>
    public void Resume() => _queue.TryAdd(() =>
    {
        List<Action> again = [.. _postponed];
        _postponed.Clear();
        again.ForEach(Try);
    });

    /// <summary>Completes when nothing is left to remove, except links that are being read.</summary>
    public Task DrainAsync()
    {
        var drained = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        return _queue.TryAdd(() => Finish(drained.SetResult)) ? drained.Task : Task.FromException(StoreFaultException.Stopping());
    }

    /// <summary>The blocking form of <see cref="DrainAsync"/>.</summary>
    public void Drain()
    {
        using var drained = new ManualResetEventSlim();
        if (_queue.TryAdd(() => Finish(drained.Set)))
        {
            drained.Wait();
        }
    }

    /// <summary>Removes what is queued, and stops. Call this while the committer still accepts changes.</summary>
    public void Dispose()
    {
        if (_thread is not null)
        {
            _queue.TryAdd(() => Finish(_queue.Complete));
            _thread.Join();
        }
    }

    // Runs an action when all removals are done. Emptying a mailbox adds its links to the queue, so one pass through the queue is not enough.
    private void Finish(Action then) => _queue.TryAdd(() =>
    {
        Try(Forget);
        then();
    });

    private void Run()
    {
        while (_queue.Take(out var work))
        {
            Try(work);
            if (_removed.Count >= Chunk || (_removed.Count > contents.RemovalsToCollect && _queue.IsEmpty))
            {
                Try(Forget);
            }
        }
    }

    private void Try(Action work)
    {
        try
        {
            work();
        }
        catch (StoreFaultException)
        {
            if (!_postponed.Contains(work))
            {
                _postponed.Add(work);
            }
        }
        catch (Exception error)
        {
            // The garbage table still lists everything that could not be removed, so the next start tries again.
            logger.LogWarning(error, "Removing deleted mail failed; the next start of the store tries again");
        }
    }

    private void RemoveLink(Garbage link)
    {
        if (!readers.TryWait(link.Id, () => Add(link)))
        {
            contents.Remove(link.Id);
            _removed.Add(link.Id);
        }
    }

    private void RemoveMailbox(Garbage mailbox)
    {
        var isDone = !_removesMailboxes;
        while (!isDone)
        {
            var messages = database.ReadMessages(mailbox.Id, Chunk);
            isDone = messages.Count < Chunk;
            _committer!.Commit(group =>
            {
                foreach (var message in messages)
                {
                    group.ReleaseLink(message.Link);
                    group.SetRow(StoreTable.Messages, StoreKeys.Message(mailbox.Id, message.Entry.Uid), null);
                }

                if (messages.Count < Chunk)
                {
                    group.SetRow(StoreTable.Garbage, StoreKeys.Garbage(mailbox), null);
                }
            });
        }
    }

    private void Forget()
    {
        if (_removed.Count > 0)
        {
            contents.SyncRemovals();
            _committer!.Commit(group => _removed.ForEach(group.ForgetLink));
            _removed.Clear();
        }
    }
}
