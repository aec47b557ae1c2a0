namespace MailProxy.Moves.ForeignStores.Deleting;

/// <summary>Asks the gate to delete each folder that is the user's alone, and notes what stays.</summary>
/// <param name="again">The advice to repeat the command, for the sentences in <see cref="Left"/>.</param>
internal sealed class Emptying(Account account, DeletionGate gate, string again)
{
    private readonly HashSet<string> _staying = [];

    /// <summary>A sentence for each thing that stays.</summary>
    public List<string> Left { get; } = [];

    public List<Mail> Deleted { get; } = [];

    // RFC 9051 6.3.6: the folders below a folder get its new name too. So a folder stays with those below it.
    public bool Stays(Mailbox mailbox, Folder folder) => _staying.Contains(folder.Name)
        || (folder.Name != "INBOX" && _staying.Any(name => name.StartsWith(folder.Name + mailbox.Separator, StringComparison.Ordinal)));

    public async Task LeaveSharedFoldersAsync(Mailbox mailbox, string user, TextWriter notes, CancellationToken stop)
    {
        _staying.UnionWith(mailbox.Others);
        foreach (var prefix in mailbox.Foreign)
        {
            await notes.WriteLineAsync($"{user}: The folders in '{PrintableText.Of(prefix)}' are not the user's own, and stay.");
        }

        foreach (var name in mailbox.Closed)
        {
            Left.Add($"{PrintableText.Of(name)} stays, because {account.Node.Id} does not open it. Give the user the right r on it, and {again}");
        }

        foreach (var (folder, others) in await account.ByImapAsync(session => SharedFolders.FindAsync(session, mailbox, account.Name, stop), stop))
        {
            Leave(folder, $"{PrintableText.Of(folder.Path)} stays, because it is shared with {others}. Take those rights away, and {again}");
        }

        if (account.Files is { } files)
        {
            foreach (var folder in await new LinkedFolders(files).FindAsync(mailbox, stop))
            {
                Leave(folder, $"{PrintableText.Of(folder.Path)} stays, because it lies below a symbolic link, and others may use it. Remove the link");
            }
        }
    }

    public Task DeleteMailAsync(Review review, CancellationToken stop) => account.ByImapAsync(session => DeleteMailAsync(session, review, stop), stop);

    private void Leave(Folder folder, string sentence)
    {
        _staying.Add(folder.Name);
        Left.Add(sentence);
    }

    private void LeaveNewMail(Folder folder) => Leave(
        folder, $"mail that came just now is still in {PrintableText.Of(folder.Path)}. Find out who delivers to {account.Node.Id}, and {again}");

    private async Task DeleteMailAsync(ImapSession session, Review review, CancellationToken stop)
    {
        var mailbox = review.Copy.Mailbox;

        // Longer names first, so that a folder goes after those below it.
        var folders = mailbox.WithoutMark().Folders.Where(folder => folder is not { Path: Probes.Name, Messages.Count: 0 });
        foreach (var folder in folders.OrderByDescending(folder => folder.Name.Length).Where(folder => !Stays(mailbox, folder)))
        {
            if (folder.Name == "INBOX")
            {
                Deleted.AddRange(await EmptyAsync(session, review, folder, stop));
            }
            else
            {
                await DeleteFolderAsync(session, review, folder, stop);
            }
        }

        var hasKeptDeletedMail = await SweepAsync(session, review, stop);

        // The record goes last, and only if the next purge does not need it.
        if (Left.Count > 0 || mailbox.Mark is not { } mark)
        {
            return;
        }

        if (review.Copy is { IsRecordInConsul: true, Record: { } record, Since: { } since })
        {
            // There is room now. A mark that has had a record shows that the purge is complete.
            await review.Copy.MarkAsync(session, record, since, stop);
        }

        await EmptyAsync(session, review, mark, stop);
        if (hasKeptDeletedMail)
        {
            await SweepAsync(session, review, stop);
        }
    }

    // With lazy_expunge, deleted mail turns up in another folder, and only an expunge there frees its files.
    private async Task<bool> SweepAsync(ImapSession session, Review review, CancellationToken stop)
    {
        var rest = (await session.ReadAsync(withMessages: true, stop)).WithoutMark();
        var filled = rest.Folders.Where(folder => folder.Messages.Count > 0 && !Stays(rest, folder)).ToList();
        foreach (var folder in filled)
        {
            await EmptyAsync(session, review, folder, stop);
        }

        return filled.Count > 0;
    }

    // Returns the messages that have gone.
    private async Task<List<Mail>> EmptyAsync(ImapSession session, Review review, Folder folder, CancellationToken stop)
    {
        var expunged = await gate.EmptyAsync(session, review, folder, stop);
        var now = await session.SelectAsync(folder, stop);
        await session.LeaveAsync(now, stop);

        // Dovecot answers OK also if it has no right to expunge.
        var remaining = now.Messages.Select(message => message.Uid).ToHashSet();
        if (expunged.Exists(mail => remaining.Contains(mail.Uid)))
        {
            Leave(folder, $"{account.Node.Id} did not expunge the mail in {PrintableText.Of(folder.Path)}");
        }
        else if (remaining.Count > 0)
        {
            LeaveNewMail(folder);
        }

        return expunged.FindAll(mail => !remaining.Contains(mail.Uid));
    }

    private async Task DeleteFolderAsync(ImapSession session, Review review, Folder folder, CancellationToken stop)
    {
        switch (await gate.DeleteFolderAsync(session, review, folder, stop))
        {
            case Removal.Done:
                Deleted.AddRange(review.Copy.Mail.Where(mail => ReferenceEquals(mail.Folder, folder)));
                break;
            case Removal.HasNewMail:
                LeaveNewMail(folder);
                break;
            case Removal.Refused when folder.Messages.Count > 0:
                Leave(folder, $"{PrintableText.Of(folder.Path)} stays, because {account.Node.Id} refuses to rename or delete it. It may be public");
                break;
        }
    }
}
