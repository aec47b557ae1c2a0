using MailProxy.MoveApi;
using MailProxy.Moves.Bulk;
using MailProxy.Moves.OldCopies;

namespace MailProxy.Operations.OldCopies;

/// <param name="Done">True if each selected file is deleted, and each place has answered.</param>
/// <param name="Deleted">In a dry run, the files that would be deleted.</param>
/// <param name="NotAsked">A sentence for each place whose files may be missing.</param>
public sealed record DeletedSetAside(
    bool Done, bool DryRun, IReadOnlyList<SetAsideFile> Deleted, IReadOnlyList<KeptFile> Kept, IReadOnlyList<string> NotAsked)
    : Answer
{
    /// <summary>The same command with --force, if that would delete more.</summary>
    internal string? Forced { get; init; }

    internal override bool IsGood => Done;

    internal override string ToText()
    {
        var (files, size) = (Deleted.Count, Amount.Size(Deleted.Sum(file => file.Octets)));
        var verb = DryRun ? "would be deleted" : "were deleted";
        List<string> lines =
        [
            $"{files} set-aside files with {Deleted.Sum(file => file.Messages)} messages ({size}) {verb}.",
            .. Deleted.Select(file => $"  {file.Machine}:{file.Path} ({file.Cause})"),
            .. Kept.Select(kept => $"  not deleted: {kept.File.Machine}:{kept.File.Path}: {kept.Text}"),
            .. NotAsked,
        ];
        if (Forced is not null)
        {
            lines.Add($"If nobody needs that mail, run: {Forced}");
        }

        return string.Join('\n', lines.Select(ControlCharacters.Escape));
    }
}
