namespace MailProxy.MoveApi;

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
