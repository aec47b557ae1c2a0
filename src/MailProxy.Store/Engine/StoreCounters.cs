namespace MailProxy.Store.Engine;

/// <summary>
/// Statistics of an engine since it was opened. The counters are read one after the other, so two of them may be from slightly different moments.
/// </summary>
public sealed class StoreCounters
{
    private long _changes;
    private long _groups;
    private long _links;
    private long _repeats;

    internal StoreCounters(DiskFiles files) => Files = files;

    /// <summary>The number of durable changes: deliveries, appends, changes of flags, and so on.</summary>
    public long Changes => Interlocked.Read(ref _changes);

    /// <summary>The number of synced database writes. Each write contains one or more <see cref="Changes"/>.</summary>
    public long Groups => Interlocked.Read(ref _groups);

    public long FileSyncs => Files[DiskCount.FileSyncs];

    public long FolderSyncs => Files[DiskCount.FolderSyncs];

    /// <summary>The number of syncs of the whole file system. Each sync makes many message files durable.</summary>
    public long FileSystemSyncs => Files[DiskCount.FileSystemSyncs];

    /// <summary>The number of messages that were added to mailboxes, copies included.</summary>
    public long Links => Interlocked.Read(ref _links);

    public long OctetsWritten => Files[DiskCount.OctetsWritten];

    /// <summary>The number of repeated messages that were acknowledged but not stored, because the user already had them.</summary>
    public long Repeats => Interlocked.Read(ref _repeats);

    internal DiskFiles Files { get; }

    internal void AddRepeats(int count) => Interlocked.Add(ref _repeats, count);

    internal void AddGroup(int changeCount)
    {
        Interlocked.Increment(ref _groups);
        Interlocked.Add(ref _changes, changeCount);
    }

    internal void AddLink() => Interlocked.Increment(ref _links);
}
