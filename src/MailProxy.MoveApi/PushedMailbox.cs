namespace MailProxy.MoveApi;

/// <summary>
/// The answer to <c>GET /moves/users/{user}/push/{mailbox}?move=&amp;uidValidity=</c>: what the copy of a mailbox has. The client chooses the mailbox's number.
/// </summary>
public sealed record PushedMailbox(uint UidNext, ulong HighestModSeq, IReadOnlyList<PushedMessage> Messages);

/// <summary>
/// A message that a client copies here. The body of <c>POST /moves/users/{user}/push/{mailbox}</c> has for each message: the length of its content, the
/// content, the length of this record in JSON, and the JSON. Lengths are big-endian int32. A content of length -1 changes only flags and mod-sequence.
/// </summary>
/// <param name="Flags">As in IMAP, separated by blanks.</param>
public sealed record PushedMessage(
    uint Uid, ulong ModSeq, string Flags, [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] DateTimeOffset? InternalDate = null)
{
    /// <summary>The <see cref="MailDigest"/>, in a list that was asked for with <c>digests=true</c>. Stores up to commit e2ebe377 send none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public UInt128? Digest { get; init; }
}

/// <summary>The body of <c>POST /moves/users/{user}/push</c>, which ends a pass.</summary>
/// <param name="Hold">Any id if the copy is complete, which the activation must name again. Otherwise null.</param>
/// <param name="Removed">The UIDs that the other server no longer has, by the number of the mailbox.</param>
public sealed record PushEnd(
    string? Hold, IReadOnlyList<ExportedName> Names, IReadOnlyList<string> Subscriptions, IReadOnlyDictionary<ulong, uint[]> Removed, UserScripts? Scripts,
    KeptUidls? Uidls)
{
    /// <summary>True if the source may lack mail that its user has not deleted, as an old copy does.</summary>
    public bool HasGaps { get; init; }

    /// <summary>
    /// The <see cref="SumOf"/> each mailbox as the command has compared it, or null. The store refuses if it has other UIDs now.
    /// </summary>
    public IReadOnlyDictionary<ulong, ulong>? Compared { get; init; }

    /// <summary>The number of the UIDs in the upper half, plus their sum.</summary>
    public static ulong SumOf(IEnumerable<uint> uids) => uids.Aggregate(0UL, (sum, uid) => unchecked(sum + (1UL << 32) + uid));

    public bool IsAsCompared(ulong mailbox, IEnumerable<uint> uids) =>
        Compared is null || !Compared.TryGetValue(mailbox, out var sum) || sum == SumOf(uids);
}

/// <summary>The answer to <c>GET /moves/room</c>.</summary>
/// <param name="Octets">The size of the mail of the users whom the store serves.</param>
/// <param name="FreeOctets">What the store can take before it refuses new mail. Null if the mail is in PostgreSQL.</param>
/// <param name="OldOctets">The size of the old copies. Null from a store up to commit e2ebe377.</param>
public sealed record StoreTotals(long Users, long Octets, long? FreeOctets, long? OldOctets = null);
