namespace MailProxy.MoveApi;

/// <summary>
/// The answer to <c>GET /moves/users/{user}/push/{mailbox}?move=&amp;uidValidity=</c>: what the copy of a mailbox has. The client chooses the mailbox's number.
/// </summary>
public sealed record PushedMailbox(uint UidNext, ulong HighestModSeq, IReadOnlyList<PushedMessage> Messages);

/// <summary>One of the mailboxes that <c>POST /moves/users/{user}/lists?move=</c> lists. The answer has them in the same order.</summary>
public sealed record PushedName(ulong Mailbox, uint UidValidity)
{
    public const int MaxPerRequest = 250;
}

/// <summary>
/// A message that a client copies here. The body of <c>POST /moves/users/{user}/push/{mailbox}</c> has for each message: the length of its content, the
/// content, the length of this record in JSON, and the JSON. Lengths are big-endian int32. A content of length -1 changes only flags and mod-sequence.
/// </summary>
/// <param name="Flags">As in IMAP, separated by blanks.</param>
public sealed record PushedMessage(
    uint Uid, ulong ModSeq, string Flags, [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] DateTimeOffset? InternalDate = null)
{
    /// <summary>The <see cref="MailDigest"/>, in a list that was asked for with <c>digests=true</c>.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public UInt128? Digest { get; init; }
}

/// <summary>The answer to <c>GET /moves/room</c>.</summary>
/// <param name="Octets">The size of the mail of the users whom the store serves.</param>
/// <param name="FreeOctets">What the store can take before it refuses new mail. Null if the mail is in PostgreSQL.</param>
/// <param name="OldOctets">The size of the old copies.</param>
public sealed record StoreTotals(long Users, long Octets, long? FreeOctets, long OldOctets);
