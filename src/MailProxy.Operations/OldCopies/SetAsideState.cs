using MailProxy.MoveApi;

namespace MailProxy.Operations.OldCopies;

/// <summary>The set-aside files as <c>status</c> needs them.</summary>
internal sealed record SetAsideState(IReadOnlyList<SetAsideFile> Files, IReadOnlyList<AbandonedFile> Abandoned)
{
    public static SetAsideState None { get; } = new([], []);

    /// <summary>The places whose files are missing here. The store is empty if the place is none.</summary>
    public IReadOnlyList<(string Store, string Sentence)> Gaps { get; init; } = [];
}

/// <summary>An unverified set-aside file of a user on whom no command works.</summary>
/// <param name="IsMoving">True if the user has an interrupted move.</param>
internal sealed record AbandonedFile(SetAsideFile File, bool IsMoving);
