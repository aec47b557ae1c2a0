namespace MailProxy.ForeignStores.Deleting;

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
    private readonly HashSet<string> _staying = [];
    private readonly List<string> _left = [];
    private readonly List<Mail> _deleted = [];
    private long _reported;

    public Purge(MoveContext context, PurgeOrder order, Account old, Account live)
    {
        (_order, _time, _old, _live) = (order, context.Time, old, live);
        _twoCopies = new(old, live, context, order.Notes);
        _setAside = new(context, order.Copies.User, old, order.Notes);
        _gate = new(old, _twoCopies, _setAside, order.RequireLock);
        _reported = _time.GetTimestamp();
    }

    public async Task<PurgeResult> RunAsync(CancellationToken stop)
    {
        OldCopy.RequireUnmarked(_live, await _live.ReadAsync(stop, withMessages: false));
        var old = await OldCopy.ReadAsync(_old, stop);
        _old.Contents.Progress = count => ReportProgress(count, old.Mail.Count);
        await LeaveSharedFoldersAsync(old.Mailbox, stop);

        var review = await Review.ForPurgeAsync(old, _live, stop);
        var late = review.Unpaired.FindAll(mail => mail.Digest != 0 && old.IsUsers(mail) && old.Record?.IsLate(mail) == true);
        var missing = MissingOf(review).Except(late).ToList();
        if (Objections.Find(_order.Copies.User, review, missing, new(review.LiveMailbox, old.Record)) is { } objection)
        {
            throw new MoveException(objection);
        }

        if (_order.IsDryRun)
        {
            _deleted.AddRange(old.Mail.Where(mail => !Stays(old.Mailbox, mail.Folder)));
            LeaveScripts(review.MissingScripts.Except(ChangedScriptsOf(review)));
            return Result(old, late.Count, missing.Count + ChangedScriptsOf(review).Count);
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
        await _gate.PrepareAsync(review, MissingOf(review), ChangedScriptsOf(review), new(review.LiveMailbox, old.Record), stop);
        await DeleteAsync(review, stop);
        return Result(old, brought, _setAside.Files.Sum(file => file.Messages + file.Scripts));
    }

    // A script that the live store never had, octet for octet, is not set aside, but stays.
    private static List<Script> ChangedScriptsOf(Review review) => review.MissingScripts.FindAll(
        script => review.Copy.Record?.WasCopied(script) == true || (script.IsUtf8 && review.LiveScripts.Find(script.Name) is not null));

    private List<Mail> MissingOf(Review review) => review.Missing.FindAll(mail => !Stays(review.Copy.Mailbox, mail.Folder));

    // RFC 9051 6.3.6: the folders below a folder get its new name too. So a folder stays with those below it.
    private bool Stays(Mailbox mailbox, Folder folder) => _staying.Contains(folder.Name)
        || (folder.Name != "INBOX" && _staying.Any(name => name.StartsWith(folder.Name + mailbox.Separator, StringComparison.Ordinal)));

    private async Task LeaveSharedFoldersAsync(Mailbox mailbox, CancellationToken stop)
    {
        _staying.UnionWith(mailbox.Others);
        foreach (var prefix in mailbox.Foreign)
        {
            await _order.Notes.WriteLineAsync($"{_order.Copies.User}: The folders in '{PrintableText.Of(prefix)}' are not the user's own, and stay.");
        }

        foreach (var (folder, others) in await _old.ByImapAsync(session => SharedFolders.FindAsync(session, mailbox, _old.Name, stop), stop))
        {
            Leave(folder, $"{PrintableText.Of(folder.Path)} stays, because it is shared with {others}. Take those rights away to purge it");
        }

        if (_old.Files is { } files)
        {
            foreach (var folder in await new LinkedFolders(files).FindAsync(mailbox, stop))
            {
                Leave(folder, $"{PrintableText.Of(folder.Path)} stays, because it lies below a symbolic link, and others may use it. Remove the link");
            }
        }
    }

    private void Leave(Folder folder, string sentence)
    {
        _staying.Add(folder.Name);
        _left.Add(sentence);
    }

    private void LeaveNewMail(Folder folder) => Leave(
        folder, $"mail that came just now is still in {PrintableText.Of(folder.Path)}. Find out who delivers to {_old.Node.Id}, and purge again");

    private void LeaveScripts(IEnumerable<Script> scripts) => _left.AddRange(
        scripts.Select(script => $"{_live.Node.Id} does not show its Sieve script '{PrintableText.Of(script.Name)}' unchanged, so that stays"));

    private async Task DeleteAsync(Review review, CancellationToken stop)
    {
        if (review.CopyScripts.All.Count > 0)
        {
            LeaveScripts(await _old.BySieveAsync(sieve => DeleteScriptsAsync(sieve, review, stop), stop));
        }

        await _old.ByImapAsync(session => DeleteMailAsync(session, review, stop), stop);
        if (_old.Doveadm is { } doveadm)
        {
            await _gate.FreeRoomAsync(doveadm, stop);
        }
    }

    private async Task<List<Script>> DeleteScriptsAsync(SieveClient sieve, Review review, CancellationToken stop)
    {
        if (!_live.HasSieve)
        {
            return [.. review.CopyScripts.All];
        }

        if (!await _twoCopies.AreScriptsSeparateAsync(sieve, stop))
        {
            _left.Add($"the Sieve scripts stay, because no probe showed that {_live.Node.Id} has files of its own for them");
            return [];
        }

        return await _gate.DeleteScriptsAsync(sieve, review.LiveScripts, _ => true, stop);
    }

    private async Task DeleteMailAsync(ImapSession session, Review review, CancellationToken stop)
    {
        // By this folder a later command knows that a route to this store is out of date.
        var mailbox = review.Copy.Mailbox;
        await session.CreateAsync(mailbox.Prefix + OldCopy.Mark, stop);

        // Longer names first, so that a folder goes after those below it.
        var folders = mailbox.WithoutMark().Folders.Where(folder => folder is not { Path: Probes.Name, Messages.Count: 0 });
        foreach (var folder in folders.OrderByDescending(folder => folder.Name.Length).Where(folder => !Stays(mailbox, folder)))
        {
            if (folder.Name == "INBOX")
            {
                await EmptyAsync(session, review, folder, stop);
            }
            else
            {
                await DeleteFolderAsync(session, review, folder, stop);
            }
        }

        var rest = (await session.ReadAsync(withMessages: true, stop)).WithoutMark();
        foreach (var folder in rest.Folders.Where(folder => folder.Messages.Count > 0 && !Stays(rest, folder)))
        {
            Leave(folder, $"{PrintableText.Of(folder.Path)} has {folder.Messages.Count} messages now. If {_old.Node.Id} keeps deleted mail "
                + "there, as lazy_expunge does, the room is free when that mail ends. Otherwise they are new: purge again");
        }

        // The record goes last, and only if the next purge does not need it.
        if (_left.Count == 0 && mailbox.Mark is { } mark)
        {
            await EmptyAsync(session, review, mark, stop);
        }
    }

    private async Task EmptyAsync(ImapSession session, Review review, Folder folder, CancellationToken stop)
    {
        var expunged = await _gate.EmptyAsync(session, review, folder, stop);
        var now = await session.SelectAsync(folder, stop);
        await session.LeaveAsync(now, stop);

        // Dovecot answers OK also if it has no right to expunge.
        var remaining = now.Messages.Select(message => message.Uid).ToHashSet();
        _deleted.AddRange(expunged.Where(mail => !remaining.Contains(mail.Uid)));
        if (expunged.Exists(mail => remaining.Contains(mail.Uid)))
        {
            Leave(folder, $"{_old.Node.Id} did not expunge the mail in {PrintableText.Of(folder.Path)}");
        }
        else if (remaining.Count > 0)
        {
            LeaveNewMail(folder);
        }
    }

    private async Task DeleteFolderAsync(ImapSession session, Review review, Folder folder, CancellationToken stop)
    {
        switch (await _gate.DeleteFolderAsync(session, review, folder, stop))
        {
            case Removal.Done:
                _deleted.AddRange(review.Copy.Mail.Where(mail => ReferenceEquals(mail.Folder, folder)));
                break;
            case Removal.HasNewMail:
                LeaveNewMail(folder);
                break;
            case Removal.Refused when folder.Messages.Count > 0:
                Leave(folder, $"{PrintableText.Of(folder.Path)} stays, because {_old.Node.Id} refuses to rename or delete it. It may be public");
                break;
        }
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
        var mail = _deleted.FindAll(old.IsUsers);
        return new(mail.Count, mail.Sum(one => one.Message.Size), brought, setAside, _setAside.Files, _left);
    }
}
