namespace MailProxy.Store.Engine;

/// <summary>
/// An open mailbox. Several sessions can have the same mailbox open. Each session compares snapshots to find out what it must tell its client.
/// </summary>
public interface IMailbox : IAsyncDisposable
{
    /// <summary>The name under which the mailbox was opened.</summary>
    string Name { get; }

    uint UidValidity { get; }

    /// <summary>The current counters and messages. Reading this property is cheap: all sessions share one immutable object until something changes.</summary>
    MailboxSnapshot Snapshot { get; }

    ListedKeywords ListedKeywords { get; }

    /// <summary>The lowest UID that no session has seen as \Recent yet (RFC 3501 2.3.2).</summary>
    uint FirstRecent { get; }

    /// <summary>
    /// Claims the \Recent flag for the calling session, so that no other session gets it. This covers all unclaimed messages whose UID is below
    /// <paramref name="uidNext"/>. Returns the first claimed UID. If there was nothing to claim, the result is <paramref name="uidNext"/> or higher. After a
    /// crash, another session might see some of these messages as \Recent again.
    /// </summary>
    uint TakeRecent(uint uidNext);

    /// <summary>Raised, on any thread, after a change has become durable. Handlers must not block.</summary>
    event Action? Changed;

    /// <summary>Appends a completed draft. The task returns the message's UID when the message is durable.</summary>
    ValueTask<uint> AppendAsync(
        IMessageDraft draft, MessageFlags flags, IReadOnlyList<string> keywords, DateTimeOffset internalDate, CancellationToken cancellationToken);

    /// <summary>Appends either all of the messages, or none (RFC 3502). Returns their UIDs.</summary>
    /// <param name="replaced">A message of the same user that is expunged in the same step (RFC 8508).</param>
    ValueTask<IReadOnlyList<uint>> AppendAsync(IReadOnlyList<NewMessage> messages, (IMailbox Mailbox, uint Uid)? replaced, CancellationToken cancellationToken);

    /// <summary>Changes flags. Skips messages with a mod-sequence above <paramref name="unchangedSince"/> (RFC 7162 3.1.3), and returns their UIDs.</summary>
    ValueTask<IReadOnlyList<uint>> StoreFlagsAsync(
        IReadOnlyList<uint> uids, FlagChange change, MessageFlags flags, IReadOnlyList<string> keywords, ulong? unchangedSince,
        CancellationToken cancellationToken);

    /// <summary>
    /// Copies either all of the given messages to another mailbox of the user, or none. The copies keep flags, keywords and internal date. Returns the UIDs of
    /// the copies, or null if the target mailbox does not exist.
    /// </summary>
    ValueTask<CopyResult?> CopyAsync(IReadOnlyList<uint> uids, string targetName, CancellationToken cancellationToken);

    /// <summary>Moves either all of the given messages to another mailbox of the user, or none (RFC 6851).</summary>
    ValueTask<CopyResult?> MoveAsync(IReadOnlyList<uint> uids, string targetName, CancellationToken cancellationToken);

    /// <summary>Removes messages, even if they are not marked as \Deleted. UIDs that do not exist are skipped.</summary>
    ValueTask<IReadOnlyList<uint>> ExpungeAsync(IReadOnlyList<uint> uids, CancellationToken cancellationToken);

    /// <summary>Reads the data that FETCH returns for ENVELOPE, BODY and BODYSTRUCTURE. Returns null if the message is gone.</summary>
    ValueTask<MessageStructure?> ReadStructureAsync(uint uid, CancellationToken cancellationToken);

    /// <summary>
    /// Calls a function for each wanted message, in any order. The function gets the message's position in <paramref name="indexes"/>, and its ENVELOPE.
    /// Messages that are gone are left out. The function must not use the store.
    /// </summary>
    /// <returns>The number of calls.</returns>
    int ReadEnvelopes(MessageList messages, IReadOnlyList<int> indexes, Action<int, ReadOnlySpan<byte>> each);

    /// <summary>Returns the SHA-256 digest of a message's content, or null if the message is gone.</summary>
    byte[]? ReadDigest(uint uid);

    /// <summary>Opens a message's content as a seekable stream. Returns null if the message is gone.</summary>
    ValueTask<Stream?> OpenContentAsync(uint uid, CancellationToken cancellationToken);
}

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
