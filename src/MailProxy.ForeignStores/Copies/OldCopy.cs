namespace MailProxy.ForeignStores.Copies;

/// <summary>
/// The mail at a store which does not serve the user. A folder there marks it, and has the <see cref="CopyRecord"/> as a message.
/// The record is in the mailbox, so it is never older or newer than the mail.
/// </summary>
internal sealed class OldCopy
{
    public const string Mark = ForeignMail.OldCopyMark;

    private const string Head = "Subject: This mailbox is an old copy\r\n\r\n"
        + "The user lives at another store. A move to this store replaces the mail below these UIDs:\r\n";

    private OldCopy(Account account, Mailbox mailbox)
    {
        Account = account;
        Mailbox = mailbox;
        Mail = mailbox.AllMail();
    }

    public Account Account { get; }

    public Mailbox Mailbox { get; }

    /// <summary>All messages but the records.</summary>
    public List<Mail> Mail { get; }

    /// <summary>The digests of the records.</summary>
    public HashSet<UInt128> Notes { get; } = [];

    public CopyRecord? Record { get; private set; }

    /// <summary>When the user left, if there is a record.</summary>
    public DateTimeOffset? Since { get; private set; }

    /// <summary>Stands for a store that has no mail of the user.</summary>
    public static OldCopy Empty(Account account) => new(account, new("", '/', [], [], []));

    public static Task<OldCopy> ReadAsync(Account account, CancellationToken stop) => account.ByImapAsync(
        async session =>
        {
            var copy = new OldCopy(account, await session.ReadAsync(withMessages: true, stop));
            if (copy.Mailbox.Mark is { } mark)
            {
                await copy.ReadRecordsAsync(session, mark, stop);
            }

            return copy;
        },
        stop);

    /// <summary>Does not log in at a Dovecot without mail. That would create an INBOX, which a later move must replace.</summary>
    public static async Task<OldCopy> ReadIfAnyAsync(Account account, CancellationToken stop)
    {
        if (account.Doveadm is not null && await DovecotUsers.CountAsync(account, stop) is { } counts && counts.Values.Sum() == 0)
        {
            return Empty(account);
        }

        return await ReadAsync(account, stop);
    }

    /// <exception cref="MoveException">The routes lead to a mailbox that is marked as old.</exception>
    public static void RequireUnmarked(Account live, Mailbox mailbox)
    {
        if (mailbox.Mark is not null)
        {
            throw new MoveException(
                $"the routes name {live.Node.Id}, but the mailbox of {live.Name} there is marked as an old copy. Either the route is out "
                + $"of date, or two stores see the same files. See: mailproxy locate {ShellWord.Of(live.Name)}");
        }
    }

    /// <summary>False for a record or a probe that MailProxy wrote.</summary>
    public bool IsUsers(Mail mail) => mail.Digest != Probes.MessageDigest && !Notes.Contains(mail.Digest);

    public Task MarkAsync(CopyRecord record, DateTimeOffset since, CancellationToken stop) => Account.ByImapAsync(
        async session =>
        {
            var content = Encoding.ASCII.GetBytes(Head + record);
            await session.CreateAsync(Mailbox.Prefix + Mark, stop);
            await session.Imap.AppendAsync(Mailbox.Prefix + Mark, @"\Seen", since, content, stop);
            Notes.Add(MailDigest.Of(content));
        },
        stop);

    /// <exception cref="MoveException">The mark has stayed.</exception>
    public async Task UnmarkAsync(CancellationToken stop)
    {
        if (Mailbox.Mark is { } mark && await Account.ByImapAsync(session => DeletionGate.RemoveMarkAsync(session, this, mark, stop), stop) != Removal.Done)
        {
            throw new MoveException(
                $"the folder {Mark} at {Account.Node.Id} has mail of the user, or cannot be deleted. Move that mail to another folder there");
        }
    }

    /// <summary>Records that the live store has got these messages. Otherwise they would come again once the user has deleted them.</summary>
    public async Task SettleAsync(List<Mail> mail, TimeProvider time, CancellationToken stop)
    {
        if (Record is not null && mail.FindAll(Record.IsLate) is { Count: > 0 } late)
        {
            Record.AddSettled(late);
            await MarkAsync(Record, Since ?? time.GetUtcNow(), stop);
        }
    }

    private async Task ReadRecordsAsync(ImapSession session, Folder mark, CancellationToken stop)
    {
        if (mark is { Messages.Count: 0, UidNext: > 1 })
        {
            // A complete purge has removed the record. So all mail here came afterwards.
            Record = new(new(), isListed: true);
            return;
        }

        await session.ExamineAsync(mark, stop);
        foreach (var mail in Mail.FindAll(mail => mail.Folder.Path == Mark))
        {
            if (await session.FetchAsync(mail.Uid, stop) is var (content, date) && content.AsSpan().StartsWith(Encoding.ASCII.GetBytes(Head)))
            {
                Record = CopyRecord.Parse(Encoding.Latin1.GetString(content));
                Since = date;
                Notes.Add(MailDigest.Of(content));
                Mail.Remove(mail);
            }
        }
    }
}
