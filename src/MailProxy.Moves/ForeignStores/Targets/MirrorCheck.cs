namespace MailProxy.Moves.ForeignStores.Targets;

/// <summary>Looks at a Dovecot's copy before each mirroring pass of one run of one move, and records what has been copied.</summary>
internal sealed class MirrorCheck
{
    private const int MostNamed = 100;

    private readonly Account _source;
    private readonly Account _target;
    private readonly MoveRecord _move;
    private readonly MoveContext _context;
    private readonly TextWriter _output;
    private readonly TwoCopies _twoCopies;
    private readonly SetAsideWriter _setAside;
    private readonly CopyChanges _changes = new();
    private CopyRecord? _record;
    private bool _hasSeenInbox;

    public MirrorCheck(Account source, Account target, MoveRecord move, MoveContext context, LockCheck requireLock, TextWriter output)
    {
        (_source, _target, _move, _context, _output) = (source, target, move, context, output);
        _twoCopies = new(target, source, context, output);
        _setAside = new(context, move.User, target, output);
        Gate = new(target, _twoCopies, _setAside, requireLock);
    }

    public DeletionGate Gate { get; }

    /// <summary>True for <c>--skip-damaged</c>.</summary>
    public bool SkipsDamaged { get; init; }

    public MoveLosses Losses { get; init; } = MoveLosses.None;

    public bool IsInboxProven => _twoCopies.IsInboxProven;

    /// <summary>Returns a sentence if the copy has mail that the move may not replace. Changes nothing.</summary>
    public async Task<string?> FindObstacleAsync(CancellationToken stop)
    {
        if (await IsDiskEmptyAsync(looksAtDisk: false, stop))
        {
            return null;
        }

        var review = await ReviewAsync(stop);
        return (await FindObjectionAsync(review, stop))?.Message ?? await StandbyCheck.FindObstacleAsync(review, stop);
    }

    /// <summary>Gets what the gate needs for a pass: the proof of two copies, and a file with all that the pass will delete.</summary>
    /// <param name="followsPass">True right after a pass, whose process has compared the index of folders with the disk.</param>
    public async Task<Review> PrepareAsync(bool followsPass, CancellationToken stop)
    {
        var isFirst = _record is null;
        var review = await ReviewForPassAsync(followsPass, stop);
        if (!followsPass && _changes.FindExpunged(review) is [var first, ..] expunged)
        {
            Losses.RequireAccepted(
                MoveCauses.Autoexpunge,
                $"{_move.To} has expunged {expunged.Count} copied messages by itself, such as UID {first.Uid} of "
                + $"{PrintableText.Of(first.Folder.Path)}. Raise its autoexpunge and autoexpunge_max_mails");
        }

        var judge = await JudgeOfAsync(review, stop);
        await GiveUpDamagedAsync(review);
        try
        {
            await Gate.PrepareAsync(review, review.Going, review.MissingScripts, judge, stop);
        }
        catch (MoveException exception) when (exception.Cause == MoveCauses.Damaged)
        {
            throw WithRemedy(exception);
        }

        _record = RecordOf(review, judge);
        if (isFirst && _move.Step == MoveStep.Copying)
        {
            // If this move is resumed, the unmarked mail is its own.
            await _context.Moves.WriteLastPassAsync(_move.Id, _record.Marks.ToString(), stop);
        }

        _changes.Note(review, followsPass);
        return review;
    }

    /// <summary>Marks the copy of a move that is undone. Returns a sentence instead if it has other mail.</summary>
    public async Task<string?> MarkAsync(CancellationToken stop)
    {
        await Gate.DiscardUnusedAsync();

        // Without a proof, the mark might show in the user's live mailbox.
        if (!await WasProvenAsync(stop) || (await DovecotUsers.CountAsync(_target, stop))?.Values.Sum() == 0)
        {
            return null;
        }

        var review = await ReviewAsync(stop);
        if (await FindObjectionAsync(review, stop) is { } objection)
        {
            return objection.Message;
        }

        await review.Copy.MarkAsync(RecordOf(review, await JudgeOfAsync(review, stop)), _context.Time.GetUtcNow(), stop);
        return null;
    }

    /// <summary>Call this after a pass, which makes the INBOX first.</summary>
    public void NoteInbox() => _hasSeenInbox = true;

    private static MoveException WithRemedy(MoveException damage) =>
        new($"{damage.Message}, or let the move replace it with --skip-damaged", damage);

    private static CopyRecord RecordOf(Review review, MissingMail judge)
    {
        var record = new CopyRecord(Watermarks.Of(review.LiveMailbox), isListed: true);
        var missing = review.Missing.ToHashSet();
        bool WasCopied(Mail mail) =>
            missing.Contains(mail) ? judge.Of(mail).Absence <= Absence.Emptied : mail.Uid < record.Marks.Of(mail.Folder);
        var byOrigin = review.Copy.Mail.ToLookup(WasCopied);
        record.AddCopied(byOrigin[true]);
        record.AddSettled(byOrigin[false]);
        record.AddCopied(review.CopyScripts.All.Where(review.LiveScripts.Has));
        return record;
    }

    private async Task<Review> ReviewForPassAsync(bool followsPass, CancellationToken stop)
    {
        if (_record is null)
        {
            _target.Hidden!.Expect(_source.Hidden?.OwnFolders ?? []);
        }

        if (!_hasSeenInbox && await IsDiskEmptyAsync(looksAtDisk: true, stop))
        {
            var mailbox = await _source.ReadAsync(stop, withMessages: false);
            await _twoCopies.ProveForEmptyDiskAsync(stop);
            return await Review.ForMirrorAsync(OldCopy.Empty(_target), _source, mailbox, readsCommon: false, stop);
        }

        if (!followsPass)
        {
            await _target.EndImapSessionAsync();
        }

        if (_record is null)
        {
            await UnmergedServers.RequireNoneAsync(_context, _move.To, stop);
        }

        await ProveTwoCopiesAsync(stop);
        _hasSeenInbox = true;
        return _record is null ? await SaveAndReviewAsync(stop) : await ReviewAsync(stop);
    }

    // dsync may delete whole folders that the live store has deleted, so all that this run has not copied is saved first.
    private async Task<Review> SaveAndReviewAsync(CancellationToken stop)
    {
        // The session of a purge that has stalled may still deliver a command that deletes.
        await _target.KickAsync(stop);
        var copy = await OldCopy.ReadAsync(_target, stop);
        if (copy.Mailbox.Closed is [var closed, ..])
        {
            throw Objections.OfClosedFolder(_move.To, closed);
        }

        var scripts = await _target.ReadScriptsAsync(stop) ?? Scripts.None;
        await _setAside.SaveAsync(copy.Mail, scripts.All.Where(script => script.Digest != Probes.Script.Digest), stop);
        return await Review.ForMirrorAsync(copy, _source, await _source.ReadAsync(stop), readsCommon: true, stop);
    }

    private async Task GiveUpDamagedAsync(Review review)
    {
        var damaged = review.Going.FindAll(mail => SkipsDamaged && mail.IsUnreadable);
        foreach (var mail in damaged.Take(MostNamed))
        {
            await _output.WriteLineAsync(
                $"{_move.User}: UID {mail.Uid} of {PrintableText.Of(mail.Folder.Path)} cannot be read at {_move.To}, and is deleted there.");
        }

        if (damaged.Count > MostNamed)
        {
            await _output.WriteLineAsync($"{_move.User}: so are {damaged.Count - MostNamed} more messages.");
        }

        Gate.GiveUp(damaged);
    }

    private async Task<MoveException?> FindObjectionAsync(Review review, CancellationToken stop)
    {
        var missing = review.Missing.FindAll(mail => !_setAside.Keeps(mail.Digest) && !(SkipsDamaged && mail.IsUnreadable));
        var objection = Objections.Find(_move.User, review, missing, await JudgeOfAsync(review, stop));
        return objection?.Cause == MoveCauses.Damaged ? WithRemedy(objection) : objection;
    }

    private async Task<MissingMail> JudgeOfAsync(Review review, CancellationToken stop)
    {
        var pass = _record?.Marks;
        if (pass is null && _move.Epoch > 1)
        {
            pass = Watermarks.Parse(await _context.Moves.ReadLastPassAsync(_move.Id, stop) ?? "");
        }

        return new(review, _record ?? review.Copy.Record)
        {
            Pass = pass,
            IsRecordBehind = pass is not null,
            Renumbered = _changes.FindRenumbered(review),
            IsRouteOutdated = _record is null && review.LiveMailbox.Mark is not null,
        };
    }

    private async Task<Review> ReviewAsync(CancellationToken stop)
    {
        var copy = OldCopy.ReadAsync(_target, stop, isSynced: _record is not null);
        var live = _source.ReadAsync(stop);
        await Task.WhenAll(copy, live);
        return await Review.ForMirrorAsync(await copy, _source, await live, readsCommon: false, stop);
    }

    private async Task ProveTwoCopiesAsync(CancellationToken stop)
    {
        if (_twoCopies.IsInboxProven)
        {
            return;
        }

        var copy = await _target.ReadAsync(stop);
        var hasUnmarkedMail = copy.Mark is null && copy.Folders.Any(folder => folder.Messages.Count > 0);
        await _twoCopies.ProveForMirrorAsync(copy, waits: hasUnmarkedMail && !await WasProvenAsync(stop), stop);
    }

    // This record saves only the wait for NFS, and never the probes.
    private async Task<bool> WasProvenAsync(CancellationToken stop) =>
        _twoCopies.IsProven || _move.Step > MoveStep.Copying || await _context.Moves.ReadLastPassAsync(_move.Id, stop) is not null;

    // IMAP is not asked, because it would create an INBOX. Only probes could then show that the stores are two copies.
    private async Task<bool> IsDiskEmptyAsync(bool looksAtDisk, CancellationToken stop)
    {
        if (await DovecotUsers.CountAsync(_target, stop) is not { } counts || counts.ContainsKey("INBOX") || counts.Values.Sum() > 0)
        {
            return false;
        }

        // Even an empty folder may have other UIDs. doveadm counts public ones, but none that an ACL hides.
        return !looksAtDisk || ((_target.Hidden!.CanListDisk || counts.Count == 0) && await _target.Hidden.HasNoFolderAsync(stop));
    }
}
