using System.Text.Json.Nodes;
using MailProxy.ForeignStores.Targets;

namespace MailProxy.ForeignStores;

/// <summary>
/// Moves a user from or to a store that is no reference store. It compares both stores before the route changes. An object serves one run of one move.
/// </summary>
internal sealed class ForeignMover(ForeignStoreAccess access, MoveContext context, MoveSettings settings, TextWriter output) : IStoreMover
{
    // The stores differ after the last pass if a session or a delivery was still ending at the old store.
    private const int LastPasses = 3;

    private readonly StoreApiMover _stores = new(context.Clients, context.NodeOf, skipsDamaged: false, output);
    private Sides? _sides;
    private bool _isChecked;
    private bool _hasTriedUidls;
    private bool _hasKicked;
    private bool _hasCompared;
    private string? _head;
    private Mailbox? _old;

    public async Task CheckAsync(MoveRecord move, CancellationToken cancellationToken)
    {
        foreach (var note in (await PreviewAsync(move, cancellationToken)).Notes)
        {
            await output.WriteLineAsync($"{move.User}: {note}");
        }
    }

    public async Task<MovePreview> PreviewAsync(MoveRecord move, CancellationToken cancellationToken)
    {
        var (source, target) = await RequireNoObstacleAsync(move, cancellationToken);
        var mail = await source.ReadAsync(cancellationToken);
        List<string> notes = [.. await target.ForetellAsync(mail, await source.ReadScriptsAsync(cancellationToken), cancellationToken)];
        var isNative = target is DovecotTarget { IsNative: true };
        notes.AddRange(mail.Foreign.Select(prefix => $"The folders in '{PrintableText.Of(prefix)}' are not the user's own, and are not copied."));
        notes.AddRange(isNative || move.FromKind == StoreKind.Reference ? [] : ["Rights on folders and their annotations are not copied."]);
        notes.AddRange(isNative || source.HasSieve ? [] : [$"Sieve scripts are not copied, because {move.From} registers no port for them."]);
        notes.AddRange(await ForetellUidlsAsync(move, source, mail, isNative, cancellationToken) is { } uidls ? [uidls] : []);
        var messages = mail.Folders.SelectMany(folder => folder.Messages);
        return new(move.User, move.From, move.To, messages.Count(), messages.Sum(message => (long)message.Size), notes);
    }

    public async Task<string?> FindDoubtAsync(MoveRecord move, CancellationToken cancellationToken) =>
        move.FromKind == StoreKind.Reference && move.Step < MoveStep.Fencing && await _stores.IsFencedAsync(move, cancellationToken)
            ? $"{move.From} has given the user away already"
        : move is { Step: MoveStep.Finishing, ToKind: StoreKind.Dovecot } ? null
        : await (await SidesAsync(move, cancellationToken)).Target.FindObstacleAsync(move, cancellationToken);

    public async Task CopyAsync(MoveRecord move, bool isLast, Action<CopyProgress> progress, CancellationToken cancellationToken)
    {
        if (move.FromKind == StoreKind.Reference && isLast)
        {
            if (await _stores.IsFencedAsync(move, cancellationToken))
            {
                return;
            }

            // The new store reads by IMAP, which the old one refuses while it holds the user itself. So that hold begins only with the fence.
            await _stores.ReleaseSourceAsync(move, cancellationToken);
        }

        // A resumed move checks again. Its record may come from a snapshot of Consul, and the new store may have served the user since.
        var (_, target) = await RequireNoObstacleAsync(move, cancellationToken);
        if (isLast)
        {
            await CopyLastAsync(move, target, progress, cancellationToken);
            return;
        }

        await target.PassAsync(isLast: false, progress, cancellationToken);
        if (!_hasTriedUidls)
        {
            // This refuses before the hold, and lets the stores fill their caches. A POP3 session of the user may still have the mailbox locked.
            _hasTriedUidls = true;
            RequireYes(await FindLostUidlsAsync(target, isLast: false, cancellationToken));
        }
    }

    public async Task HoldSourceAsync(MoveRecord move, TimeSpan lease, CancellationToken cancellationToken)
    {
        var (source, _) = await SidesAsync(move, cancellationToken);
        if (!_hasKicked && access.TryDoveadm(context, source.Node) is { } doveadm)
        {
            // This ends sessions that did not come through a proxy. Dovecot calls it an error if there are none.
            await doveadm.RunAsync("kick", new() { ["mask"] = new JsonArray(source.Name) }, cancellationToken);
            _hasKicked = true;
        }
    }

    public Task ReleaseSourceAsync(MoveRecord move, CancellationToken cancellationToken) =>
        move.FromKind == StoreKind.Reference ? _stores.ReleaseSourceAsync(move, cancellationToken) : Task.CompletedTask;

    public async Task FenceSourceAsync(MoveRecord move, CancellationToken cancellationToken)
    {
        if (move.FromKind == StoreKind.Reference && !await _stores.IsFencedAsync(move, cancellationToken))
        {
            await _stores.HoldSourceAsync(move, new MoveTimes().Lease, cancellationToken);
            var (head, hold) = await ReadHeadAsync(move, cancellationToken);
            await _stores.FenceAsync(
                move, head == _head && hold is not null ? hold : throw new MoveException($"{move.From} changed mail after the last copy"), cancellationToken);
        }
    }

    public Task UnfenceAsync(MoveRecord move, CancellationToken cancellationToken) =>
        move.FromKind == StoreKind.Reference ? _stores.UnfenceAsync(move, cancellationToken) : Task.CompletedTask;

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
        var old = await source.ReadAsync(cancellationToken);
        var count = await LateMail.AppendAsync(source, TargetAccount(move, source), old, Watermarks.Parse(text), cancellationToken);
        _old = old;
        var said = count == 0 ? null : $"{count} messages that reached {move.From} late were appended at {move.To}";
        try
        {
            await (move is { FromKind: StoreKind.Dovecot, Purge: false } && old.Folders.Any(folder => folder.Messages.Count > 0)
                ? OldCopy.MarkAsync(source, old, context.Time, cancellationToken) : Task.CompletedTask);
            return said;
        }
        catch (MoveException exception)
        {
            return $"{said}{(said is null ? "" : "; ")}the old copy was not marked as old: {exception.Message}";
        }
    }

    // The record of a resumed move may be from a restored Consul, and the new store's disk from a snapshot. So such a move compares again.
    public async Task PurgeAsync(MoveRecord move, CancellationToken cancellationToken)
    {
        var (source, _) = await SidesAsync(move, cancellationToken);
        var target = TargetAccount(move, source);
        if (move.FromKind == StoreKind.Reference)
        {
            await PurgeReferenceAsync(move, target, cancellationToken);
            return;
        }

        var old = _old ?? throw new MoveException("it was not searched for late mail");
        await PurgeCheck.RequireScriptsAsync(await source.ReadScriptsAsync(cancellationToken), target, cancellationToken);
        await (_hasCompared ? Task.CompletedTask : PurgeCheck.RequireMailAsync(source, old, target, cancellationToken));
        var kept = await source.ByImapAsync(
            async session =>
            {
                // Without the mark, a move by an outdated route would take the purged mail for expunged, and delete it at the new store too.
                await OldCopy.CreateFolderAsync(session, old, cancellationToken);
                var names = new List<string>();
                foreach (var folder in old.Folders.OrderByDescending(folder => folder.Name.Length))
                {
                    names.AddRange(await session.DeleteAsync(folder, cancellationToken) ? [] : [PrintableText.Of(folder.Path)]);
                    await (folder.Path == OldCopy.Mark ? OldCopy.CreateFolderAsync(session, old, cancellationToken) : Task.CompletedTask);
                }

                return names;
            },
            cancellationToken);
        await (source.HasSieve ? source.BySieveAsync(sieve => sieve.MirrorAsync(new([], ""), cancellationToken), cancellationToken) : Task.CompletedTask);

        // With mdbox, only this gives the space back.
        await (access.TryDoveadm(context, source.Node)?.RequireAsync("purge", new() { ["user"] = source.Name }, cancellationToken) ?? Task.CompletedTask);
        if (kept.Count > 0)
        {
            throw new MoveException($"mail that came just now is still in {string.Join(", ", kept)}. Find out who delivers to {move.From}");
        }
    }

    private static async Task<string?> ForetellUidlsAsync(MoveRecord move, Account source, Mailbox mail, bool isNative, CancellationToken stop)
    {
        if (!source.HasPop3 || mail.Inbox is not { Messages.Count: > 0 } inbox)
        {
            return null;
        }

        const string Otherwise = "the move needs --accept-new-uidls, and mail programs that leave mail on the server fetch it again.";
        try
        {
            var format = UidlMatch.FormatOf(inbox, await source.ReadUidlsAsync(stop));
            var setting = format switch
            {
                "cyrus" => "pop3_uidl_format = %v.%u",
                "own" => "pop3_uidl_format = %Xv.%Xu",
                _ => isNative ? "the same pop3_uidl_format" : "the plugin pop3_migration",
            };
            return format == "dovecot" || move.ToKind == StoreKind.Reference ? null : $"POP3 ids are kept only if {move.To} has {setting}. Otherwise {Otherwise}";
        }
        catch (MoveException exception)
        {
            return $"The POP3 ids could not be read ({exception.Message}). If that stays so, {Otherwise}";
        }
    }

    private static async Task<string?> FindLostUidlsAsync(ICopyTarget target, bool isLast, CancellationToken stop)
    {
        try
        {
            return await target.FindLostUidlsAsync(stop);
        }
        catch (MoveException exception)
        {
            return isLast ? $"the POP3 ids could not be compared ({exception.Message})" : null;
        }
    }

    private void RequireYes(string? lost)
    {
        if (lost is not null && !settings.AcceptsNewUidls)
        {
            throw new MoveException($"{lost}, so mail programs that leave mail on the server would fetch it again. To move anyway, add --accept-new-uidls");
        }
    }

    private async Task CopyLastAsync(MoveRecord move, ICopyTarget target, Action<CopyProgress> progress, CancellationToken stop)
    {
        for (var pass = 1; ; pass++)
        {
            await target.PassAsync(isLast: true, progress, stop);
            _head = move.FromKind == StoreKind.Reference ? (await ReadHeadAsync(move, stop)).Head : null;
            var uidls = FindLostUidlsAsync(target, isLast: true, stop);
            var both = target.ReadBothAsync(stop);
            await Task.WhenAll(uidls, both);
            var (source, copy) = await both;
            if (MailboxComparison.Compare(source, copy, withSizes: target is DovecotTarget { IsNative: true }) is not { } difference)
            {
                RequireYes(await uidls);
                await context.Moves.WriteLastPassAsync(move.Id, Watermarks.Of(source).ToString(), stop);
                _hasCompared = true;
                return;
            }

            if (pass == LastPasses)
            {
                throw new MoveException($"the copy at {move.To} differs from {move.From}: {difference}");
            }
        }
    }

    private async Task PurgeReferenceAsync(MoveRecord move, Account target, CancellationToken stop)
    {
        var node = context.ServerOf(move.From, move.User, null);
        var head = await context.Clients.AskAsync(node, client => client.HeadAsync(move.User, move.Id, stop));
        await PurgeCheck.RequireScriptsAsync(head.Scripts, target, stop);
        if (!_hasCompared)
        {
            await PurgeCheck.RequireMailAsync(
                head, mailbox => context.Clients.AskAsync(node, client => client.UidsAsync(move.User, move.Id, mailbox, stop)), target, stop);
        }

        await _stores.PurgeAsync(move, stop);
    }

    private async Task<(string Head, string? Hold)> ReadHeadAsync(MoveRecord move, CancellationToken stop)
    {
        var head = await context.Clients.AskAsync(context.ServerOf(move.From, move.User, null), client => client.HeadAsync(move.User, move.Id, stop));
        return (string.Join('\n', head.Names.Select(name => $"{name with { FirstRecent = 0 }}").Order(StringComparer.Ordinal)), head.Hold);
    }

    private async Task<Sides> RequireNoObstacleAsync(MoveRecord move, CancellationToken stop)
    {
        var sides = await SidesAsync(move, stop);
        if (!_isChecked && await sides.Target.FindObstacleAsync(move, stop) is { } obstacle)
        {
            throw new MoveException(obstacle);
        }

        _isChecked = true;
        return sides;
    }

    private Account TargetAccount(MoveRecord move, Account source) => access.AccountOf(context.ServerOf(move.To, move.User, null), source.Name);

    private async Task<Sides> SidesAsync(MoveRecord move, CancellationToken stop)
    {
        if (_sides is null)
        {
            var user = await context.FindUserAsync(move.User, stop);
            var source = access.AccountOf(context.ServerOf(move.From, move.User, move.FromServer), user.Login?.Name ?? user.Name);
            var target = TargetAccount(move, source);
            _sides = new(source, move.ToKind == StoreKind.Reference
                ? new ReferenceTarget(source, move, context, _stores, access.ScriptProblem)
                : new DovecotTarget(
                    source, target, access.DoveadmOf(context, target.Node), access.TryDoveadm(context, source.Node), move.Epoch > 1, output, context.Time));
        }

        return _sides;
    }

    private sealed record Sides(Account Source, ICopyTarget Target);
}
