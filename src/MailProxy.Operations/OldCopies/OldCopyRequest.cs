namespace MailProxy.Operations.OldCopies;

/// <summary>A request that keeps no record of its work, because it asks the routes and stores afresh. To continue it, repeat it.</summary>
public abstract record OldCopyRequest : Request<Ended>;

public sealed record PurgeUserRequest : OldCopyRequest
{
    [Argument("USER", "The canonical name, or an address.")]
    public required string User { get; init; }

    [Option("The store with the old copy. Default: every store but the one at which the user lives.", Placeholder = "STORE")]
    public string? From { get; init; }

    [Option("Say how much would be deleted and set aside. No mail is deleted.")]
    public bool DryRun { get; init; }

    internal override bool OnlyLooks => DryRun;
}

public sealed record MergeUserRequest : OldCopyRequest
{
    [Argument("USER", "The canonical name, or an address.")]
    public required string User { get; init; }

    [Option("The store whose mail is added. Required.", Placeholder = "STORE")]
    public string? From { get; init; }

    [Option("Also add what a move has copied before. This brings back mail that the user has deleted since.")]
    public bool All { get; init; }

    [Option("For a renamed user: add the mail that STORE has under this name, which must be no user's any more.", Placeholder = "NAME")]
    public string? OldName { get; init; }

    internal override string? Problem() => string.IsNullOrEmpty(From) ? "Name the store whose mail is added: --from STORE." : null;
}

public sealed record EraseUserRequest : OldCopyRequest
{
    [Argument("USER", "The canonical name of a closed account: one that is locked, disabled, or gone from the directory.")]
    public required string User { get; init; }

    [Option("The name once more. Required.", Placeholder = "USER")]
    public string? Confirm { get; init; }

    internal override string? Problem() =>
        User.Trim().Length > 0 && Confirm == User ? null : "This removes all mail of the user from all stores. Type the same name again: --confirm USER.";
}

public sealed record RestoreSetAsideRequest : OldCopyRequest
{
    [Argument("USER", "The canonical name, or an address.")]
    public required string User { get; init; }

    [Option("Only this file of 'mailproxy set-aside'. Without --api, also the path of a copy.", Placeholder = "NAME_OR_PATH")]
    public string? File { get; init; }

    [Option("For a renamed user: restore the files of this name, which must be no user's any more.", Placeholder = "NAME")]
    public string? OldName { get; init; }
}
