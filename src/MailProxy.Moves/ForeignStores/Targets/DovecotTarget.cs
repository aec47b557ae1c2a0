namespace MailProxy.Moves.ForeignStores.Targets;

/// <summary>A Dovecot that fetches a user's mail itself, as a mirror.</summary>
internal sealed class DovecotTarget(
    Account source, Account target, Doveadm doveadm, MirrorCheck check, RecordedBackups backups, ExpungeHistory history, SieveTools tools,
    MoveLosses losses, TextWriter output, TimeProvider time) : ICopyTarget
{
    // A pass is repeated at once if it leaves a folder that must be copied again, which could make the hold long.
    private const int Repetitions = 2;

    private readonly ReadBack _readBack = new(source, target);
    private Mailbox? _sourceBeforePass;
    private bool _hasRunLast;

    public bool IsNative => StoreKinds.HasDsync(source.Node);

    public IReadOnlyList<Script> CopiedScripts { get; private set; } = [];

    public bool TakesScripts => target.HasSieve;

    public bool ProvesUidls => target.HasPop3;

    public bool IsCaughtUp { get; private set; }

    private DovecotFitness Fitness => field ??= new(source, target, doveadm, IsNative ? CopyWay.Dsync : CopyWay.Imapc);

    private DovecotMirror Mirror => field ??= new(source, target, doveadm, check, backups, Fitness, output, time);

    public Task<string?> FindObstacleAsync(MoveRecord move, CancellationToken stop) => check.FindObstacleAsync(stop);

    public Task<FolderPlan> PlanAsync(Mailbox mail, CancellationToken stop) => Fitness.PlanAsync(mail, stop);

    public Task TryPathAsync(Mailbox mail, bool isShared, CancellationToken stop) => Fitness.TryPathAsync(mail, isShared, time, stop);

    public Task<string?> SettingForUidlsAsync(string? format, CancellationToken stop) => Fitness.SettingForUidlsAsync(format, stop);

    public async Task<IReadOnlyList<MoveNote>> ForetellAsync(FolderPlan plan, Scripts? scripts, CancellationToken stop)
    {
        // Only ManageSieve lets the move set them aside first.
        if (IsNative && !target.HasSieve)
        {
            await RequireNoScriptsAsync(stop);
        }

        var notes = await Fitness.ForetellAsync(plan, stop);
        if (scripts is null or { All.Count: 0 })
        {
            return notes;
        }

        if (target.HasSieve)
        {
            notes.AddRange(await target.BySieveAsync(sieve => ForetellScriptsAsync(sieve, scripts, stop), stop));
        }
        else if (!IsNative)
        {
            notes.Add(losses.Accept(MoveCauses.Scripts, $"Sieve scripts are not copied, because {target.Node.Id} registers no port for them"));
        }

        return notes;
    }

    public async Task PassAsync(bool isLast, Action<CopyProgress> progress, CancellationToken stop)
    {
        if (!isLast)
        {
            await CopyAheadAsync(progress, stop);
            return;
        }

        var review = await MirrorAsync(isLast, trustsLogs: !_hasRunLast, progress, stop);
        _hasRunLast = true;
        await history.CorrectAsync(review.LiveMailbox, stop);
        _sourceBeforePass = IsNative ? review.LiveMailbox : null;
        await RemoveMarkAsync(review, stop);
        if (target.HasSieve)
        {
            await CopyScriptsAsync(await PlanAsync(review.LiveMailbox.WithoutMark(), stop), stop);
        }
    }

    public async Task<LastLook> CompareAsync(CancellationToken stop)
    {
        var both = await Task.WhenAll(source.ByImapAsync(session => ReadSourceAgainAsync(session, stop), stop), target.ReadAsync(stop));
        var (original, copy) = (both[0].WithoutMark(), both[1]);
        if (await RaiseCountersAsync(original, copy, stop))
        {
            copy = await target.ReadAsync(stop);
        }

        var mail = original.AllMail();
        var copies = copy.AllMail();
        if (await FlagCorrection.RunAsync(target, copies, original, mail, stop))
        {
            copy = await target.ReadAsync(stop);
            copies = copy.AllMail();
        }

        var difference = MailboxComparison.Compare(original, copy, withSizes: IsNative);
        if (difference is null && await Matching.FindUnpairedAsync(source, mail, target, copies, stop) is [var other, ..])
        {
            difference = MailboxComparison.OfContent(other);
        }

        if (difference is null)
        {
            await _readBack.RunAsync(original, mail, copy, copies, stop);
            await CreateParentsAsync(copy, stop);
            await new CopyCorrection(source, target, losses, output).RunAsync(original, copy, IsNative, stop);
        }

        return new(original, mail, difference);
    }

    public async Task<string?> FindLostUidlsAsync(bool isLast, CancellationToken stop)
    {
        if (!source.HasPop3)
        {
            return null;
        }

        // While the user works, either store may have messages that the other lacks. Ids that change do so for all messages of a kind.
        var both = await Task.WhenAll(source.ReadUidlsAsync(stop), target.ReadUidlsAsync(stop));
        var (lost, gained) = (both[0].Except(both[1]).Count(), both[1].Except(both[0]).Count());
        if (lost > 0 && !target.HasPop3)
        {
            return $"{target.Node.Id} registers no port for POP3, and {lost} messages may get another POP3 id there";
        }

        if (isLast && lost == 0 && gained > 0)
        {
            return UidlMatch.OfHiddenMail(gained, source.Node.Id, target.Node.Id);
        }

        return lost == 0 || gained == 0 ? null : $"{lost} of {both[0].Count} messages would get another POP3 id at {target.Node.Id}";
    }

    // sdbox hands out only the POP3 ids that came in the first transaction of its INBOX (dbox_save_assign_uids).
    public async Task<bool> TryRepairUidlsAsync(CancellationToken stop) =>
        Mirror.ReplacesInbox = target.HasPop3 && await target.Files!.FormatAsync(stop) == MailFormat.Sdbox;

    public Task<bool> TakesAnnotationsAsync(CancellationToken stop) => target.ByImapAsync(session => session.OffersAsync(["METADATA"], stop), stop);

    public Task ActivateAsync(MoveRecord move, CancellationToken stop) => Task.CompletedTask;

    // Nothing is deleted, because the move's record may be from a restored Consul.
    public async Task<bool> DropAsync(MoveRecord move, CancellationToken stop)
    {
        try
        {
            if (await check.MarkAsync(stop) is { } objection)
            {
                await output.WriteLineAsync($"Warning: {objection}.");
            }
        }
        catch (MoveException exception)
        {
            await output.WriteLineAsync($"The copy was not marked as old: {exception.Message}.");
        }

        return true;
    }

    private async Task CopyAheadAsync(Action<CopyProgress> progress, CancellationToken stop)
    {
        // Most messages are looked at now, and not while the user is on hold.
        await MirrorAsync(isLast: false, trustsLogs: true, progress, stop);
        var after = await check.PrepareAsync(followsPass: true, stop);
        for (var again = 0; again < Repetitions && Conflicts.Find(after, trustsLogs: false).Folders.Exists(folder => folder.UidNext > 1); again++)
        {
            await MirrorAsync(isLast: false, trustsLogs: false, progress, stop);
            after = await check.PrepareAsync(followsPass: true, stop);
        }

        await _readBack.RunAsync(after.LiveMailbox, after.Present, after.Copy.Mailbox, after.Copy.Mail, stop);
        await FlagCorrection.RunAsync(target, after.Copy.Mail, after.LiveMailbox, after.Present, stop);
        await history.CorrectAsync(after.LiveMailbox, stop);
        progress(new(after.Copy.Mail.Count, after.Copy.Mail.Sum(mail => mail.Message.Size)));
        IsCaughtUp = after.LiveMailbox.WithoutMark().Folders.All(
            folder => folder.Messages is not [.., var newest] || FolderPlan.CopyOf(folder, after.Copy.Mailbox)?.UidNext > newest.Uid);
    }

    private async Task<Review> MirrorAsync(bool isLast, bool trustsLogs, Action<CopyProgress> progress, CancellationToken stop)
    {
        var before = Mirror.Replacements;
        var review = await Mirror.RunAsync(isLast, trustsLogs && IsNative, progress, stop);
        if (Mirror.Replacements > before)
        {
            history.Forget();
        }

        return review;
    }

    private async Task RequireNoScriptsAsync(CancellationToken stop)
    {
        var count = await doveadm.CountScriptsAsync(target.Name, stop);
        if (count == 0)
        {
            return;
        }

        var what = count is null ? "does not tell whether it has" : "has";
        losses.RequireAccepted(
            MoveCauses.Scripts, $"{target.Node.Id} {what} Sieve scripts of the user, which dsync would replace. Register its port sieve");
    }

    // The user has been on hold since the last listing, so most folders need no second one.
    private Task<Mailbox> ReadSourceAgainAsync(ImapSession session, CancellationToken stop)
    {
        session.Earlier = _sourceBeforePass;
        return session.ReadAsync(withMessages: true, stop);
    }

    private async Task<List<MoveNote>> ForetellScriptsAsync(SieveClient sieve, Scripts scripts, CancellationToken stop)
    {
        var notes = new List<MoveNote>();
        foreach (var script in scripts.All.Where(script => !ScriptPlan.IsKeptOriginal(script, scripts)))
        {
            if (await sieve.CheckAsync(script, stop) is { } why)
            {
                var note = Forecast.OfScript(script.Name, target.Node.Id, why);
                notes.Add(IsNative ? note : losses.Accept(MoveCauses.Scripts, $"{note.Text} It is not copied"));
            }
        }

        return notes;
    }

    // The mark of an old copy stays until the last pass, in case this move fails.
    private async Task RemoveMarkAsync(Review review, CancellationToken stop)
    {
        if (review.Copy.Mailbox.MarkFolder is { } mark
            && await target.ByImapAsync(session => check.Gate.DeleteFolderAsync(session, review, mark, stop), stop) != Removal.Done)
        {
            throw new MoveException($"the folder {OldCopy.Mark} at {target.Node.Id} could not be deleted");
        }

        await review.Copy.ForgetShortRecordAsync(stop);
    }

    // Otherwise mail programs would show folders that they cannot open.
    private async Task CreateParentsAsync(Mailbox copy, CancellationToken stop)
    {
        foreach (var name in copy.FalseParents)
        {
            await target.ByImapAsync(session => session.Imap.RunAsync($"CREATE {ImapClient.Quote(name)}", stop), stop);
        }
    }

    private async Task CopyScriptsAsync(FolderPlan plan, CancellationToken stop)
    {
        if (await source.HandWritten.ReadWithOthersAsync(plan, warn: null, stop) is { } scripts)
        {
            var copy = scripts.All.Count == 0 ? null : await target.ReadAsync(stop, withMessages: false);
            var wanted = new ScriptPlan(scripts, plan, copy, tools).Wanted;
            CopiedScripts = (await target.BySieveAsync(sieve => CopyScriptsAsync(sieve, wanted, stop), stop)).FindAll(scripts.Has);
        }
    }

    // Returns the scripts that the new store has in the end.
    private async Task<List<Script>> CopyScriptsAsync(SieveClient sieve, Scripts wanted, CancellationToken stop)
    {
        if (await check.Gate.DeleteScriptsAsync(sieve, wanted, script => wanted.Find(script.Name)?.Digest != script.Digest, stop) is [var kept, ..])
        {
            throw new MoveException($"the Sieve script '{PrintableText.Of(kept.Name)}' changed during the last pass");
        }

        var present = await sieve.ReadAsync(stop);
        var copied = present.All.ToList();
        foreach (var script in wanted.All.Where(script => present.Find(script.Name) is null))
        {
            if (await sieve.CheckAsync(script, stop) is not null)
            {
                await output.WriteLineAsync($"{target.Node.Id} refuses the Sieve script '{PrintableText.Of(script.Name)}' of {target.Name}.");
                continue;
            }

            if (await sieve.AddAsync(script, stop) is { } refusal)
            {
                throw new MoveException($"the Sieve script '{PrintableText.Of(script.Name)}' was not stored: {refusal}");
            }

            copied.Add(script);
        }

        var active = copied.Exists(script => script.Name == wanted.Active) ? wanted.Active : "";
        if (active != present.Active)
        {
            await sieve.ActivateAsync(active, stop);
        }

        return copied;
    }

    // RFC 7162 3.1.2.1: with a lower HIGHESTMODSEQ, mail programs would miss changes of flags. Returns true if any was raised.
    private async Task<bool> RaiseCountersAsync(Mailbox original, Mailbox copies, CancellationToken stop)
    {
        var hasRaised = false;
        foreach (var folder in original.Folders)
        {
            var copy = FolderPlan.CopyOf(folder, copies);
            if (copy?.UidValidity != folder.UidValidity || (copy.HighestModSeq >= folder.HighestModSeq && copy.UidNext >= folder.UidNext))
            {
                continue;
            }

            JsonObject raise = new()
            {
                ["user"] = target.Name,
                ["mailbox"] = Folder.Decode(copy.Name),
                ["minNextUid"] = folder.UidNext.ToString(CultureInfo.InvariantCulture),
                ["minHighestModseq"] = folder.HighestModSeq.ToString(CultureInfo.InvariantCulture),
            };
            await doveadm.RequireAsync("mailboxUpdate", raise, stop);
            hasRaised = true;
        }

        return hasRaised;
    }
}
