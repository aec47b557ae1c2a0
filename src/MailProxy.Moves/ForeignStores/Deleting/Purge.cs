namespace MailProxy.Moves.ForeignStores.Deleting;

/// <summary>One purge of an old copy at a store that is no reference store.</summary>
internal sealed class Purge
{
    private static readonly TimeSpan ProgressEvery = TimeSpan.FromSeconds(10);

    private readonly PurgeOrder _order;
    private readonly TimeProvider _time;
    private readonly Account _old;
    private readonly Account _live;
    private readonly TwoCopies _twoCopies;
    private readonly SetAsideWriter _setAside;
    private readonly DeletionGate _gate;
    private readonly Emptying _emptying;
    private long _reported;

    public Purge(MoveContext context, PurgeOrder order, Account old, Account live)
    {
        (_order, _time, _old, _live) = (order, context.Time, old, live);
        _twoCopies = new(old, live, context, order.Notes);
        _setAside = new(context, order.Copies.User, old, order.Notes);
        _gate = new(old, _twoCopies, _setAside, order.RequireLock);
        _emptying = new(old, _gate, "purge again");
        _reported = _time.GetTimestamp();
    }

    public async Task<PurgeResult> RunAsync(CancellationToken stop)
    {
        try
        {
            return await PurgeAsync(stop);
        }
        catch
        {
            await _gate.DiscardUnusedAsync();
            throw;
        }
    }

    // A script that the live store never had, octet for octet, is not set aside, but stays.
    private static List<Script> ChangedScriptsOf(Review review) => review.MissingScripts.FindAll(
        script => review.Copy.Record?.WasCopied(script) == true || (script.IsUtf8 && review.LiveScripts.Find(script.Name) is not null));

    // Shared folders count too. A purge leaves them, but they go with the disk.
    private async Task<int> CountDoubtfulAsync(Review review, List<Mail> late, MissingMail judge, CancellationToken stop)
    {
        // A mark that only the old store shows is such a probe.
        if (review.Copy.Mail.Count > 0 && (review.Copy.Mailbox.Mark is null || review.LiveMailbox.IsMarkCopied))
        {
            await _twoCopies.ProveForMirrorAsync(review.Copy.Mailbox, waits: false, stop);
        }

        var scripts = _old.HasSieve && _live.HasSieve
            ? review.MissingScripts.Count
            : (await _old.ReadScriptTextsAsync(stop)).Except(await _live.ReadScriptTextsAsync(stop)).Count();
        return review.Missing.Except(late).Count(mail => !judge.IsSurelyDeleted(mail)) + scripts + review.Copy.Mailbox.Closed.Count;
    }

    private async Task<PurgeResult> PurgeAsync(CancellationToken stop)
    {
        var mailbox = await _live.ReadAsync(stop);
        OldCopy.RequireUnmarked(_live, mailbox);
        var old = await OldCopy.ReadAsync(_old, stop);
        _old.Contents.Progress = count => ReportProgress(count, old.Mail.Count);
        await _emptying.LeaveSharedFoldersAsync(old.Mailbox, _order.Copies.User, _order.Notes, stop);
        var staying = old.Mailbox.Folders.Where(folder => _emptying.Stays(old.Mailbox, folder)).Select(folder => folder.Name).ToHashSet();
        var going = old.Mail.FindAll(mail => !staying.Contains(mail.Folder.Name));
        if (!_order.IsDryRun)
        {
            // Saving gives the old copy's digests too, so that each store is read once before the deletion.
            await Task.WhenAll(_live.DigestAsync(mailbox.AllMail(), stop), _setAside.SaveAsync(going, [], stop));
        }

        var review = await Review.ForPurgeAsync(old, _live, stop);
        var unpaired = Matching.FindUnpaired(old.Mail, review.Present);
        var late = unpaired.FindAll(mail => mail.Digest != 0 && old.IsUsers(mail) && old.Record?.IsLate(mail) == true);
        var missing = review.Missing.Intersect(going).Except(late).ToList();
        var judge = new MissingMail(review, old.Record);
        if (Objections.Find(_order.Copies.User, review, missing, judge) is { } objection)
        {
            throw objection;
        }

        if (_order.IsDryRun)
        {
            _emptying.Deleted.AddRange(going);
            LeaveScripts(review.MissingScripts.Except(ChangedScriptsOf(review)));
            var doubtful = _order.ReleasesDisk ? await CountDoubtfulAsync(review, late, judge, stop) : 0;
            return Result(old, late.Count, missing.Count + ChangedScriptsOf(review).Count) with { Doubtful = doubtful };
        }

        var brought = await LateMail.BringAsync(old, late, _live, stop);
        if (brought > 0)
        {
            await _order.Notes.WriteLineAsync($"{_order.Copies.User}: {brought} late messages were appended at {_live.Node.Id}.");
            await old.SettleAsync(late, _time, stop);
        }

        // Reading may have taken hours. This look reads only what has changed, such as the late mail.
        review = await _twoCopies.ProveForPurgeAsync(old, stop);
        OldCopy.RequireUnmarked(_live, review.LiveMailbox);
        await _gate.PrepareAsync(review, going, ChangedScriptsOf(review), new(review, old.Record), stop);
        await DeleteAsync(review, stop);
        return Result(old, brought, _setAside.Files.Sum(file => file.Messages + file.Scripts));
    }

    private void LeaveScripts(IEnumerable<Script> scripts) => _emptying.Left.AddRange(
        scripts.Select(script => $"{_live.Node.Id} does not show its Sieve script '{PrintableText.Of(script.Name)}' unchanged, so that stays"));

    private async Task DeleteAsync(Review review, CancellationToken stop)
    {
        if (review.CopyScripts.All.Count > 0)
        {
            LeaveScripts(await _old.BySieveAsync(sieve => DeleteScriptsAsync(sieve, review, stop), stop));
        }

        // By this folder a later command knows that a route to this store is out of date.
        await _old.ByImapAsync(session => session.CreateAsync(review.Copy.Mailbox.Prefix + OldCopy.Mark, stop), stop);
        await _emptying.DeleteMailAsync(review, stop);
    }

    private async Task<List<Script>> DeleteScriptsAsync(SieveClient sieve, Review review, CancellationToken stop)
    {
        if (!_live.HasSieve)
        {
            return [.. review.CopyScripts.All];
        }

        if (!await _twoCopies.AreScriptsSeparateAsync(sieve, stop))
        {
            _emptying.Left.Add($"the Sieve scripts stay, because no probe showed that {_live.Node.Id} has files of its own for them");
            return [];
        }

        return await _gate.DeleteScriptsAsync(sieve, review.LiveScripts, _ => true, stop);
    }

    private void ReportProgress(long count, long total)
    {
        if (_time.GetElapsedTime(_reported) >= ProgressEvery && count < total)
        {
            _reported = _time.GetTimestamp();
            _order.Notes.WriteLine($"{_order.Copies.User}: {count} of {total} messages at {_old.Node.Id} are read.");
        }
    }

    private PurgeResult Result(OldCopy old, long brought, long setAside)
    {
        var mail = _emptying.Deleted.FindAll(old.IsUsers);
        return new(mail.Count, mail.Sum(one => one.Message.Size), brought, setAside, _setAside.Files, _emptying.Left)
        {
            IsInboxSeparate = _twoCopies.IsInboxProven,
        };
    }
}
