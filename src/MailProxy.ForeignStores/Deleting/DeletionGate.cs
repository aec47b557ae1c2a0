using System.Text.Json.Nodes;

namespace MailProxy.ForeignStores.Deleting;

/// <summary>
/// Everything that deletes mail or scripts at a store that is no reference store goes through this class. Each method first
/// asks <see cref="MayGo(Review, Mail)"/> for all that it could delete, and then <see cref="RequireRightAsync"/>.
/// </summary>
/// <param name="copy">The account in which mail is deleted.</param>
/// <param name="twoCopies">Null in an erasure, whose review has no live mail, so that only what is set aside may go.</param>
internal sealed class DeletionGate(Account copy, TwoCopies? twoCopies, SetAsideWriter setAside, LockCheck requireLock)
{
    private const int BatchMessages = 500;

    /// <summary>Sets aside what the live store lacks. Throws if any of it does not look deleted by the user.</summary>
    public async Task PrepareAsync(Review review, List<Mail> missing, List<Script> scripts, Fates fates, CancellationToken stop)
    {
        if (Objections.Find(setAside.User, review, missing, fates) is { } objection)
        {
            throw new MoveException(objection);
        }

        await setAside.WriteAsync(missing, scripts, fates, stop);
    }

    /// <summary>Sets aside this mail and all scripts, in a file that does not end. Throws if a message cannot be read.</summary>
    public async Task PrepareErasureAsync(Review review, List<Mail> mail, CancellationToken stop)
    {
        if (mail.Find(one => one.Digest == 0) is { } damaged)
        {
            throw new MoveException(Objections.OfUnreadable(copy.Node.Id, damaged));
        }

        await setAside.WriteAsync(mail, review.MissingScripts, new(review.LiveMailbox, record: null), stop);
    }

    /// <summary>Runs <c>doveadm backup</c>, which may delete any message and script of the copy.</summary>
    public async Task<DoveadmAnswer> MirrorAsync(Review review, JsonObject parameters, CancellationToken stop)
    {
        RequireReasonsForAll(review);
        await RequireRightAsync(stop);
        return await Deletions.MirrorAsync(copy.Doveadm!, parameters, stop);
    }

    /// <summary>Gives an INBOX that has used no UID the ids and the mail of the live one.</summary>
    public async Task<DoveadmAnswer> AdoptInboxAsync(Review review, JsonObject parameters, CancellationToken stop)
    {
        RequireReasonsForAll(review);
        await RequireRightAsync(stop);

        // If the UIDVALIDITYs differ, sync may give the live INBOX that of the copy.
        var live = review.LiveMailbox.Inbox ?? throw new MoveException($"{review.Live.Node.Id} shows no INBOX");
        var validity = live.UidValidity.ToString(CultureInfo.InvariantCulture);
        await copy.Doveadm!.RequireAsync("mailboxUpdate", new() { ["user"] = copy.Name, ["mailbox"] = "INBOX", ["uidValidity"] = validity }, stop);
        parameters["mailbox"] = "INBOX";
        return await Deletions.SyncAsync(copy.Doveadm!, parameters, isLong: true, stop);
    }

    /// <summary>Lets a Dovecot log in at another store, to copy a folder whose name and GUID neither has.</summary>
    public static Task<DoveadmAnswer> TryPathAsync(Account target, string destination, CancellationToken stop)
    {
        var guid = $"{Guid.NewGuid():N}";
        JsonObject parameters = new()
        {
            ["user"] = target.Name,
            ["reverseSync"] = true,
            ["mailbox"] = $"{Probes.Name}-{guid}",
            ["mailboxGuid"] = guid,
            ["destination"] = new JsonArray(destination),
        };
        return Deletions.SyncAsync(target.Doveadm!, parameters, isLong: false, stop);
    }

    /// <summary>Makes the copy forget which folders were deleted there.</summary>
    public async Task ForgetDeletedFoldersAsync(Review review, CancellationToken stop)
    {
        await RequireRightAsync(stop);
        await copy.EndSessionsAsync();
        await Deletions.DeleteFolderLogAsync(copy, review.Copy.Mailbox.Prefix, stop);
    }

    /// <summary>Empties the INBOX, and makes Dovecot forget its UIDs. Returns false if it is no Maildir.</summary>
    public async Task<bool> TryResetInboxAsync(Review review, CancellationToken stop)
    {
        RequireReasonsForAll(review);
        await RequireRightAsync(stop);
        await copy.EndSessionsAsync();
        return await Deletions.TryResetInboxAsync(copy, review.Copy.Mailbox.Inbox?.UidNext ?? 1, stop);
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
        foreach (var batch in going.Chunk(BatchMessages))
        {
            await RequireRightAsync(stop);
            await Deletions.ExpungeAsync(session, batch, stop);
        }

        await session.LeaveAsync(now, stop);
        return going;
    }

    /// <summary>Deletes those of the chosen scripts that may go. Returns those that stay.</summary>
    /// <param name="live">The scripts that the live store has just handed out.</param>
    public async Task<List<Script>> DeleteScriptsAsync(SieveClient sieve, Scripts live, Func<Script, bool> isChosen, CancellationToken stop)
    {
        var now = await sieve.ReadAsync(stop);
        var chosen = now.All.Where(isChosen).ToList();
        foreach (var script in chosen.Where(script => MayGo(live, script)))
        {
            await RequireRightAsync(stop);
            await Deletions.DeleteScriptAsync(sieve, script.Name, isActive: script.Name == now.Active, stop);
        }

        return chosen.FindAll(script => !MayGo(live, script));
    }

    /// <summary>Makes mdbox give back the room of messages that have been expunged.</summary>
    public async Task FreeRoomAsync(Doveadm doveadm, CancellationToken stop)
    {
        await RequireRightAsync(stop);
        await Deletions.FreeRoomAsync(doveadm, copy.Name, stop);
    }

    /// <summary>Finishes a deletion that a gate has allowed, perhaps in an earlier command.</summary>
    public static Task FreeExpungedAsync(Account account, CancellationToken stop) =>
        Deletions.FreeRoomAsync(account.Doveadm!, account.Name, stop);

    /// <summary>The mark of an old copy goes only if it has nothing but records that MailProxy wrote.</summary>
    public static async Task<Removal> RemoveMarkAsync(ImapSession session, OldCopy old, Folder mark, CancellationToken stop)
    {
        var now = await session.SelectAsync(mark, stop);
        var mail = now.AllMail();
        await new ContentReader().DigestAsync(session, mail, stop);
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

    private bool MayGo(Review review, Mail mail)
    {
        // The store that serves the user has it.
        if (review.LiveHas(mail))
        {
            return true;
        }

        // It is set aside, in a file that has been synced.
        if (setAside.Has(mail))
        {
            return true;
        }

        // It is no mail, but a record or a probe that MailProxy wrote.
        return !review.Copy.IsUsers(mail);
    }

    private bool MayGo(Scripts live, Script script) => live.Has(script) || setAside.Has(script) || script.Digest == Probes.Script.Digest;

    private void RequireReasonsForAll(Review review)
    {
        var mayMailGo = review.Copy.Mail.TrueForAll(mail => MayGo(review, mail));
        var mayScriptsGo = review.CopyScripts.All.All(script => MayGo(review.LiveScripts, script));
        if (!mayMailGo || !mayScriptsGo)
        {
            throw new MoveException($"the mail at {copy.Node.Id} changed while it was set aside. Repeat the command");
        }
    }

    private async Task RequireRightAsync(CancellationToken stop)
    {
        if (twoCopies is { IsProven: false })
        {
            throw new InvalidOperationException("The stores were not proven to be two copies.");
        }

        await requireLock(stop);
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
