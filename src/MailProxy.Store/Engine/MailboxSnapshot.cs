namespace MailProxy.Store.Engine;

/// <summary>The state of a mailbox at one moment. A snapshot is immutable.</summary>
/// <param name="UidNext">The lowest UID that the next message can get.</param>
/// <param name="HighestModSeq">The highest mod-sequence (RFC 7162), which is at least 1.</param>
/// <param name="Messages">The messages, sorted by UID. A message's sequence number is its index plus one.</param>
public sealed record MailboxSnapshot(uint UidValidity, uint UidNext, ulong HighestModSeq, MessageList Messages);

/// <summary>The data of a message, without its content. An entry is immutable, so a change of flags makes a new entry.</summary>
/// <param name="Keywords">The flags that are not system flags. Each keyword keeps the upper and lower case with which it was first set.</param>
/// <param name="InternalDate">The time at which the message arrived, or the date that the client gave with APPEND.</param>
/// <param name="Size">RFC822.SIZE in octets.</param>
/// <param name="Saved">
/// The time at which the message was added to its mailbox, in seconds since 1970. If the value is 0, the internal date is used instead.
/// </param>
[System.Runtime.InteropServices.StructLayout(System.Runtime.InteropServices.LayoutKind.Auto)]
public readonly record struct MessageEntry(
    uint Uid, ulong ModSeq, MessageFlags Flags, ImmutableArray<string> Keywords, DateTimeOffset InternalDate, long Size, uint Saved = 0)
{
    /// <summary>SAVEDATE (RFC 8514).</summary>
    public DateTimeOffset SaveDate => Saved == 0 ? InternalDate : DateTimeOffset.FromUnixTimeSeconds(Saved);
}

/// <summary>A message that a client appends.</summary>
/// <param name="Draft">The content, which must be complete.</param>
public sealed record NewMessage(IMessageDraft Draft, MessageFlags Flags, IReadOnlyList<string> Keywords, DateTimeOffset InternalDate);

/// <summary>The three forms of the STORE command (RFC 9051 6.4.6).</summary>
public enum FlagChange
{
    Replace,
    Add,
    Remove,
}

/// <summary>The result of COPY or MOVE, which the client gets as COPYUID (RFC 4315).</summary>
/// <param name="Uids">The old and the new UID of each message, in ascending order of the old UIDs.</param>
public sealed record CopyResult(uint UidValidity, IReadOnlyList<(uint Source, uint Target)> Uids);

/// <summary>A message's structure as FETCH sends it (RFC 9051 7.5.2). The store reads the structure once, at delivery, and keeps it in the database.</summary>
public sealed record MessageStructure(byte[] Envelope, byte[] Body, byte[] BodyStructure);
