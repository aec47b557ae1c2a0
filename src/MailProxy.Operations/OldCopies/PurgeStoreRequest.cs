namespace MailProxy.Operations.OldCopies;

public sealed record PurgeStoreRequest : OldCopyRequest
{
    [Argument("STORE", "The store with the old copies.")]
    public required string Store { get; init; }

    [Option("Only copies whose user left at least so long ago, such as 7d or 12h. 0d: all, also those of unknown age. Required.", Placeholder = "AGE")]
    public string? OlderThan { get; init; }

    [Option("Say how much would be deleted and set aside. No mail is deleted.")]
    public bool DryRun { get; init; }

    [Option("Look only at the users in this file, one on each line.", IsLocal = true, Placeholder = "FILE")]
    public string? Users { get; init; }

    [Option("Users that are purged at the same time, 1 to 64. A purge reads all mail of its user at both stores.", Min = 1, Max = 64)]
    public int Parallel { get; init; } = 4;

    internal override bool OnlyLooks => DryRun;

    internal override string? Problem()
    {
        if (AgeOf(OlderThan) is null)
        {
            return "Give --older-than with an age such as 7d or 12h. Choose one within which the new stores were backed up.";
        }

        return Users is "" ? "--users: name a file." : null;
    }
}
