namespace MailProxy.Moves.OldCopies;

/// <summary>An old copy was purged, or would be in a dry run.</summary>
/// <param name="Purged">The user.</param>
/// <param name="Brought">The late messages that the live mailbox got first.</param>
/// <param name="SetAside">The number of messages and scripts that were set aside first.</param>
/// <param name="Left">A sentence for each thing that stays in the old copy.</param>
public sealed record PurgedCopy(
    string Purged, string Store, long Messages, long Octets, long Brought, long SetAside, IReadOnlyList<string> Left) : MoveLine;

/// <param name="Failed">The user whose old copy was not purged, or only in part.</param>
public sealed record PurgeFailure(string Failed, string Store, string Reason) : MoveLine;

/// <param name="Looked">How many of the <paramref name="Users"/> the command is done with.</param>
public sealed record PurgeProgress(int Looked, int Users, int Copies, long Octets) : MoveLine;

/// <summary>The sums of a purge.</summary>
public sealed record PurgeEnd(bool Done, bool DryRun) : MoveLine
{
    public int Copies { get; init; }

    public long Messages { get; init; }

    public long Octets { get; init; }

    public long Brought { get; init; }

    public long SetAside { get; init; }

    public int TooYoung { get; init; }

    public int OfUnknownAge { get; init; }

    public int Failures { get; init; }

    /// <summary>The first 100 failures.</summary>
    public IReadOnlyList<PurgeFailure> Failed { get; init; } = [];

    /// <summary>The first 100 things that stay in purged copies.</summary>
    public IReadOnlyList<string> Left { get; init; } = [];

    public IReadOnlyList<string> Remarks { get; init; } = [];

    public IReadOnlyList<SetAsideFile>? SetAsideFiles { get; init; }
}

/// <summary>The result of a merge or a restore, in messages and scripts.</summary>
/// <param name="Store">Where the user lives.</param>
/// <param name="Restored">The set-aside files whose mail is all there now, as MACHINE:PATH.</param>
public sealed record MergeEnd(
    bool Done, string User, string Store, long Added, long Present, IReadOnlyList<string> Restored, IReadOnlyList<string> Problems) : MoveLine;
