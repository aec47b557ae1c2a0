namespace MailProxy.Store.Moves;

/// <summary>The progress of copying a user's mail from another store. The counts can be read during the copying.</summary>
internal sealed class PullCounts
{
    private long _messages;
    private long _octets;

    public int Mailboxes { get; set; }

    public int MailboxesTotal { get; set; }

    /// <summary>The number of messages that were not fetched, because their content had already been copied with another mailbox.</summary>
    public long Reused { get; set; }

    public long Changed { get; set; }

    public long Removed { get; set; }

    /// <summary>A line for each message that the source store cannot hand out.</summary>
    public System.Collections.Concurrent.ConcurrentQueue<string> Damaged { get; } = [];

    public long Messages => Interlocked.Read(ref _messages);

    public long Octets => Interlocked.Read(ref _octets);

    /// <summary>Counts a fetched message. Any thread may call this method.</summary>
    public IReadOnlyList<SetAsideFile> SetAside { get; set; } = [];

    public void AddFetched(long octets)
    {
        Interlocked.Increment(ref _messages);
        Interlocked.Add(ref _octets, octets);
    }
}
