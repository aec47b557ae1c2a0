namespace MailProxy.Moves.ForeignStores.Deleting;

/// <summary>
/// Proves that two stores do not see the same files: something is written at the store that does not serve, and looked for at
/// the other. With one mdbox and two indexes only a folder shows. With one Maildir and two layouts only the INBOX is shared.
/// </summary>
internal sealed class TwoCopies(Account copy, Account live, MoveContext context, TextWriter notes)
{
    private const string Flag = @"\Draft";

    public bool IsProven { get; private set; }

    /// <summary>False while both INBOXes are empty. Mail that comes during a pass might then show at both stores.</summary>
    public bool IsInboxProven { get; private set; }

    /// <summary>The live store has an INBOX. So a store that has no folder on its disk has other files.</summary>
    public async Task ProveForEmptyDiskAsync(CancellationToken stop)
    {
        await RequireOwnAltStorageAsync(stop);
        (IsProven, IsInboxProven) = (true, true);
    }

    /// <summary>The probe in the INBOX is a flag. A new message would use up a UID, and Dovecot would copy the whole INBOX again.</summary>
    /// <param name="waits">True to look again when the caches of NFS have run out.</param>
    public async Task ProveForMirrorAsync(Mailbox copied, bool waits, CancellationToken stop)
    {
        await RequireOwnAltStorageAsync(stop);
        var before = (await live.ReadAsync(stop)).Inbox;
        Message? chosen = copied.Inbox is { Messages: [.., var last] } ? last : null;
        try
        {
            await WriteAsync(copied, session => SetFlagAsync(session, copied, chosen, isInverted: true, stop), stop);
            await LookAsync(now => chosen is not null && CountFlagged(now.Inbox) != CountFlagged(before), waits, stop);
        }
        finally
        {
            await RemoveAsync(copied, session => SetFlagAsync(session, copied, chosen, isInverted: false, stop), stop);
        }

        IsProven = true;
        IsInboxProven = chosen is not null || await HasOnlyLiveInboxMailAsync(before, stop);
    }

    /// <summary>Returns the review that was made while the probes were there.</summary>
    public async Task<Review> ProveForPurgeAsync(OldCopy old, CancellationToken stop)
    {
        await RequireOwnAltStorageAsync(stop);
        var inbox = old.Mailbox.Inbox ?? throw new MoveException($"{copy.Node.Id} shows no INBOX");
        var isAppended = true;
        try
        {
            await WriteAsync(old.Mailbox, AppendAsync, stop);
            if (isAppended)
            {
                await LookAsync(_ => false, waits: old.Mailbox.Mark is null, stop);
                var review = await Review.ForPurgeAsync(old, live, stop);
                if (review.LiveShowsProbe || ShowsFolder(review.LiveMailbox))
                {
                    throw SameFiles();
                }

                (IsProven, IsInboxProven) = (true, true);
                return review;
            }
        }
        finally
        {
            await RemoveAsync(old.Mailbox, session => DeletionGate.RemoveProbeMessagesAsync(session, inbox, stop), stop);
        }

        // A mailbox that is over quota takes no message, but a flag.
        await ProveForMirrorAsync(old.Mailbox, waits: old.Mailbox.Mark is null, stop);
        return await Review.ForPurgeAsync(old, live, stop);

        async Task AppendAsync(ImapSession session) =>
            isAppended = (await session.Imap.TryAppendAsync("INBOX", @"\Seen", context.Time.GetUtcNow(), Probes.Message, stop)).Status == "OK";
    }

    /// <summary>Two stores with mail of their own may still have one home, and so the same scripts.</summary>
    public async Task<bool> AreScriptsSeparateAsync(SieveClient sieve, CancellationToken stop)
    {
        await DeletionGate.RemoveProbeScriptAsync(sieve, stop);
        if (await sieve.AddAsync(Probes.Script, stop) is not null)
        {
            return false;
        }

        var shown = await live.ReadScriptsAsync(stop);
        await DeletionGate.RemoveProbeScriptAsync(sieve, stop);
        return shown is not null && shown.Find(Probes.Name) is null;
    }

    private static bool HasFlag(Message message) => message.Flags.Contains(Flag, StringComparison.OrdinalIgnoreCase);

    private static int CountFlagged(Folder? inbox) => inbox?.Messages.Count(HasFlag) ?? 0;

    private static bool ShowsFolder(Mailbox mailbox) => mailbox.Folders.Any(folder => folder.Path.EndsWith(Probes.Name, StringComparison.Ordinal));

    private static async Task SetFlagAsync(ImapSession session, Mailbox mailbox, Message? chosen, bool isInverted, CancellationToken stop)
    {
        if (chosen is not { } message)
        {
            return;
        }

        var isWanted = HasFlag(message) != isInverted;
        ImapClient.Require(await session.Imap.RunAsync("SELECT \"INBOX\"", stop), "INBOX");
        var answer = await session.Imap.RunAsync($"UID STORE {message.Uid} {(isWanted ? '+' : '-')}FLAGS.SILENT ({Flag})", stop);
        ImapClient.Require(answer, "INBOX");
        await session.LeaveAsync(mailbox.Inbox!, stop);
    }

    private static async Task<bool> ShowsFileAsync(AltStorage written, AltStorage other, CancellationToken stop)
    {
        var probe = Guid.NewGuid();
        await written.WriteAsync(Probes.FileName(probe), stop);
        try
        {
            return await other.HasAsync(Probes.FileName(probe), stop);
        }
        finally
        {
            await DeletionGate.RemoveProbeFileAsync(written, probe, stop);
        }
    }

    // No new message gets there, so the other probes cannot tell. Both Dovecots would give their files the same names.
    private async Task RequireOwnAltStorageAsync(CancellationToken stop)
    {
        if (IsProven || live.Doveadm is null)
        {
            return;
        }

        if (await AltStorage.FindAsync(copy, stop) is not { } ofCopy || await AltStorage.FindAsync(live, stop) is not { } ofLive)
        {
            return;
        }

        bool isShared;
        try
        {
            isShared = await ShowsFileAsync(ofCopy, ofLive, stop);
        }
        catch (MoveException exception)
        {
            throw new MoveException(
                $"no probe could show that {copy.Node.Id} and {live.Node.Id} each have their own ALT storage: {exception.Message}",
                exception);
        }

        if (isShared)
        {
            throw new MoveException(
                $"{copy.Node.Id} and {live.Node.Id} are not two copies: both have the ALT storage {PrintableText.Of(ofCopy.Folder)}, "
                + "where each would delete the other's mail. Give each store an ALT folder of its own");
        }
    }

    // A message that the live store shows before and after the look at the copy was there all the time.
    private async Task<bool> HasOnlyLiveInboxMailAsync(Folder? before, CancellationToken stop)
    {
        if (before is not { Messages.Count: > 0 } || (await copy.ReadAsync(stop)).Inbox is not { Messages.Count: 0 })
        {
            return false;
        }

        var after = (await live.ReadAsync(stop)).Inbox;
        return after is not null && after.Messages.IntersectBy(before.Messages.Select(message => message.Uid), message => message.Uid).Any();
    }

    private async Task WriteAsync(Mailbox mailbox, Func<ImapSession, Task> inInbox, CancellationToken stop)
    {
        try
        {
            // The folder comes first. If two indexes have one mdbox, a new message could harm the other's files.
            await copy.ByImapAsync(session => session.CreateAsync(mailbox.Prefix + Probes.Name, stop), stop);
            await live.EndSessionsAsync();
            if (!ShowsFolder(await live.ReadAsync(stop, withMessages: false)))
            {
                await copy.ByImapAsync(inInbox, stop);
            }
        }
        catch (MoveException exception)
        {
            throw new MoveException($"no probe could show that {copy.Node.Id} and {live.Node.Id} are two copies: {exception.Message}", exception);
        }
    }

    private async Task LookAsync(Func<Mailbox, bool> showsInInbox, bool waits, CancellationToken stop)
    {
        await live.EndSessionsAsync();
        var now = await live.ReadAsync(stop);
        if (ShowsFolder(now) || showsInInbox(now))
        {
            throw SameFiles();
        }

        var wait = context.Deleting.NfsCacheTime;
        if (waits && wait > TimeSpan.Zero)
        {
            await notes.WriteLineAsync(
                $"{copy.Node.Id} has mail of {copy.Name} that no move has marked. Waiting {wait.TotalSeconds:0} s (Admin:NfsCacheTime), "
                + $"to see whether {live.Node.Id} has the same files.");
            await Task.Delay(wait, context.Time, stop);
            await LookAsync(showsInInbox, waits: false, stop);
        }
    }

    private async Task RemoveAsync(Mailbox mailbox, Func<ImapSession, Task> inInbox, CancellationToken stop)
    {
        try
        {
            await copy.ByImapAsync(
                async session =>
                {
                    await DeletionGate.RemoveProbeFolderAsync(session, mailbox.Prefix, stop);
                    await inInbox(session);
                },
                stop);
        }
        catch (MoveException exception)
        {
            await notes.WriteLineAsync($"Warning: {Probes.Name} may have stayed in the mailbox of {copy.Name}: {exception.Message}.");
        }
    }

    private MoveException SameFiles() => new(
        $"{copy.Node.Id} and {live.Node.Id} are not two copies: {Probes.Name}, which was written at {copy.Node.Id}, shows at {live.Node.Id}. "
        + "Give each store mail folders of its own, or make both servers one store (docs/shared-storage.md). "
        + $"If an interrupted command has left a folder or message {Probes.Name} at {live.Node.Id}, delete that")
    {
        Cause = MoveCauses.SameFiles,
    };
}
