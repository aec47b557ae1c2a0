namespace MailProxy.Moves.ForeignStores.Targets;

/// <summary>
/// Makes a Dovecot's copy a mirror of the live mailbox. The gate removes the <see cref="Conflicts"/>, and <c>doveadm sync -1</c>
/// copies. <c>doveadm backup</c> would do both, but also delete mail that is delivered to the copy meanwhile.
/// </summary>
internal sealed class DovecotMirror(
    Account source, Account target, Doveadm doveadm, MirrorCheck check, RecordedBackups backups, DovecotFitness fitness,
    TextWriter output, TimeProvider time)
{
    /// <summary>The exit code if mail has changed during the copy.</summary>
    public const int RunAgain = 2;

    // A sync waits only this long for the user's lock, which Dovecot's replicator may have. Then the move looks again.
    private const int LockSeconds = 1;
    private const int Attempts = 4;

    // With lazy_expunge, the mail of one round turns up in another folder.
    private const int ExpungeRounds = 3;

    // With TLS, about one of 300 passes of Dovecot 2.3 stalls for good. Dovecot waits 600 s by default, which a store that indexes a large folder may need.
    public const int FirstStallSeconds = 20;
    private const int StallSeconds = 600;

    // A second attempt is common, because mail changes during the first, and it may stall too.
    private const int QuickAttempts = 2;
    private static readonly TimeSpan LongestWait = TimeSpan.FromHours(1);
    private static readonly TimeSpan ProgressEvery = TimeSpan.FromSeconds(2);

    private bool _hasToldOfLock;
    private bool _hasSynced;

    /// <summary>How often a folder was deleted in order to be copied again.</summary>
    public int Replacements { get; private set; }

    /// <summary>True makes the next run copy the whole INBOX again.</summary>
    public bool ReplacesInbox { get; set; }

    // A sync into an mbox that has mail doubles that, and can join two messages to one. So it only fills new folders.
    private bool CanAdd => !target.Hidden!.IsMbox;

    /// <summary>Returns the review that allowed the last attempt.</summary>
    /// <param name="trustsLogs">As <see cref="Conflicts.Find"/> takes it. It holds only for a copy that the pass before has left.</param>
    public async Task<Review> RunAsync(bool isLast, bool trustsLogs, Action<CopyProgress> progress, CancellationToken stop)
    {
        var began = time.GetTimestamp();
        var attempt = 1;
        while (true)
        {
            var review = await check.PrepareAsync(followsPass: false, stop);
            var hasInbox = isLast || check.IsInboxProven;
            (review, var replaced) = await RemoveConflictsAsync(review, hasInbox, trustsLogs && CanAdd && _hasSynced && attempt == 1, stop);
            if (await IsFolderLogInTheWayAsync(review, replaced, attempt, stop))
            {
                await check.Gate.ForgetDeletedFoldersAsync(stop);
            }

            (_hasSynced, ReplacesInbox) = (true, false);
            var since = time.GetUtcNow();
            var parameters = await ParametersOfAsync(review, replaced, hasInbox, attempt, stop);
            var sync = backups.RunAsync(() => check.Gate.SyncAsync(review, parameters, NewInboxValidity(review, replaced), stop), stop);
            var exit = await ExplainAsync(WatchAsync(sync, isLast ? null : progress, stop), stop);
            if (review.LiveMailbox.Folders.Any(folder => folder.IsUnlisted))
            {
                target.Hidden!.ForgetUnlisted();
            }

            check.NoteInbox();
            if (exit == 0 || (exit == RunAgain && attempt >= Attempts))
            {
                return review;
            }

            var error = exit == RunAgain ? LoggedError.None : await ReadErrorAsync(since, stop);
            if (error.IsLocked && time.GetElapsedTime(began) < LongestWait)
            {
                await TellOfLockAsync();
                continue;
            }

            if (attempt >= Attempts)
            {
                await fitness.RequirePathAsync(time, stop);
                var why = error.Text.Length > 0 ? error.Text : ". See Dovecot's log";
                throw new MoveException($"{target.Node.Id} could not copy: doveadm sync ended with {exit}{why}") { Cause = MoveCauses.Copy };
            }

            attempt++;
        }
    }

    private static uint? NewInboxValidity(Review review, List<Folder> replaced)
    {
        var (live, copy) = (review.LiveMailbox.Inbox, review.Copy.Mailbox.Inbox);
        var isNew = copy is null || replaced.Contains(copy);
        var isEmptyAndOther = copy is { Messages.Count: 0 } && copy.UidValidity != live?.UidValidity;
        return isNew || isEmptyAndOther ? live?.UidValidity : null;
    }

    // Returns the newest review, and the deleted folders that are to be copied again.
    private async Task<(Review Review, List<Folder> Replaced)> RemoveConflictsAsync(Review review, bool hasInbox, bool trustsLogs, CancellationToken stop)
    {
        var conflicts = Find();
        for (var round = 0; round < ExpungeRounds && conflicts.Mail.Count > 0; round++)
        {
            await check.Gate.ExpungeAsync(review, conflicts.Mail, stop);
            review = await check.PrepareAsync(followsPass: false, stop);
            conflicts = Find();
        }

        if (conflicts.Folders.Count == 0)
        {
            return (review, []);
        }

        var staying = await backups.RunAsync(() => check.Gate.DeleteEmptyFoldersAsync(conflicts.Folders, stop), stop);
        target.Hidden!.ForgetUnlisted();
        var replaced = conflicts.Folders.FindAll(folder => Conflicts.OriginalOf(review, folder) is not null);
        if (replaced.Find(staying.Contains) is { } kept)
        {
            var why = (await doveadm.ErrorAsync(target.Name, stop)).Text;
            throw new MoveException(
                $"{target.Node.Id} has a folder {PrintableText.Of(kept.Path)} with other UIDs, and does not delete it{why}. "
                + "If mail has just come there, repeat the command. Otherwise give the user the rights e, t and x on it there")
            {
                Cause = MoveCauses.MailAtTarget,
            };
        }

        Replacements += replaced.Count;
        return (review, replaced);

        Conflicts Find()
        {
            var all = Conflicts.Find(review, trustsLogs, folder => MustGo(review, folder));
            return hasInbox ? all : new(all.Folders.FindAll(folder => folder.Name != "INBOX"), all.Mail.FindAll(mail => mail.Folder.Name != "INBOX"));
        }
    }

    private bool MustGo(Review review, Folder copy)
    {
        if (ReplacesInbox && copy.Name == "INBOX")
        {
            return true;
        }

        var isFirstByDsync = !_hasSynced && StoreKinds.HasDsync(source.Node);
        return CanAdd ? isFirstByDsync && Conflicts.HasOtherGuids(review, copy) : Conflicts.LacksNewMail(review, copy);
    }

    private async Task<bool> IsFolderLogInTheWayAsync(Review review, List<Folder> replaced, int attempt, CancellationToken stop)
    {
        var copy = review.Copy.Mailbox;
        if (copy.Folders.Count == 0)
        {
            return false;
        }

        // A standby learns of deleted folders from that log. StandbyCheck refuses a copy that has lost a live folder.
        var lacksFolder = review.LiveMailbox.WithoutMark().Folders.Any(folder => FolderPlan.CopyOf(folder, copy) is null);
        if (replaced.Count > 0 || (lacksFolder && !StoreKinds.HasStandby(target.Node)))
        {
            return true;
        }

        // The probe is a deleted folder too, so without this no move to a store that has an old copy would get through.
        var isAtRisk = (attempt > 1 || !_hasSynced) && (await fitness.PlanAsync(review.LiveMailbox, stop)).TroublesOldDsync;
        return isAtRisk && (source.Doveadm is null || await source.Doveadm.VersionAsync(stop) == DovecotVersion.V23);
    }

    // A wrong setting makes doveadm end without an answer, as a damaged or too large message may.
    private async Task<int> ExplainAsync(Task<int> sync, CancellationToken stop)
    {
        try
        {
            return await sync;
        }
        catch (MoveException exception) when (exception.Cause == MoveCauses.Copy)
        {
            await fitness.RequirePathAsync(time, stop);
            throw;
        }
    }

    private async Task<CopyProgress> WeighAsync(CancellationToken stop)
    {
        var user = (await DovecotUsers.WeighAsync(doveadm, [target.Name], stop))[0];
        return new(user.Messages, user.Octets);
    }

    private async Task<JsonObject> ParametersOfAsync(Review review, List<Folder> replaced, bool hasInbox, int attempt, CancellationToken stop)
    {
        // A mark belongs to one store. The review has not looked into other people's folders.
        List<string> excluded = [$"*{OldCopy.Mark}", .. review.Copy.Mailbox.Others.Select(Folder.Decode)];
        if (review.LiveMailbox.Others.Count > 0)
        {
            excluded.AddRange((await fitness.PlanAsync(review.LiveMailbox, stop)).ExcludedMasks());
        }

        if (!hasInbox)
        {
            excluded.Add("INBOX");
        }

        var filled = review.Copy.Mailbox.Folders.Except(replaced).Where(folder => !CanAdd && folder.UidNext > 1);
        excluded.AddRange(filled.Select(folder => folder.UnicodeName));
        JsonObject parameters = new()
        {
            ["user"] = target.Name,
            ["reverseSync"] = true,
            ["lockTimeout"] = LockSeconds,
            ["destination"] = new JsonArray((await CopySource.FindAsync(source, doveadm, stop)).Destination),
            ["excludeMailbox"] = new JsonArray([.. excluded.Distinct().Select(name => (JsonNode)name)]),

            // Without this, doveadm skips a folder whose counters are the same at both stores, even if its messages are not.
            ["fullSync"] = true,
            ["timeout"] = attempt <= QuickAttempts ? FirstStallSeconds : StallSeconds,
        };
        if (source.Skipped.Count > 0)
        {
            parameters["syncFlags"] = $"-{DamageSearch.Keyword}";
        }

        return parameters;
    }

    private async Task TellOfLockAsync()
    {
        if (!_hasToldOfLock)
        {
            _hasToldOfLock = true;
            await output.WriteLineAsync($"Waiting until an earlier copy of {target.Name} has ended.");
        }
    }

    private async Task<LoggedError> ReadErrorAsync(DateTimeOffset since, CancellationToken stop)
    {
        var here = await doveadm.ErrorAsync(target.Name, stop, since);
        if (source.Doveadm is null)
        {
            return here;
        }

        var there = await source.Doveadm.ErrorAsync(source.Name, stop, since);
        return new(here.Text + there.Text, here.IsLocked || there.IsLocked);
    }

    // Asking for the progress also reveals a server that has gone without closing the connection.
    private async Task<int> WatchAsync(Task<DoveadmAnswer> sync, Action<CopyProgress>? progress, CancellationToken stop)
    {
        while (progress is not null && await Task.WhenAny(sync, Task.Delay(ProgressEvery, time, stop)) != sync)
        {
            progress(await WeighAsync(stop));
        }

        return (await sync).Exit;
    }
}
