namespace MailProxy.ForeignStores.Deleting;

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

    public async Task DeleteMailAsync(Review review, CancellationToken stop)
    {
        await account.ByImapAsync(session => DeleteMailAsync(session, review, stop), stop);
        if (account.Doveadm is { } doveadm)
        {
            await gate.FreeRoomAsync(doveadm, stop);
        }
    }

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
                await EmptyAsync(session, review, folder, stop);
            }
            else
            {
                await DeleteFolderAsync(session, review, folder, stop);
            }
        }

        var rest = (await session.ReadAsync(withMessages: true, stop)).WithoutMark();
        foreach (var folder in rest.Folders.Where(folder => folder.Messages.Count > 0 && !Stays(rest, folder)))
        {
            Leave(folder, $"{PrintableText.Of(folder.Path)} has {folder.Messages.Count} messages now. If {account.Node.Id} keeps deleted mail "
                + $"there, as lazy_expunge does, the room is free when that mail ends. Otherwise they are new: {again}");
        }

        // The record goes last, and only if the next purge does not need it.
        if (Left.Count == 0 && mailbox.Mark is { } mark)
        {
            await EmptyAsync(session, review, mark, stop);
        }
    }

    private async Task EmptyAsync(ImapSession session, Review review, Folder folder, CancellationToken stop)
    {
        var expunged = await gate.EmptyAsync(session, review, folder, stop);
        var now = await session.SelectAsync(folder, stop);
        await session.LeaveAsync(now, stop);

        // Dovecot answers OK also if it has no right to expunge.
        var remaining = now.Messages.Select(message => message.Uid).ToHashSet();
        Deleted.AddRange(expunged.Where(mail => !remaining.Contains(mail.Uid)));
        if (expunged.Exists(mail => remaining.Contains(mail.Uid)))
        {
            Leave(folder, $"{account.Node.Id} did not expunge the mail in {PrintableText.Of(folder.Path)}");
        }
        else if (remaining.Count > 0)
        {
            LeaveNewMail(folder);
        }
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
