namespace MailProxy.Moves.ForeignStores.Locating;

/// <summary>Finds out by IMAP what a store has of a user. Unlike doveadm's sums, this leaves out the folders of others.</summary>
internal static class ImapLook
{
    /// <exception cref="MoveException">The store refused, or did not answer.</exception>
    public static async Task<StoreMail> LookAsync(Account account, CancellationToken stop)
    {
        var copy = await OldCopy.ReadAsync(account, stop);
        var size = new MailSize(copy.Mail.Count, copy.Mail.Sum(mail => mail.Message.Size), await FindNewestAsync(copy, stop));
        var inbox = copy.Mailbox.Inbox;
        var found = new StoreMail(account.Node.Id)
        {
            Inbox = inbox is null ? null : new(inbox.UidValidity, inbox.UidNext),
            Folders = FoldersOf(copy),
        };
        if (copy.Mailbox.Mark is null)
        {
            return found with { Live = size };
        }

        if (copy.Record is not { } record)
        {
            return found with { Old = size, MayHaveLateMail = size.Messages > 0 };
        }

        // Late mail and probes have used up UIDs that the live mailbox need not have reached.
        return found with
        {
            Old = size,
            Late = (await LateMail.FindAsync(copy, record, stop)).Count,
            Inbox = inbox is null ? null : new(inbox.UidValidity, record.Marks.Find(inbox) ?? inbox.UidNext),
            MergedInto = record.MergedInto,
            Departure = record.Move,
        };
    }

    // Of an old copy, only the mail that was copied counts.
    private static List<LiveFolder> FoldersOf(OldCopy copy)
    {
        List<LiveFolder> folders = [];
        foreach (var folder in copy.Mailbox.WithoutMark().Folders)
        {
            var next = copy.Record?.Marks.Of(folder) ?? folder.UidNext;
            if (folder.Messages is [var first, ..] && first.Uid < next)
            {
                folders.Add(new(folder.Path, folder.UidValidity, next, new Dictionary<uint, UInt128> { [first.Uid] = LiveFolder.Unread }));
            }
        }

        return folders;
    }

    // Only each folder's last message is asked for its date. For that, a Maildir may have to look at the file.
    private static async Task<DateTimeOffset?> FindNewestAsync(OldCopy copy, CancellationToken stop)
    {
        var folders = copy.Mail.GroupBy(mail => mail.Folder.Name).Select(folder => folder.Last()).ToList();
        if (folders.Count == 0)
        {
            return null;
        }

        return await copy.Account.ByImapAsync(
            async session =>
            {
                List<DateTimeOffset?> dates = [];
                foreach (var last in folders)
                {
                    await session.ExamineAsync(last.Folder, stop);
                    await session.Imap.RunAsync($"UID FETCH {last.Uid} (INTERNALDATE)", "FETCH", Take, stop);
                }

                return dates.Max();

                void Take(ImapData[] data)
                {
                    if (data is [var items] && items.ValueOf("INTERNALDATE") is not null)
                    {
                        dates.Add(ImapSession.DateOf(items));
                    }
                }
            },
            stop);
    }
}
