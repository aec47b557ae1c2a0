namespace MailProxy.ForeignStores;

/// <summary>
/// The mail that stays at a Dovecot which does not serve the user. A folder there has a message that says which mail is only a copy. Without it, a folder that
/// the user deletes later would look like mail that a wrong route has brought. The record is in the mailbox, so it is never older or newer than the mail.
/// </summary>
internal static class OldCopy
{
    public const string Mark = ForeignMail.OldCopyMark;

    /// <summary>Creates the folder, unless an earlier move has.</summary>
    public static async Task CreateFolderAsync(ImapSession session, Mailbox mailbox, CancellationToken stop)
    {
        var name = ImapClient.Quote(mailbox.Prefix + Mark);
        await session.Imap.RunAsync($"CREATE {name}", stop);
        ImapClient.Require(await session.Imap.RunAsync($"STATUS {name} (MESSAGES)", stop), $"the new folder {Mark}");
    }

    /// <param name="mailbox">What the store had when it was found to have nothing but copies.</param>
    public static Task MarkAsync(Account account, Mailbox mailbox, TimeProvider time, CancellationToken stop) => account.ByImapAsync(
        async session =>
        {
            await CreateFolderAsync(session, mailbox, stop);
            var text = "Subject: This mailbox is an old copy\r\n\r\nThe user lives at another store. A move to this store replaces the mail below these UIDs:\r\n"
                + Watermarks.Of(mailbox);
            await session.Imap.AppendAsync(mailbox.Prefix + Mark, @"\Seen", time.GetUtcNow(), Encoding.ASCII.GetBytes(text), stop);
            return true;
        },
        stop);

    /// <summary>Returns a sentence if <paramref name="present"/>, the mail at the new store, has a message that never came from the old one.</summary>
    /// <param name="isFresh">True before a new move. Nothing was copied since the mark then, so no later message is excused as expunged at the old store.</param>
    /// <param name="known">What an earlier look in this move has found to be copies; null for the first look.</param>
    public static async Task<string?> FindForeignAsync(
        Account source, Account target, Mailbox present, CancellationToken stop, bool isFresh = false, Watermarks? known = null)
    {
        var filled = present.Folders.Where(folder => folder.UidNext > (known?.Of(folder) ?? 1) && folder.Path != Mark).ToList();
        if (filled.Count == 0)
        {
            return null;
        }

        var original = await source.ReadAsync(stop, withMessages: false);
        var marks = known ?? (await ReadMarkAsync(target, present, stop) is { } found && found.IsContinuedBy(original.Inbox) ? found : null);
        var unknown = await target.ReadDigestsAsync(filled.Where(folder => folder.UidNext > (marks?.Of(folder) ?? 1)), stop, marks);
        var isSourceOld = known is null && original.Folders.Any(folder => folder.Path == Mark);
        IReadOnlyList<(string Folder, int Count)> Find(List<MailFolder> originals) =>
            ForeignMail.Find(originals, unknown, excusesExpunged: !isSourceOld && !(isFresh && marks is not null));

        // Copies usually have the UIDs of their originals. Only if that does not explain them, all mail at the old store is read.
        var foreign = unknown.TrueForAll(folder => folder.Messages.Count == 0)
            ? [] : Find(await source.ReadDigestsAsync(original.Folders.Where(folder => folder.UidNext > (marks?.Of(folder) ?? 1)), stop, marks));
        foreign = foreign.Count == 0 || marks is null ? foreign : Find(await source.ReadDigestsAsync(original.Folders, stop));
        return foreign.Count == 0 ? null
            : $"{ForeignMail.Describe(foreign, target.Name, source.Node.Id, target.Node.Id)}. "
            + (isSourceOld
                ? $"A move would delete it. {source.Node.Id} has only an old copy, so the route is out of date: pin the user to the store with the mail"
                : $"A move would delete it. Look at that mail, bring what is needed to {source.Node.Id}, and remove it from {target.Node.Id}");
    }

    private static async Task<Watermarks?> ReadMarkAsync(Account account, Mailbox mailbox, CancellationToken stop) =>
        mailbox.Folders.FirstOrDefault(folder => folder.Path == Mark) is not { Messages: [.., var newest] } mark ? null : await account.ByImapAsync(
            async session =>
            {
                await session.ExamineAsync(mark, stop);
                return await session.FetchAsync(newest.Uid, stop) is var (content, _) ? Watermarks.Parse(Encoding.Latin1.GetString(content)) : null;
            },
            stop);
}
