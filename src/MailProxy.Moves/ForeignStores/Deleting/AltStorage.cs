namespace MailProxy.Moves.ForeignStores.Deleting;

/// <summary>A user's folder in a Dovecot's alternative storage, to which <c>doveadm altmove</c> takes old mail.</summary>
internal sealed record AltStorage(string Store, DovecotFiles Files, string Folder)
{
    /// <summary>Returns null if the store has no such storage, or no doveadm.</summary>
    public static async Task<AltStorage?> FindAsync(Account account, CancellationToken stop)
    {
        if (account.Files is not { } files || await files.PathsAsync("alt-dir", ["INBOX"], stop) is not [var inbox])
        {
            return null;
        }

        var end = inbox.LastIndexOf("/mailboxes/", StringComparison.Ordinal);
        return new(account.Node.Id, files, end > 0 ? inbox[..end] : inbox);
    }

    /// <summary>Writes an empty file.</summary>
    public async Task WriteAsync(string name, CancellationToken stop)
    {
        var answer = await Files.RunAsync("fsPut", new() { ["inputPath"] = "/dev/null", ["path"] = $"{Folder}/{name}" }, stop);
        if (answer.Exit != 0)
        {
            throw new MoveException($"{Store}: doveadm fs put ended with {answer.Exit}. See Dovecot's log");
        }
    }

    public async Task<bool> HasAsync(string name, CancellationToken stop)
    {
        var answer = await Files.RunAsync("fsStat", new() { ["path"] = $"{Folder}/{name}" }, stop);
        if (answer.Exit is not (0 or Doveadm.NotFound))
        {
            throw new MoveException($"{Store}: doveadm fs stat ended with {answer.Exit}. See Dovecot's log");
        }

        return answer.Exit == 0;
    }
}
