namespace MailProxy.Operations.OldCopies;

public sealed record ClearBackupRequest : Request<ClearedBackups>
{
    [Argument("USER", "The canonical name, or an address.")]
    public required string User { get; init; }

    [Option("Ask for no proof, because that Dovecot was restarted or is gone for good. A backup that still runs deletes the user's new mail.")]
    public bool Restarted { get; init; }
}

/// <param name="Cleared">How many records were deleted.</param>
/// <param name="Standing">A sentence for each record that stays, with what to do.</param>
public sealed record ClearedBackups(bool Done, string User, int Cleared, IReadOnlyList<string> Standing) : Answer
{
    internal override bool IsGood => Done;

    internal override string ToText()
    {
        var lines = Standing.ToList();
        if (Cleared > 0)
        {
            lines.Add($"{Cleared} records of a doveadm backup of {User} were cleared.");
        }

        if (lines.Count == 0)
        {
            lines.Add($"No doveadm backup of {User} is recorded.");
        }

        return string.Join('\n', lines.Select(ControlCharacters.Escape));
    }
}
