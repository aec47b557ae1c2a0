using MailProxy.MoveApi;
using MailProxy.Moves.Bulk;
using MailProxy.Moves.OldCopies;

namespace MailProxy.Operations.OldCopies;

/// <summary>A file is selected if it fits all of <see cref="User"/>, <see cref="OlderThan"/> and <see cref="File"/> that are given.</summary>
public sealed record DeleteSetAsideRequest : Request<DeletedSetAside>
{
    [Argument("USER", "Only the files of this user, by the name that 'mailproxy set-aside' shows.")]
    public string? User { get; init; }

    [Option("Only files that were written at least so long ago, such as 30d or 12h. 0d: all.", Placeholder = "AGE")]
    public string? OlderThan { get; init; }

    [Option("Only this file of 'mailproxy set-aside'.", Placeholder = "NAME_OR_PATH")]
    public string? File { get; init; }

    [Option("Also delete files that may have the last copy of mail that their user misses.")]
    public bool Force { get; init; }

    [Option("Say which files would be deleted. None is.")]
    public bool DryRun { get; init; }

    internal override bool OnlyLooks => DryRun;

    internal override string? Problem()
    {
        if (OlderThan is not null && AgeOf(OlderThan) is null)
        {
            return "Give --older-than an age such as 30d or 12h.";
        }

        // An unset variable in a script must not widen the selection.
        if (User?.Trim() is "" || File?.Trim() is "")
        {
            return "USER and --file must not be empty.";
        }

        return (User ?? OlderThan ?? File) is null ? "Say which files to delete: give USER, --older-than AGE or --file NAME." : null;
    }
}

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
        var (files, size) = (Deleted.Count, BulkMoveReport.Size(Deleted.Sum(file => file.Octets)));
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
