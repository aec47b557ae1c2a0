using MailProxy.Moves.ForeignStores.Targets;

namespace MailProxy.Moves.ForeignStores;

/// <summary>
/// Moves a user from or to a store that is no reference store. It compares both stores before the route changes. An object serves one run of one move.
/// </summary>
internal sealed class ForeignMover(ForeignStoreAccess access, MoveContext context, MoveSettings settings, TextWriter output)
    : IStoreMover, IAsyncDisposable
{
    // The stores differ after the last pass if a session or a delivery was still ending at the old store.
    private const int LastPasses = 3;

    // For an INBOX up to this size, the stores make the POP3 ids in a moment.
    private const int SmallInbox = 1_000;

    private Sides? _sides;
    private Account? _target;
    private LockCheck _requireLock = _ => throw new InvalidOperationException("The move has no lock.");
    private bool _isChecked;
    private bool _hasTriedUidls;
    private long? _messages;
    private bool _hasKicked;
    private string? _head;
    private CopyRecord? _copied;

    public bool IsCaughtUp => _sides?.Target.IsCaughtUp == true;

    private DamageGuard Damage { get; } = new(settings.SkipDamaged, output);

    private StoreApiMover Stores => field ??= new(context.Clients, context.NodeOf, settings.SkipDamaged, output)
    {
        ReadSource = ReadSourceAsync,
        SetAside = new(context),
    };

    public void UseLock(LockCheck requireLock)
    {
        _requireLock = requireLock;
        Stores.UseLock(requireLock);
    }

    public async ValueTask DisposeAsync()
    {
        await (_sides?.Source.EndSessionsAsync() ?? ValueTask.CompletedTask);
        await (_target?.EndSessionsAsync() ?? ValueTask.CompletedTask);
    }

    public async Task CheckAsync(MoveRecord move, CancellationToken cancellationToken)
    {
        var preview = await ForetellAsync(move, isDryRun: false, cancellationToken);
        _messages = preview.Messages;
        foreach (var note in preview.Notes)
        {
            await output.WriteLineAsync($"{move.User}: {note}");
        }
    }

    public Task<MovePreview> PreviewAsync(MoveRecord move, CancellationToken cancellationToken) =>
        ForetellAsync(move, isDryRun: true, cancellationToken);

    public async Task<string?> FindDoubtAsync(MoveRecord move, CancellationToken cancellationToken)
    {
        var (source, target) = await SidesAsync(move, cancellationToken);
        return await new ForeignRecordCheck(context, move, source, TargetAccount(move, source), target).FindDoubtAsync(cancellationToken);
    }

    public async Task CopyAsync(MoveRecord move, bool isLast, Action<CopyProgress> progress, CancellationToken cancellationToken)
    {
        if (move.FromKind == StoreKind.Reference && isLast)
        {
            if (await Stores.IsFencedAsync(move, cancellationToken))
            {
                return;
            }

            // The new store reads by IMAP, which the old one refuses while it holds the user itself. So that hold begins only with the fence.
            await Stores.ReleaseSourceAsync(move, cancellationToken);
        }

        // A resumed move checks again. Its record may come from a snapshot of Consul, and the new store may have served the user since.
        var (source, target) = await RequireNoObstacleAsync(move, cancellationToken);
        if (move.FromKind == StoreKind.Imap)
        {
            await source.SettleUidsAsync(cancellationToken);
        }

        await Damage.FlagAsync(move, cancellationToken);
        if (isLast)
        {
            await CopyLastAsync(move, source, target, progress, cancellationToken);
            return;
        }

        await Damage.ExplainAsync(source, () => target.PassAsync(isLast: false, progress, cancellationToken), cancellationToken);
        if (!_hasTriedUidls && !(_messages <= SmallInbox && access.Facts.KeepsUidls.ContainsKey((move.From, move.To))))
        {
            // This refuses before the hold, and lets the stores fill their caches. A POP3 session of the user may still have the mailbox locked.
            _hasTriedUidls = true;
            var lost = await FindLostUidlsAsync(target, isLast: false, cancellationToken);
            if (await TryRepairUidlsAsync(target, lost, cancellationToken))
            {
                await target.PassAsync(isLast: false, progress, cancellationToken);
                lost = await FindLostUidlsAsync(target, isLast: false, cancellationToken);
            }

            RequireYes(lost);
        }
    }

    public async Task HoldSourceAsync(MoveRecord move, TimeSpan lease, CancellationToken cancellationToken)
    {
        var (source, _) = await SidesAsync(move, cancellationToken);
        if (!_hasKicked)
        {
            // This ends sessions that did not come through a proxy.
            await source.KickAsync(cancellationToken);
            _hasKicked = true;
        }
    }

    public async Task ReleaseSourceAsync(MoveRecord move, CancellationToken cancellationToken)
    {
        if (move.FromKind == StoreKind.Reference)
        {
            await Stores.ReleaseSourceAsync(move, cancellationToken);
        }
    }

    public async Task FenceSourceAsync(MoveRecord move, CancellationToken cancellationToken)
    {
        if (move.FromKind != StoreKind.Reference || await Stores.IsFencedAsync(move, cancellationToken))
        {
            return;
        }

        await Stores.HoldSourceAsync(move, new MoveTimes().Lease, cancellationToken);
        var (head, hold) = await ReadHeadAsync(move, cancellationToken);
        if (head != _head || hold is null)
        {
            throw new MoveException($"{move.From} changed mail after the last copy");
        }

        await Stores.FenceAsync(move, hold, cancellationToken);
    }

    public async Task UnfenceAsync(MoveRecord move, CancellationToken cancellationToken)
    {
        if (move.FromKind == StoreKind.Reference)
        {
            await Stores.UnfenceAsync(move, cancellationToken);
        }
    }

    public async Task ActivateAsync(MoveRecord move, CancellationToken cancellationToken) =>
        await (await SidesAsync(move, cancellationToken)).Target.ActivateAsync(move, cancellationToken);

    public async Task<bool> DropCopyAsync(MoveRecord move, CancellationToken cancellationToken) =>
        await (await SidesAsync(move, cancellationToken)).Target.DropAsync(move, cancellationToken);

    public async Task<string?> TakeLateMailAsync(MoveRecord move, CancellationToken cancellationToken)
    {
        if (move.FromKind == StoreKind.Reference)
        {
            return null;
        }

        if (context.NodeOf(move.From) is null or { State: StoreState.Offline }
            || await context.Moves.ReadLastPassAsync(move.Id, cancellationToken) is not { } text)
        {
            return $"{move.From} was not searched for late mail, because it is offline, or Consul lacks the record of the last pass";
        }

        var (source, _) = await SidesAsync(move, cancellationToken);
        await Damage.SkipAsync(source, cancellationToken);
        var old = await OldCopy.ReadAsync(source, cancellationToken);
        var record = ChooseRecord(move, old, text);
        var said = new List<string>();
        if (await LateMail.TakeAsync(old, record, TargetAccount(move, source), cancellationToken) is > 0 and var count)
        {
            said.Add($"{count} messages that reached {move.From} late were appended at {move.To}");
        }

        try
        {
            await old.MarkAsync(record, context.Time.GetUtcNow(), cancellationToken);
        }
        catch (MoveException exception)
        {
            said.Add($"the old copy was not marked as old: {exception.Message}");
        }

        return said.Count == 0 ? null : string.Join("; ", said);
    }

    private static async Task<string?> FindLostUidlsAsync(ICopyTarget target, bool isLast, CancellationToken stop)
    {
        try
        {
            return await target.FindLostUidlsAsync(isLast, stop);
        }
        catch (MoveException exception)
        {
            return isLast ? $"the POP3 ids could not be compared ({exception.Message})" : null;
        }
    }

    private async Task<bool> TryRepairUidlsAsync(ICopyTarget target, string? lost, CancellationToken stop) =>
        lost is not null && !settings.AcceptsNewUidls && await target.TryRepairUidlsAsync(stop);

    private void RequireYes(string? lost)
    {
        if (lost is not null && !settings.AcceptsNewUidls)
        {
            throw new MoveException($"{lost}, so mail clients that leave mail on the server would fetch it again. To move anyway, add --accept-new-uidls");
        }
    }

    private async Task<MovePreview> ForetellAsync(MoveRecord move, bool isDryRun, CancellationToken stop)
    {
        var (source, target) = await RequireNoObstacleAsync(move, stop);
        MovePreview? preview = null;
        await Damage.ExplainAsync(source, MakeAsync, stop);
        return preview!;

        async Task MakeAsync() => preview = await new Forecast(move, source, target, access.Sieve, settings.Losses, isDryRun).MakeAsync(stop);
    }

    private async Task CopyLastAsync(MoveRecord move, Account source, ICopyTarget target, Action<CopyProgress> progress, CancellationToken stop)
    {
        LastLook? before = null;
        var hasRepaired = false;
        for (var pass = 1; pass <= LastPasses; pass++)
        {
            await target.PassAsync(isLast: true, progress, stop);
            if (move.FromKind == StoreKind.Reference)
            {
                _head = (await ReadHeadAsync(move, stop)).Head;
            }

            var uidls = FindLostUidlsAsync(target, isLast: true, stop);
            var comparing = target.CompareAsync(stop);
            await Task.WhenAll(uidls, comparing);
            var look = await comparing;
            if (look.Difference is null && pass < LastPasses && !hasRepaired && await TryRepairUidlsAsync(target, await uidls, stop))
            {
                hasRepaired = true;
                continue;
            }

            if (look.Difference is null)
            {
                RequireYes(await uidls);
                await new Forecast(move, source, target, access.Sieve, settings.Losses, isDryRun: false).RequireStillAcceptedAsync(look.Source, stop);
                if (await uidls is null && look.Source.Inbox is { Messages.Count: > 0 })
                {
                    access.Facts.KeepsUidls[(move.From, move.To)] = true;
                }

                access.Facts.SawOnlyOwnFolders[(move.From, move.User)] = look.Source.Others.Count == 0;
                await RecordAsync(move, look, target.CopiedScripts, stop);
                return;
            }

            if (before is not null)
            {
                source.RequireSameValidities(before.Source, look.Source);
            }

            before = look;
        }

        throw new MoveException($"the copy at {move.To} differs from {move.From}: {before!.Difference}");
    }

    private async Task RecordAsync(MoveRecord move, LastLook look, IReadOnlyList<Script> scripts, CancellationToken stop)
    {
        _copied = new(Watermarks.Of(look.Source), isListed: true) { Move = move.Id };
        _copied.AddCopied(look.Mail);
        _copied.AddCopied(scripts);
        await context.Moves.WriteLastPassAsync(move.Id, _copied.Marks.ToString(), stop);
    }

    // The list of messages is too long for Consul. So a resumed move has only the watermarks, unless the mark was written.
    private CopyRecord ChooseRecord(MoveRecord move, OldCopy old, string lastPass)
    {
        if (old.Record?.Move == move.Id)
        {
            return old.Record;
        }

        return _copied ?? new(Watermarks.Parse(lastPass), isListed: false) { Move = move.Id };
    }

    private async Task<LiveMail> ReadSourceAsync(MoveRecord move, CancellationToken stop)
    {
        var (source, _) = await SidesAsync(move, stop);
        return await ForeignCopies.ReadLiveAsync(source, await source.ReadAsync(stop), sizes: null, stop);
    }

    private async Task<(string Head, string? Hold)> ReadHeadAsync(MoveRecord move, CancellationToken stop)
    {
        var head = await context.Clients.AskAsync(context.ServerOf(move.From, move.User, null), client => client.HeadAsync(move.User, move.Id, stop));
        return (string.Join('\n', head.Names.Select(name => $"{name with { FirstRecent = 0 }}").Order(StringComparer.Ordinal)), head.Hold);
    }

    private async Task<Sides> RequireNoObstacleAsync(MoveRecord move, CancellationToken stop)
    {
        var sides = await SidesAsync(move, stop);
        await access.RequireUsersMailboxAsync(context, sides.Source, stop);
        await Damage.SkipAsync(sides.Source, stop);
        if (!_isChecked && await sides.Target.FindObstacleAsync(move, stop) is { } obstacle)
        {
            throw new MoveException(obstacle) { Cause = MoveCauses.MailAtTarget };
        }

        _isChecked = true;
        return sides;
    }

    private Account TargetAccount(MoveRecord move, Account source) =>
        _target ??= access.AccountOf(context, context.ServerOf(move.To, move.User, null), source.Name);

    private async Task<Sides> SidesAsync(MoveRecord move, CancellationToken stop)
    {
        if (_sides is null)
        {
            var source = await access.FindAccountAsync(context, context.ServerOf(move.From, move.User, move.FromServer), move.User, stop);
            _sides = new(source, TargetOf(move, source));
            Damage.IsByDsync = _sides.Target is DovecotTarget { IsNative: true };
            source.KeepSessions(context.Time);
            _target!.KeepSessions(context.Time);
        }

        return _sides;
    }

    private ICopyTarget TargetOf(MoveRecord move, Account source)
    {
        var target = TargetAccount(move, source);
        if (move.ToKind == StoreKind.Reference)
        {
            return new ReferenceTarget(source, move, context, Stores, access.Sieve);
        }

        var doveadm = access.DoveadmOf(context, target.Node);
        LockCheck requireLock = stop => _requireLock(stop);
        var check = new MirrorCheck(source, target, move, context, requireLock, output) { SkipsDamaged = settings.SkipDamaged, Losses = settings.Losses };
        var backups = new RecordedBackups(new(context, output), move, target.Node);
        var history = new ExpungeHistory(target, backups, requireLock, access.Facts, output);
        return new DovecotTarget(source, target, doveadm, check, backups, history, access.Sieve, settings.Losses, output, context.Time);
    }

    private sealed record Sides(Account Source, ICopyTarget Target);
}
