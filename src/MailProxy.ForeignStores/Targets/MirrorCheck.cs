namespace MailProxy.ForeignStores.Targets;

/// <summary>Looks at a Dovecot's copy before each mirroring pass of one run of one move, and records what has been copied.</summary>
internal sealed class MirrorCheck
{
    private readonly Account _source;
    private readonly Account _target;
    private readonly MoveRecord _move;
    private readonly MoveContext _context;
    private readonly TwoCopies _twoCopies;
    private readonly SetAsideWriter _setAside;
    private readonly HashSet<UInt128> _notes = [];
    private CopyRecord? _record;
    private bool _hasSeenInbox;

    public MirrorCheck(Account source, Account target, MoveRecord move, MoveContext context, LockCheck requireLock, TextWriter output)
    {
        (_source, _target, _move, _context) = (source, target, move, context);
        _twoCopies = new(target, source, context, output);
        _setAside = new(context, move.User, target, output);
        Gate = new(target, _twoCopies, _setAside, requireLock);
    }

    public DeletionGate Gate { get; }

    public bool IsInboxProven => _twoCopies.IsInboxProven;

    /// <summary>Returns a sentence if the copy has mail that the move may not replace. Changes nothing.</summary>
    public async Task<string?> FindObstacleAsync(CancellationToken stop)
    {
        if (await IsDiskEmptyAsync(stop))
        {
            return null;
        }

        var review = await ReviewAsync(stop);
        return Objections.Find(_move.User, review, MissingOf(review), FatesOf(review));
    }

    /// <summary>Gets what the gate needs for a pass: the proof of two copies, and a reason for each message.</summary>
    /// <param name="followsPass">True right after a pass, whose process has compared the index of folders with the disk.</param>
    public async Task<Review> PrepareAsync(bool followsPass, CancellationToken stop)
    {
        var isFirst = !_twoCopies.IsProven;
        Review review;
        if (!_hasSeenInbox && await IsDiskEmptyAsync(stop))
        {
            review = await Review.ForMirrorAsync(OldCopy.Empty(_target), _source, await _source.ReadAsync(stop, withMessages: false), stop);
            await _twoCopies.ProveForEmptyDiskAsync(stop);
        }
        else
        {
            if (!followsPass)
            {
                await _target.EndSessionsAsync();
            }

            await ProveTwoCopiesAsync(stop);
            review = await ReviewAsync(stop);
            _hasSeenInbox = true;
        }

        if (isFirst && _move.Step == MoveStep.Copying)
        {
            // If this move is resumed, the unmarked mail is its own.
            await _context.Moves.WriteLastPassAsync(_move.Id, "two copies", stop);
        }

        await Gate.PrepareAsync(review, MissingOf(review), review.MissingScripts, FatesOf(review), stop);
        _record = RecordOf(review);
        return review;
    }

    /// <summary>Marks the copy of a move that is undone. Returns a sentence instead if it has other mail.</summary>
    public async Task<string?> MarkAsync(CancellationToken stop)
    {
        // Without a proof, the mark might show in the user's live mailbox.
        if (!await WasProvenAsync(stop) || await IsDiskEmptyAsync(stop))
        {
            return null;
        }

        var review = await ReviewAsync(stop);
        var objection = Objections.Find(_move.User, review, MissingOf(review), FatesOf(review));
        if (objection is null)
        {
            await review.Copy.MarkAsync(RecordOf(review), _context.Time.GetUtcNow(), stop);
        }

        return objection;
    }

    /// <summary>Call this after a failed pass, which may have left no INBOX.</summary>
    public void ForgetInbox() => _hasSeenInbox = false;

    /// <summary>Call this after a pass that has copied the INBOX.</summary>
    public void NoteInbox() => _hasSeenInbox = true;

    private static CopyRecord RecordOf(Review review)
    {
        var record = new CopyRecord(Watermarks.Of(review.LiveMailbox), isListed: true);
        var byUid = review.Copy.Mail.ToLookup(mail => review.LiveHas(mail) && mail.Uid < record.Marks.Of(mail.Folder));
        record.AddCopied(byUid[true]);
        record.AddSettled(byUid[false]);
        record.AddCopied(review.CopyScripts.All.Where(review.LiveScripts.Has));
        return record;
    }

    private List<Mail> MissingOf(Review review) => review.Missing.FindAll(mail => !_setAside.Has(mail));

    private Fates FatesOf(Review review) => new(review.LiveMailbox, _record ?? review.Copy.Record)
    {
        IsRecordBehind = _record is not null || _move.Epoch > 1,
        IsRouteOutdated = _record is null && review.LiveMailbox.Mark is not null,
    };

    private async Task<Review> ReviewAsync(CancellationToken stop)
    {
        var review = await ReadBothAsync(stop);
        if (review.Missing.Exists(mail => mail.Digest == 0))
        {
            // The backup of a killed command may have expunged the message since it was listed.
            review = await ReadBothAsync(stop);
        }

        return review;
    }

    private async Task<Review> ReadBothAsync(CancellationToken stop)
    {
        var reading = OldCopy.ReadAsync(_target, stop);
        var live = _source.ReadAsync(stop);
        await Task.WhenAll(reading, live);

        // With lazy_expunge, the record of a mark that this move has deleted turns up in another folder.
        var copy = await reading;
        _notes.UnionWith(copy.Notes);
        copy.Notes.UnionWith(_notes);
        return await Review.ForMirrorAsync(copy, _source, await live, stop);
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

    // IMAP is not asked, because it would create an INBOX, which backup must then delete.
    private async Task<bool> IsDiskEmptyAsync(CancellationToken stop) =>
        await DovecotUsers.CountAsync(_target, stop) is { } counts && !counts.ContainsKey("INBOX") && counts.Values.Sum() == 0;
}
