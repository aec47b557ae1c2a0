namespace MailProxy.Moves.ForeignStores.Deleting;

/// <summary>
/// Everything that deletes mail or scripts at a store that is no reference store goes through this class. Only what is
/// in a synced set-aside file may go, and only after <see cref="RequireRightAsync"/>. <see cref="SavedMail"/> later takes
/// out of those files what the live store still returns.
/// </summary>
/// <param name="copy">The account in which mail is deleted.</param>
/// <param name="twoCopies">Null in an erasure, which relies on no other store.</param>
internal sealed class DeletionGate(Account copy, TwoCopies? twoCopies, SetAsideWriter setAside, LockCheck requireLock)
{
    private const int BatchMessages = 500;

    private readonly HashSet<(string Folder, uint Uid, UInt128 Guid)> _givenUp = [];
    private bool _hasDeleted;

    /// <summary>Lets messages go that cannot be read. Only for those that <c>--skip-damaged</c> has named to the operator.</summary>
    public void GiveUp(IEnumerable<Mail> damaged) => _givenUp.UnionWith(damaged.Select(KeyOf));

    /// <summary>Sets aside all that will go. Throws if the live store lacks a message that does not look deleted by the user.</summary>
    /// <param name="going">The messages of the review that are to be deleted.</param>
    /// <param name="scripts">Those of its missing scripts that are.</param>
    public async Task PrepareAsync(Review review, List<Mail> going, List<Script> scripts, MissingMail judge, CancellationToken stop)
    {
        var missing = review.Missing.Intersect(going).Where(mail => !setAside.Keeps(mail.Digest) && !IsGivenUp(mail)).ToList();
        if (Objections.Find(setAside.User, review, missing, judge) is { } objection)
        {
            throw objection;
        }

        await setAside.SaveAsync(going.Except(missing).Where(review.Copy.IsUsers), [], stop);
        await setAside.KeepAsync(missing, scripts, mail => judge.Of(mail).Absence, judge.Of, stop);
    }

    /// <summary>Sets aside this mail and all scripts for good. Throws if a message cannot be read.</summary>
    public async Task PrepareErasureAsync(Review review, List<Mail> mail, CancellationToken stop)
    {
        if (mail.FindAll(one => one.Digest == 0) is { Count: > 0 } damaged)
        {
            throw Objections.OfUnreadable(copy.Node.Id, damaged);
        }

        await setAside.KeepAsync(mail, review.MissingScripts, _ => Absence.Unexplained, _ => Absence.Unexplained, stop);
    }

    /// <summary>Call this when a command gives up. If it has deleted nothing, what it has saved needs no verifying.</summary>
    public async Task DiscardUnusedAsync()
    {
        if (!_hasDeleted)
        {
            await setAside.DiscardAsync();
        }
    }

    /// <summary>Runs <c>doveadm sync -1</c>, which deletes in the copy what the live store's logs name as deleted.</summary>
    /// <param name="inboxValidity">The UIDVALIDITY that the copy's INBOX gets first, or null.</param>
    public Task<DoveadmAnswer> SyncAsync(Review review, JsonObject parameters, uint? inboxValidity, CancellationToken stop)
    {
        RequireSaved(review, review.Going);
        return Deletions.SyncAsync(copy, parameters, inboxValidity, RequireRightAsync, stop);
    }

    /// <summary>Saves and expunges these messages of the review, and none that have come since.</summary>
    public async Task ExpungeAsync(Review review, List<Mail> mail, CancellationToken stop)
    {
        await setAside.SaveAsync(mail.Where(review.Copy.IsUsers), [], stop);
        RequireSaved(review, mail);
        await copy.ByImapAsync(
            async session =>
            {
                foreach (var folder in mail.GroupBy(one => one.Folder))
                {
                    var now = await session.SelectAsync(folder.Key, stop);
                    var uids = folder.Select(one => one.Uid).ToHashSet();
                    var present = now.AllMail().FindAll(one => uids.Contains(one.Uid));
                    await copy.Contents.DigestAsync(session, present, stop);
                    await ExpungeAsync(session, present.Where(one => MayGo(review, one)), stop);
                    await session.LeaveAsync(now, stop);
                }
            },
            stop);
    }

    /// <summary>Makes Dovecot forget the UIDs of these folders, if they have no mail. Returns those that have stayed.</summary>
    public async Task<List<Folder>> DeleteEmptyFoldersAsync(List<Folder> folders, CancellationToken stop)
    {
        await RequireRightAsync(stop);
        await copy.EndSessionsAsync();
        if (folders.Exists(folder => folder.Name == "INBOX") && await Deletions.TryResetInboxAsync(copy, stop))
        {
            folders = folders.FindAll(folder => folder.Name != "INBOX");
        }

        return folders.Count == 0 ? [] : await Deletions.DeleteEmptyFoldersAsync(copy, folders, RequireRightAsync, stop);
    }

    /// <summary>Lets a Dovecot log in at another store, to copy a folder whose name and GUID neither has.</summary>
    public static Task<DoveadmAnswer> TryPathAsync(Doveadm target, string user, string destination, int stallSeconds, CancellationToken stop)
    {
        var guid = $"{Guid.NewGuid():N}";
        JsonObject parameters = new()
        {
            ["user"] = user,
            ["reverseSync"] = true,
            ["mailbox"] = $"{Probes.Name}-{guid}",
            ["mailboxGuid"] = guid,
            ["timeout"] = stallSeconds,
            ["destination"] = new JsonArray(destination),
        };
        return Deletions.TrySyncAsync(target, parameters, stop);
    }

    /// <summary>Makes the copy forget which folders were deleted there.</summary>
    public async Task ForgetDeletedFoldersAsync(CancellationToken stop)
    {
        await RequireRightAsync(stop);
        await copy.EndSessionsAsync();
        await Deletions.DeleteFolderLogAsync(copy, stop);
    }

    /// <summary>Deletes a folder with all its mail, or nothing.</summary>
    public async Task<Removal> DeleteFolderAsync(ImapSession session, Review review, Folder folder, CancellationToken stop)
    {
        var (now, mail) = await SelectAsync(session, folder, stop);
        await session.LeaveAsync(now, stop);
        if (!mail.TrueForAll(one => MayGo(review, one)))
        {
            return Removal.HasNewMail;
        }

        await RequireRightAsync(stop);
        return await Deletions.DeleteFolderAsync(session, now, review.Copy.Mailbox.Prefix, stop);
    }

    /// <summary>Expunges the messages that may go, and returns them.</summary>
    public async Task<List<Mail>> EmptyAsync(ImapSession session, Review review, Folder folder, CancellationToken stop)
    {
        var (now, mail) = await SelectAsync(session, folder, stop);
        var going = mail.FindAll(one => MayGo(review, one));
        await ExpungeAsync(session, going, stop);
        await session.LeaveAsync(now, stop);
        return going;
    }

    /// <summary>Deletes those of the chosen scripts that the live store has, or that are set aside. Returns those that stay.</summary>
    /// <param name="live">The scripts that the live store has just handed out.</param>
    public async Task<List<Script>> DeleteScriptsAsync(SieveClient sieve, Scripts live, Func<Script, bool> isChosen, CancellationToken stop)
    {
        var now = await sieve.ReadAsync(stop);
        var chosen = now.All.Where(isChosen).ToList();
        await setAside.SaveAsync([], chosen.Where(live.Has), stop);
        foreach (var script in chosen.Where(MayGo))
        {
            await RequireRightAsync(stop);
            await Deletions.DeleteScriptAsync(sieve, script.Name, isActive: script.Name == now.Active, stop);
        }

        return chosen.FindAll(script => !MayGo(script));
    }

    /// <summary>Makes mdbox free the files of messages that have been expunged, perhaps by an earlier command.</summary>
    public static Task FreeExpungedAsync(Account account, CancellationToken stop) =>
        Deletions.FreeRoomAsync(account.Doveadm!, account.Name, stop);

    /// <summary>The mark of an old copy goes only if it has nothing but records that MailProxy wrote.</summary>
    public static async Task<Removal> RemoveMarkAsync(ImapSession session, OldCopy old, Folder mark, CancellationToken stop)
    {
        var now = await session.SelectAsync(mark, stop);
        var mail = now.AllMail();
        await old.Account.Contents.DigestAsync(session, mail, stop);
        await session.LeaveAsync(now, stop);
        return mail.Exists(old.IsUsers) ? Removal.HasNewMail : await Deletions.DeleteFolderAsync(session, now, old.Mailbox.Prefix, stop);
    }

    /// <summary>The folder of a probe goes only if it is empty.</summary>
    public static async Task RemoveProbeFolderAsync(ImapSession session, string prefix, CancellationToken stop)
    {
        if ((await session.StatusAsync(prefix + Probes.Name, "MESSAGES", stop))?.NumberOf("MESSAGES") == 0)
        {
            await Deletions.TryDeleteAsync(session, prefix + Probes.Name, stop);
        }
    }

    /// <summary>A probe is known by its content.</summary>
    public static async Task RemoveProbeMessagesAsync(ImapSession session, Folder inboxBefore, CancellationToken stop)
    {
        var now = await session.SelectAsync(inboxBefore, stop);
        var newest = now.AllMail().FindAll(mail => mail.Uid >= inboxBefore.UidNext);
        await new ContentReader().DigestAsync(session, newest, stop);
        foreach (var probe in newest.Where(mail => mail.Digest == Probes.MessageDigest))
        {
            await Deletions.ExpungeAsync(session, [probe], stop);
        }
    }

    /// <inheritdoc cref="RemoveProbeMessagesAsync"/>
    public static async Task RemoveProbeScriptAsync(SieveClient sieve, CancellationToken stop)
    {
        if ((await sieve.ReadAsync(stop)).Find(Probes.Name)?.Digest == Probes.Script.Digest)
        {
            await Deletions.DeleteScriptAsync(sieve, Probes.Name, isActive: false, stop);
        }
    }

    /// <summary>No file of Dovecot has the name of a probe.</summary>
    public static Task RemoveProbeFileAsync(AltStorage storage, Guid probe, CancellationToken stop) =>
        Deletions.DeleteFileAsync(storage, Probes.FileName(probe), stop);

    private static (string, uint, UInt128) KeyOf(Mail mail) => (mail.Folder.Name, mail.Uid, mail.Message.Guid);

    private bool IsGivenUp(Mail mail) => mail.Digest == 0 && _givenUp.Contains(KeyOf(mail));

    private bool MayGo(Review review, Mail mail)
    {
        // A record or a probe that MailProxy wrote is no mail.
        return setAside.Has(mail.Digest) || !review.Copy.IsUsers(mail) || IsGivenUp(mail);
    }

    private bool MayGo(Script script) => setAside.Has(script.Digest) || script.Digest == Probes.Script.Digest;

    private void RequireSaved(Review review, List<Mail> going)
    {
        if (!going.TrueForAll(mail => MayGo(review, mail)) || !review.MissingScripts.TrueForAll(MayGo))
        {
            throw new MoveException($"the mail at {copy.Node.Id} changed while it was set aside. Repeat the command");
        }
    }

    private async Task ExpungeAsync(ImapSession session, IEnumerable<Mail> mail, CancellationToken stop)
    {
        foreach (var batch in mail.Chunk(BatchMessages))
        {
            await RequireRightAsync(stop);
            await Deletions.ExpungeAsync(session, batch, stop);
        }
    }

    private async Task RequireRightAsync(CancellationToken stop)
    {
        if (twoCopies is { IsProven: false })
        {
            throw new InvalidOperationException("The stores were not proven to be two copies.");
        }

        await requireLock(stop);
        _hasDeleted = true;
    }

    // The folder is read in the session that deletes, because mail may have come since the review.
    private async Task<(Folder Now, List<Mail> Mail)> SelectAsync(ImapSession session, Folder folder, CancellationToken stop)
    {
        var now = await session.SelectAsync(folder, stop);
        var mail = now.AllMail();
        await copy.Contents.DigestAsync(session, mail, stop);
        return (now, mail);
    }
}
