namespace MailProxy.Proxy.History;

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
