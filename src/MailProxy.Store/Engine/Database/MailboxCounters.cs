using System.Runtime.InteropServices;

namespace MailProxy.Store.Engine.Database;

/// <summary>A mailbox's counters. <paramref name="UidNext"/> and <paramref name="HighestModSeq"/> never decrease.</summary>
/// <param name="HighestModSeq">The highest mod-sequence (RFC 7162). Every change in the mailbox raises the highest mod-sequence, even an expunge.</param>
/// <param name="FirstRecent">The lowest UID that no session has seen as \Recent yet (RFC 3501 2.3.2).</param>
/// <param name="Usage">
/// The number and total size of the mailbox's messages. Null if an older version or another store wrote the messages, and they have not been counted yet.
/// </param>
/// <param name="UidFloor">No new message gets a lower UID, because another copy of the mailbox may have used it. Only an import fills the UIDs below.</param>
/// <param name="ModSeqFloor">No message shows a lower mod-sequence, so that clients ask for all flags again after the store has gone back in time.</param>
internal readonly record struct MailboxCounters(
    uint UidNext, ulong HighestModSeq, uint FirstRecent, Usage? Usage = null, uint UidFloor = 0, ulong ModSeqFloor = 0)
{
    /// <summary>The UID that the next new message gets.</summary>
    public uint FreeUid => Math.Max(UidNext, UidFloor);

    /// <summary>The counters of a new mailbox. Mod-sequences start at 1 (RFC 7162).</summary>
    public static MailboxCounters First => new(1, 1, 1, default(Usage));
}
