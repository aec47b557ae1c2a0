namespace MailProxy.Moves.OldCopies;

/// <summary>The result of a merge or a restore, in messages and scripts.</summary>
/// <param name="Store">Where the user lives.</param>
/// <param name="Restored">The set-aside files whose mail is all there now, as MACHINE:PATH.</param>
public sealed record MergeEnd(
    bool Done, string User, string Store, long Added, long Present, IReadOnlyList<string> Restored, IReadOnlyList<string> Problems) : MoveLine;
