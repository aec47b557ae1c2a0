namespace MailProxy.Moves.OldCopies;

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
