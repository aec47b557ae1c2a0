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
