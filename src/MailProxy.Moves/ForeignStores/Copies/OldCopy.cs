namespace MailProxy.Moves.ForeignStores.Copies;

/// <summary>
/// The mail at a store which does not serve the user. A folder there marks it, and has the <see cref="CopyRecord"/> as a message.
/// The record is in the mailbox, so it is never older or newer than the mail. If the mailbox is over quota, a short record
/// is kept in Consul, and counts only while the folder has the counters that its first line names.
/// </summary>
internal sealed class OldCopy
{
    public const string Mark = ForeignMail.OldCopyMark;

    private const string Head = "Subject: This mailbox is an old copy\r\n\r\n"
        + "The user lives at another store. A move to this store replaces the mail below these UIDs:\r\n";

    private static readonly byte[] HeadBytes = Encoding.ASCII.GetBytes(Head);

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

    public CopyRecord? Record { get; private set; }

    /// <summary>When the user left, if there is a record.</summary>
    public DateTimeOffset? Since { get; private set; }

    public bool IsRecordInConsul { get; private set; }

    /// <summary>True if a message that begins with these bytes is a record.</summary>
    public static bool IsRecord(ReadOnlySpan<byte> content) => content.StartsWith(HeadBytes.AsSpan(0, 100));

    /// <summary>Stands for a store that has no mail of the user.</summary>
    public static OldCopy Empty(Account account) => new(account, new("", '/', [], [], []));

    /// <param name="isSynced">True if this command has opened each folder before, which saves two requests for each.</param>
    public static Task<OldCopy> ReadAsync(Account account, CancellationToken stop, bool isSynced = false) => account.ByImapAsync(
        async session =>
        {
            session.SyncsFolders = !isSynced;
            var copy = new OldCopy(account, await session.ReadAsync(withMessages: true, stop));
            if (copy.Mailbox.MarkFolder is { } mark)
            {
                await copy.ReadRecordsAsync(session, mark, stop);
                if (copy.Mailbox.IsMarkCopied)
                {
                    (copy.Record, copy.Since) = (null, null);
                }

                await copy.ReadShortRecordAsync(mark, stop);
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
    public bool IsUsers(Mail mail) => !Account.Contents.IsOwn(mail.Digest);

    /// <summary>Writes the mark and the record. None of <see cref="Mail"/> may be late by that record.</summary>
    public Task MarkAsync(CopyRecord record, DateTimeOffset since, CancellationToken stop) =>
        Account.ByImapAsync(session => MarkAsync(session, record, since, stop), stop);

    /// <inheritdoc cref="MarkAsync(CopyRecord, DateTimeOffset, CancellationToken)"/>
    public async Task MarkAsync(ImapSession session, CopyRecord record, DateTimeOffset since, CancellationToken stop)
    {
        var name = Mailbox.Prefix + Mark;
        record.Store = Account.Node.Id;
        await session.CreateAsync(name, stop);
        var answer = await session.Imap.TryAppendAsync(name, @"\Seen", since, Encoding.ASCII.GetBytes(Head + record), stop);
        if (answer.Status == "OK")
        {
            await ForgetShortRecordAsync(stop);
            return;
        }

        var status = await session.StatusAsync(name, "UIDVALIDITY UIDNEXT", stop) ?? throw new MoveException($"{Mark} is gone");
        var first = FirstLineOf(status.NumberOf("UIDVALIDITY"), status.NumberOf("UIDNEXT"));
        await Account.Records.WriteAsync(Account.Node.Id, Account.Name, $"{first}\n{since:O}\n{record.Shorten(Mailbox)}", stop);
        IsRecordInConsul = true;
    }

    /// <summary>Call this when the mark has gone, or has got a newer record.</summary>
    public async Task ForgetShortRecordAsync(CancellationToken stop)
    {
        if (IsRecordInConsul)
        {
            await Account.Records.DeleteAsync(Account.Node.Id, Account.Name, stop);
            IsRecordInConsul = false;
        }
    }

    /// <exception cref="MoveException">The mark has stayed.</exception>
    public async Task UnmarkAsync(CancellationToken stop)
    {
        if (Mailbox.Mark is { } mark && await Account.ByImapAsync(session => DeletionGate.RemoveMarkAsync(session, this, mark, stop), stop) != Removal.Done)
        {
            throw new MoveException(
                $"the folder {Mark} at {Account.Node.Id} has mail of the user, or cannot be deleted. Move that mail to another folder there");
        }

        await ForgetShortRecordAsync(stop);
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

    private static string FirstLineOf(uint validity, uint next) => string.Create(CultureInfo.InvariantCulture, $"mark={validity}={next}");

    private async Task ReadShortRecordAsync(Folder mark, CancellationToken stop)
    {
        var lines = (await Account.Records.ReadAsync(Account.Node.Id, Account.Name, stop))?.Split('\n', 3);
        if (lines is [var first, var date, var text] && first == FirstLineOf(mark.UidValidity, mark.UidNext)
            && DateTimeOffset.TryParse(date, CultureInfo.InvariantCulture, out var since))
        {
            (Record, Since, IsRecordInConsul) = (CopyRecord.Parse(text), since, true);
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
            if (await session.FetchAsync(mail.Uid, stop) is var (content, date) && IsRecord(content))
            {
                Record = CopyRecord.Parse(Encoding.Latin1.GetString(content));
                Since = date;
                Account.Contents.NoteOwn(MailDigest.Of(content));
                Mail.Remove(mail);
            }
        }
    }
}
