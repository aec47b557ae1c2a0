namespace MailProxy.Operations.OldCopies;

public sealed record ClearBackupRequest : Request<ClearedBackups>
{
    [Argument("USER", "The canonical name, or an address.")]
    public required string User { get; init; }

    [Option("Ask for no proof, because that Dovecot was restarted or is gone for good. A backup that still runs deletes the user's new mail.")]
    public bool Restarted { get; init; }
}
