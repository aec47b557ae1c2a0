using MailProxy.ForeignStores.Locating;
using MailProxy.Moves.Locating;

namespace MailProxy.ForeignStores.Copies;

/// <inheritdoc/>
internal sealed class ForeignCopies(ForeignStoreAccess access) : IForeignCopies
{
    public static async Task<LiveMail> ReadLiveAsync(Account live, Mailbox mailbox, CancellationToken stop)
    {
        var mail = mailbox.AllMail();
        await live.DigestAsync(mail, stop);
        var byFolder = mail.ToLookup(one => one.Folder.Name);
        var folders = mailbox.Folders.Select(folder => new LiveFolder(
            folder.Path, folder.UidValidity, folder.UidNext,
            byFolder[folder.Name].Select(one => (one.Uid, one.Digest)).Concat(folder.Skipped.Select(uid => (uid, UInt128.Zero))).ToDictionary()));
        var scripts = await live.ReadScriptsAsync(stop) ?? Scripts.None;
        return new(live.Node.Id, [.. folders], [.. scripts.All.Select(script => script.Digest)]) { IsOldCopy = mailbox.Mark is not null };
    }

    public async Task<OldCopyFacts?> FindAsync(MoveContext context, string user, StoreNode store, CancellationToken stop)
    {
        var account = await access.FindAccountAsync(context, store, user, stop);
        var copy = await ReadAsync(account, stop);
        var hasRecord = copy.Notes.Count > 0;
        return copy.Mail.Count > 0 || hasRecord ? new(copy.Since, copy.Mail.Count, copy.Mail.Sum(mail => mail.Message.Size)) : null;
    }

    public async Task<LiveMail> ReadLiveAsync(MoveContext context, string user, StoreNode live, CancellationToken stop)
    {
        var account = await access.FindAccountAsync(context, live, user, stop);
        var mailbox = await account.ReadAsync(stop);
        OldCopy.RequireUnmarked(account, mailbox);
        return await ReadLiveAsync(account, mailbox, stop);
    }

    public async Task<PurgeResult> PurgeAsync(MoveContext context, PurgeOrder order, CancellationToken stop)
    {
        var old = await access.FindAccountAsync(context, order.Copies.Old, order.Copies.User, stop);
        var live = access.AccountOf(context, order.Copies.Live, old.Name);
        return await new Purge(context, order, old, live).RunAsync(stop);
    }

    public async Task<MergeResult> MergeAsync(
        MoveContext context, UserCopies copies, bool all, LockCheck requireRoute, TextWriter notes, CancellationToken stop)
    {
        var source = await access.FindAccountAsync(context, copies.Old, copies.User, stop);
        var live = access.AccountOf(context, copies.Live, source.Name);
        var old = await ReadAsync(source, stop);
        var mailbox = await live.ReadAsync(stop);
        var present = mailbox.AllMail();
        await Task.WhenAll(source.DigestAsync(old.Mail, stop), live.DigestAsync(present, stop));

        var lacking = Matching.FindUnpaired(old.Mail, present);
        var record = all ? null : old.Record;
        var scripts = (await source.ReadScriptsAsync(stop) ?? Scripts.None).All.Where(script => script.Digest != Probes.Script.Digest);
        var wanted = lacking.FindAll(mail => record is null || record.IsLate(mail));
        var result = await live.ByImapAsync(
            async session =>
            {
                var adder = new MailAdder(live, session, mailbox, createsFolders: true)
                {
                    Present = old.Mail.Count - lacking.Count,
                    Spare = Matching.FindUnpaired(present, old.Mail).CountBy(mail => mail.Digest).ToDictionary(),
                };
                await adder.CopyAsync(source, wanted, stop);
                foreach (var script in scripts.Where(script => record is null || (record.IsListed && !record.WasCopied(script))))
                {
                    await adder.AddAsync(script, stop);
                }

                return adder.Result;
            },
            stop);
        if (wanted.Count < lacking.Count)
        {
            await notes.WriteLineAsync(
                $"{source.Node.Id} has {lacking.Count - wanted.Count} older messages that the live mailbox has lost or deleted. To add them, give --all.");
        }

        if (result.Problems.Count > 0)
        {
            return result;
        }

        // If the routes lead to an old copy, the source must stay as it is, or no store would serve the user.
        var isWhole = record is null && old.Mail.Count > 0;
        if (isWhole && await live.ReadAsync(stop, withMessages: false) is { Mark: null, Inbox: { } inbox })
        {
            await requireRoute(stop);
            await MergedCopy.MarkAsync(old, live, new(inbox.UidValidity, inbox.UidNext), scripts, context, notes, stop);
        }
        else
        {
            await old.SettleAsync(old.Mail, context.Time, stop);
        }

        return result;
    }

    public Task<IReadOnlyList<StoreMail>> LookAsync(MoveContext context, StoreNode store, IReadOnlyList<Look> looks, CancellationToken stop) =>
        new ForeignLooks(access, context, store).LookAsync(looks, stop);

    public async Task UnmarkAsync(MoveContext context, string user, StoreNode store, CancellationToken stop)
    {
        var copy = await OldCopy.ReadAsync(await access.FindAccountAsync(context, store, user, stop), stop);
        await copy.UnmarkAsync(stop);
    }

    public async Task<PurgeResult> EraseAsync(
        MoveContext context, string user, StoreNode store, LockCheck requireLock, TextWriter notes, CancellationToken stop)
    {
        var known = await context.RereadAsync(user, stop);
        var account = access.AccountOf(context, store, known?.Login?.Name ?? user);
        if (known is null)
        {
            await new Namesakes(context, account, access.DoveadmOf(context, store)).RequireNoneAsync(stop);
        }

        return await Erasure.RunAsync(context, user, await OldCopy.ReadAsync(account, stop), requireLock, notes, stop);
    }

    public async Task<IReadOnlyList<MergeResult>> RestoreAsync(
        MoveContext context, string user, StoreNode live, IReadOnlyList<IAsyncEnumerable<MailItem>> files, CancellationToken stop) =>
        await new Restore(await access.FindAccountAsync(context, live, user, stop), user).RunAsync(files, stop);

    // A look by IMAP would create an INBOX, which a later move to this store must replace.
    private static async Task<OldCopy> ReadAsync(Account account, CancellationToken stop)
    {
        if (account.Doveadm is not null && await DovecotUsers.CountAsync(account, stop) is { } counts && counts.Values.Sum() == 0)
        {
            return OldCopy.Empty(account);
        }

        return await OldCopy.ReadAsync(account, stop);
    }
}
