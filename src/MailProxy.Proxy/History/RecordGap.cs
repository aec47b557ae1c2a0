namespace MailProxy.Proxy.History;

/// <summary>A time for which a node's mail history or audit may lack records.</summary>
/// <param name="From">Null if the gap reaches back to the beginning.</param>
/// <param name="Until">Null if the gap lasts until now.</param>
public sealed record RecordGap(GapCause Cause, DateTimeOffset? From, DateTimeOffset? Until)
{
    /// <summary>The number of missing records, if it is known.</summary>
    public long? Count { get; init; }

    /// <summary>The disk's error or the file's name; may be empty.</summary>
    public string Detail { get; init; } = "";
}

/// <summary>The numbers are in the history's files.</summary>
public enum GapCause
{
    /// <summary>Too many records waited for the disk.</summary>
    Dropped = 0,

    /// <summary>The process crashed, or stopped while the disk refused its records.</summary>
    Interrupted = 1,

    /// <summary>The disk has not taken the records yet.</summary>
    Unwritten = 2,
    Damaged = 3,
    Unreadable = 4,
    Deleted = 5,

    /// <summary>The node has no file for them.</summary>
    NotKept = 6,

    /// <summary>The records are on the disk, but the search has not reached them.</summary>
    NotSearched = 7,
}
