namespace MailProxy.Moves.ForeignStores.Targets;

/// <summary>
/// Lets clients with QRESYNC learn of expunges that only the old store has seen (RFC 7162 3.2.5). Dovecot answers from a folder's
/// log, which a copy lacks, but reports all missing UIDs if the client's mod-sequence is older than that log. So the copy's
/// HIGHESTMODSEQ is raised above all that clients know, and its log begins anew. That takes two resets, because Dovecot keeps the log before.
/// </summary>
internal sealed class ExpungeHistory(Account target, RecordedBackups backups, LockCheck requireLock, StoreFacts facts, TextWriter output)
{
    // The old store goes on counting until the hold.
    private const ulong Lead = 1_000_000;

    private readonly HashSet<(string Name, uint UidValidity)> _done = [];

    /// <summary>Call this when a folder was copied again.</summary>
    public void Forget() => _done.Clear();

    /// <summary>Treats each folder once, and only one from which mail was expunged. The copy's keywords may need correcting afterwards.</summary>
    public async Task CorrectAsync(Mailbox live, CancellationToken stop)
    {
        var all = live.WithoutMark().Folders.Where(folder => folder.HighestModSeq > 0).ToList();
        var due = all.FindAll(folder => folder.Messages.Count + 1 < folder.UidNext && !_done.Contains((folder.Name, folder.UidValidity)));
        if (due.Count == 0)
        {
            return;
        }

        var format = await target.Files!.FormatAsync(stop);
        var copy = await target.ReadAsync(stop, withMessages: false);
        List<(Folder Original, Folder Copy)> pairs =
        [
            .. from folder in format == MailFormat.Mdbox ? all : due
               let other = FolderPlan.CopyOf(folder, copy)
               where other?.UidValidity == folder.UidValidity
               select (folder, other),
        ];
        _done.UnionWith(pairs.Select(pair => (pair.Original.Name, pair.Original.UidValidity)));
        if (pairs.Count > 0 && (format == MailFormat.Other || !await TryResetAsync(pairs, format, stop))
            && facts.HideExpunges.TryAdd(target.Node.Id, true))
        {
            await output.WriteLineAsync(
                $"{target.Node.Id} cannot tell clients with QRESYNC which messages were expunged before the move, as for {target.Name}. "
                + "A client that was offline may go on showing them.");
        }
    }

    private async Task<bool> TryResetAsync(List<(Folder Original, Folder Copy)> pairs, MailFormat format, CancellationToken stop)
    {
        var commands = pairs.ConvertAll(
            pair => Doveadm.Update(target.Name, pair.Copy.UnicodeName, "minHighestModseq", pair.Original.HighestModSeq + Lead));
        foreach (var (_, folder) in pairs.Take(format == MailFormat.Mdbox ? 1 : pairs.Count))
        {
            commands.AddRange(ResetsOf(folder, format));
        }

        await target.EndImapSessionAsync();
        var answers = await backups.RunAsync(() => target.Doveadm!.RunLongAsync(commands, requireLock, stop), stop);
        return answers.All(answer => answer.Exit == 0);
    }

    private (string, JsonObject)[] ResetsOf(Folder folder, MailFormat format)
    {
        if (format != MailFormat.Maildir)
        {
            // With mdbox, this makes the indexes of all folders anew.
            (string, JsonObject) rebuild = ("forceResync", new() { ["user"] = target.Name, ["mailboxMask"] = folder.UnicodeName });
            return [rebuild, rebuild];
        }

        // Only another UIDVALIDITY resets a Maildir's index. If a standby's replication sees it, the higher one wins.
        uint[] validities = [folder.UidValidity > 1 ? folder.UidValidity - 1 : 2, folder.UidValidity];
        return Array.ConvertAll(validities, validity => Doveadm.Update(target.Name, folder.UnicodeName, "uidValidity", validity));
    }
}
