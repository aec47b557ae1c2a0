using MailProxy.Moves.ForeignStores.Locating;

namespace MailProxy.Moves.ForeignStores.Copies;

/// <summary>The users' mail at a store that is reached by IMAP, ManageSieve and perhaps doveadm.</summary>
internal sealed class ForeignCopies(ForeignStoreAccess access, MoveContext context, StoreNode store) : IStoreCopies
{
    /// <param name="sizes">If not null, only messages of these sizes are read.</param>
    public static async Task<LiveMail> ReadLiveAsync(Account live, Mailbox mailbox, IReadOnlySet<long>? sizes, CancellationToken stop)
    {
        var mail = mailbox.AllMail();
        await live.DigestAsync(mail.Where(one => sizes?.Contains(one.Message.Size) != false), stop);
        await live.RemoveExpungedAsync(mail, stop);
        return mailbox.ToLiveMail(live.Node.Id, mail, await live.ReadScriptsAsync(stop) ?? Scripts.None);
    }

    public async Task<StoreHolding> DescribeAsync(string user, CancellationToken stop) =>
        StoreHolding.Of(store.Id, await FindAsync(user, stop));

    public Task<IReadOnlyList<string>?> ListAsync(CancellationToken stop) => Task.FromResult<IReadOnlyList<string>?>(null);

    // Such a store has no fences. Who reads its mail finds the mark of an old copy.
    public Task RequireServesAsync(string user, CancellationToken stop) => Task.CompletedTask;

    public async Task<OldCopyFacts?> FindAsync(string user, CancellationToken stop)
    {
        var copy = await OldCopy.ReadIfAnyAsync(await ListedAccountAsync(user, stop), stop);
        var hasRecord = copy.Since is not null;
        return copy.Mail.Count > 0 || hasRecord ? new(copy.Since, copy.Mail.Count, copy.Mail.Sum(mail => mail.Message.Size)) : null;
    }

    public async Task<bool> HasScriptsAsync(string user, CancellationToken stop)
    {
        // A login would create a mailbox, and doveadm does not.
        var account = await ListedAccountAsync(user, stop);
        return account.Doveadm is { } doveadm ? await doveadm.CountScriptsAsync(account.Name, stop) != 0 : (await account.ReadScriptTextsAsync(stop)).Count > 0;
    }

    public async Task<LiveMail> ReadLiveAsync(string user, IReadOnlySet<long>? sizes, CancellationToken stop)
    {
        var account = await access.FindAccountAsync(context, store, user, stop);
        var mailbox = await account.ReadAsync(stop);
        OldCopy.RequireUnmarked(account, mailbox);
        return await ReadLiveAsync(account, mailbox, sizes, stop);
    }

    public async Task<PurgeResult> PurgeAsync(PurgeOrder order, CancellationToken stop)
    {
        var old = await access.FindAccountAsync(context, order.Copies.Old, order.Copies.User, stop);
        var live = access.AccountOf(context, order.Copies.Live, old.Name);
        return await new Purge(context, order, old, live).RunAsync(stop);
    }

    public async Task<bool> TryFreeAsync(ReleaseOrder order, CancellationToken stop)
    {
        var account = await access.FindAccountAsync(context, store, order.User, stop);
        if (account.Files is not { } files)
        {
            // With mdbox, a Dovecot keeps expunged mail until somebody runs doveadm purge.
            return !await account.ByImapAsync(session => Task.FromResult(session.IsDovecot), stop);
        }

        await DeletionGate.FreeExpungedAsync(account, stop);

        // lazy_expunge may keep mail in a namespace that no listing shows. Only another Dovecot can share its attachments.
        var mayShare = order.IsPurge && StoreKinds.Of(order.Live) != StoreKind.Reference;
        return !(mayShare && await files.HasMdboxMailAsync(stop));
    }

    public async Task<MergeResult?> MergeAsync(
        UserCopies copies, bool all, LockCheck requireRoute, TextWriter notes, CancellationToken stop) =>
        await new ForeignMerge(access, context, copies, notes).RunAsync(all, requireRoute, stop);

    public Task<IReadOnlyList<StoreMail>> LookAsync(IReadOnlyList<Look> looks, CancellationToken stop) =>
        new ForeignLooks(access, context, store).LookAsync(looks, stop);

    public async Task ServeAsync(string user, StoreMail found, LockCheck requireLock, CommandReport report, CancellationToken stop)
    {
        if (found.Old is null)
        {
            return;
        }

        // The session of a purge that has stalled may still deliver a command that deletes.
        var account = await access.FindAccountAsync(context, store, user, stop);
        await account.KickAsync(stop);
        var copy = await OldCopy.ReadAsync(account, stop);
        await copy.UnmarkAsync(stop);
        report.Say($"The mailbox at {store.Id} is no longer marked as an old copy.");
    }

    public async Task<PurgeResult> EraseAsync(string user, LockCheck requireLock, TextWriter notes, CancellationToken stop)
    {
        var known = await context.RereadAsync(user, stop);
        var account = access.AccountOf(context, store, known?.Login?.Name ?? user);
        if (known is null)
        {
            await new Namesakes(context, account, access.DoveadmOf(context, store)).RequireNoneAsync(stop);
        }

        return await Erasure.RunAsync(context, user, await OldCopy.ReadAsync(account, stop), requireLock, notes, stop);
    }

    // A closed account is known only by the name that the store lists.
    private async Task<Account> ListedAccountAsync(string user, CancellationToken stop) =>
        access.AccountOf(context, store, (await context.RereadAsync(user, stop))?.Login?.Name ?? user);
}
