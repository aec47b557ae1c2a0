namespace MailProxy.Moves.OldCopies;

/// <summary>An old copy was purged, or would be in a dry run.</summary>
/// <param name="Purged">The user.</param>
/// <param name="Brought">The late messages that the live mailbox got first.</param>
/// <param name="SetAside">The number of messages and scripts that were set aside first.</param>
/// <param name="Left">A sentence for each thing that stays in the old copy.</param>
public sealed record PurgedCopy(
    string Purged, string Store, long Messages, long Octets, long Brought, long SetAside, IReadOnlyList<string> Left) : MoveLine;

/// <param name="Failed">The user whose old copy was not purged, or only in part.</param>
public sealed record PurgeFailure(string Failed, string Store, string Reason) : MoveLine
{
    /// <summary>A code for the reason, such as <c>parted</c>.</summary>
    public string? Cause { get; init; }
}

/// <param name="Looked">How many of the <paramref name="Users"/> the command is done with.</param>
public sealed record PurgeProgress(int Looked, int Users, int Copies, long Octets) : MoveLine;
