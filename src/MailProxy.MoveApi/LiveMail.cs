namespace MailProxy.MoveApi;

/// <summary>What the store that serves a user has just handed out. Another store may delete its copies of this mail.</summary>
/// <param name="Scripts"><see cref="MailDigest.Exact"/> of each Sieve script.</param>
/// <param name="Run">A reference store's <see cref="ExportHead.Run"/>.</param>
public sealed record LiveMail(string Store, IReadOnlyList<LiveFolder> Folders, IReadOnlyList<UInt128> Scripts, string? Run = null)
{
    /// <summary>True if the routes lead to an old copy. What that lacks may have been purged, and not deleted by the user.</summary>
    public bool IsOldCopy { get; init; }
}

/// <param name="Name">In Unicode, with <c>/</c> between levels.</param>
/// <param name="Messages">The <see cref="MailDigest"/> of each UID. It is 0 for a message that is listed, but cannot be read.</param>
public sealed record LiveFolder(string Name, uint UidValidity, uint UidNext, IReadOnlyDictionary<uint, UInt128> Messages)
{
    /// <summary>Stands for the digest of a message whose content was not asked for.</summary>
    public static UInt128 Unread => UInt128.MaxValue;

    /// <summary>The UIDs that the folder is known to have skipped, or null.</summary>
    [JsonIgnore]
    public SkippedUids? Skipped { get; init; }
}
