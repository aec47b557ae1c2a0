using System.Text.Json.Nodes;

namespace MailProxy.ForeignStores.Targets;

/// <summary>Runs <c>doveadm backup</c> at the new store until it succeeds.</summary>
internal sealed class DovecotMirror(
    Account source, Account target, Doveadm doveadm, MirrorCheck check, RecordedBackups backups, DovecotFitness fitness,
    TextWriter output, TimeProvider time)
{
    /// <summary>The exit code if mail has changed during the copy.</summary>
    public const int RunAgain = 2;

    // A backup waits only this long for the user's lock, which Dovecot's replicator may have. Then the move looks again.
    private const int LockSeconds = 1;
    private const int CannotDelete = 65;
    private const int Attempts = 4;

    // With TLS, about one of 300 passes of Dovecot 2.3 stalls for good. Dovecot waits 600 s by default, which a store that indexes a large folder may need.
    public const int FirstStallSeconds = 20;
    private const int StallSeconds = 600;

    // A second attempt is common, because mail changes during the first, and it may stall too.
    private const int QuickAttempts = 2;
    private static readonly TimeSpan LongestWait = TimeSpan.FromHours(1);
    private static readonly TimeSpan ProgressEvery = TimeSpan.FromSeconds(2);

    private bool _hasToldOfLock;
    private bool _hasMirrored;

    /// <summary>Returns the review that allowed the last attempt.</summary>
    public async Task<Review> RunAsync(bool isLast, Action<CopyProgress> progress, CancellationToken stop)
    {
        var began = time.GetTimestamp();
        var attempt = 1;
        var review = await check.PrepareAsync(followsPass: false, stop);
        while (true)
        {
            if (attempt > 1 || !_hasMirrored)
            {
                await SpareOldDsyncAsync(review, stop);
            }

            _hasMirrored = true;
            var since = time.GetUtcNow();
            var hasInbox = isLast || check.IsInboxProven;
            var parameters = await ParametersOfAsync(review, hasInbox, attempt, stop);
            var backup = backups.RunAsync(() => check.Gate.MirrorAsync(review, parameters, stop), stop);
            var exit = await ExplainAsync(WatchAsync(backup, isLast ? null : progress, stop), stop);
            if (review.LiveMailbox.Folders.Any(folder => folder.IsUnlisted))
            {
                target.Hidden!.ForgetUnlisted();
            }

            if (exit == 0 && hasInbox)
            {
                check.NoteInbox();
            }

            if (exit == 0 || (exit == RunAgain && attempt >= Attempts))
            {
                return review;
            }

            var error = exit == RunAgain ? LoggedError.None : await ReadErrorAsync(since, stop);
            check.ForgetInbox();
            review = await check.PrepareAsync(followsPass: false, stop);
            if (error.IsLocked && time.GetElapsedTime(began) < LongestWait)
            {
                await TellOfLockAsync();
                continue;
            }

            // On a busy server, one repair is not always enough.
            if (exit == CannotDelete && attempt < Attempts && await TryRepairInboxAsync(review, hasInbox, isLast ? null : progress, stop))
            {
                review = hasInbox ? await check.PrepareAsync(followsPass: false, stop) : review;
            }
            else if (attempt >= Attempts)
            {
                await fitness.RequirePathAsync(time, stop);
                var why = error.Text.Length > 0 ? error.Text : ". See Dovecot's log";
                throw new MoveException($"{target.Node.Id} could not copy: doveadm backup ended with {exit}{why}") { Cause = MoveCauses.Copy };
            }

            attempt++;
        }
    }

    // The probe is a deleted folder too, so without this no move to a store that has an old copy would get through.
    private async Task SpareOldDsyncAsync(Review review, CancellationToken stop)
    {
        var isAtRisk = review.Copy.Mailbox.Folders.Count > 0 && (await fitness.PlanAsync(review.LiveMailbox, stop)).TroublesOldDsync;
        if (isAtRisk && (source.Doveadm is null || await source.Doveadm.VersionAsync(stop) == DovecotVersion.V23))
        {
            await check.Gate.ForgetDeletedFoldersAsync(review, stop);
        }
    }

    // backup deletes a folder that has other ids than the old store's, and cannot do that with a Maildir's INBOX.
    private async Task<bool> TryRepairInboxAsync(Review review, bool hasInbox, Action<CopyProgress>? progress, CancellationToken stop)
    {
        var isUnused = review.Copy.Mailbox.Inbox is not { UidNext: > 1 };
        if (!hasInbox)
        {
            // dsync does not leave the INBOX out if it is a store's prefix. It may be touched only if it never had mail.
            return isUnused && await AdoptAsync();
        }

        if (!isUnused && !await backups.RunAsync(() => check.Gate.TryResetInboxAsync(review, stop), stop))
        {
            return false;
        }

        return await AdoptAsync() || !isUnused;

        async Task<bool> AdoptAsync()
        {
            var parameters = await ParametersOfAsync(review, hasInbox: true, Attempts, stop);
            var sync = backups.RunAsync(() => check.Gate.AdoptInboxAsync(review, parameters, stop), stop);
            return await WatchAsync(sync, progress, stop) is 0 or RunAgain;
        }
    }

    // A wrong setting makes doveadm end without an answer, as a damaged or too large message may.
    private async Task<int> ExplainAsync(Task<int> backup, CancellationToken stop)
    {
        try
        {
            return await backup;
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

    private async Task<JsonObject> ParametersOfAsync(Review review, bool hasInbox, int attempt, CancellationToken stop)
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
    private async Task<int> WatchAsync(Task<DoveadmAnswer> backup, Action<CopyProgress>? progress, CancellationToken stop)
    {
        while (progress is not null && await Task.WhenAny(backup, Task.Delay(ProgressEvery, time, stop)) != backup)
        {
            progress(await WeighAsync(stop));
        }

        return (await backup).Exit;
    }
}
