namespace MailProxy.Moves.OldCopies;

/// <param name="Problems">A sentence for each store or folder that may still have mail of the user.</param>
public sealed record EraseEnd(bool Done, string User, IReadOnlyList<ErasedCopy> Erased, IReadOnlyList<string> Problems) : MoveLine
{
    /// <summary>The files that have the mail now, or null if there are none.</summary>
    public IReadOnlyList<SetAsideFile>? SetAsideFiles { get; init; }
}

public sealed record ErasedCopy(string Store, long Messages);
