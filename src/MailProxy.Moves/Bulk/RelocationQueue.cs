using System.Collections.Concurrent;
using MailProxy.Moves.Pins;
using MailProxy.Moves.Room;

namespace MailProxy.Moves.Bulk;

/// <summary>Moves many users at the same time, within two limits: the operator's limit, and the limit of each store that receives users.</summary>
internal sealed class RelocationQueue(
    MoveContext context, BulkMoveRequest request, BulkMoveReport report, ResidentList residents, RoomGuard room, PinRetirement? retirement) : IDisposable
{
    private const int MostAttempts = 4;

    private readonly UserMove _move = new(context, report.CopierOutput);
    private readonly ConcurrentDictionary<string, (SemaphoreSlim Moves, PullTurns? Pulls)> _targets = new(StringComparer.Ordinal);
    private readonly ConcurrentBag<Relocation> _done = [];
    private readonly ConcurrentDictionary<string, (Relocation Move, string Reason)> _failed = new(StringComparer.Ordinal);
    private readonly ConcurrentQueue<string> _bySlot = [];
    private readonly WorkTurns _work = new(request.Parallel);
    private readonly Pace _pace = new(request.Rate, context.Time);

    public IReadOnlyCollection<Relocation> Done => _done;

    public IReadOnlyCollection<(Relocation Move, string Reason)> Failed => [.. _failed.Values.OrderBy(failed => failed.Move.User, StringComparer.Ordinal)];

    public async Task RunAsync(IReadOnlyCollection<Relocation> users, CancellationToken finish, CancellationToken stop)
    {
        foreach (var store in users.Select(user => user.To).Distinct(StringComparer.Ordinal).Where(store => !_targets.ContainsKey(store)))
        {
            await room.MeasureAsync(store, stop);
            var most = request.Settings.Via is null ? Math.Max(1, await residents.MaxPullsAsync(store, stop)) : int.MaxValue;
            _targets[store] = (new SemaphoreSlim(most), most is > 1 and < int.MaxValue ? new PullTurns(most) : null);
        }

        using var reporting = CancellationTokenSource.CreateLinkedTokenSource(stop);
        var progress = report.ReportProgressAsync(reporting.Token);
        try
        {
            // The further moves run only on lent turns. With --parallel 1, there are none.
            await Parallel.ForEachAsync(
                Interleaved(users),
                new ParallelOptions { MaxDegreeOfParallelism = (2 * request.Parallel) - 1, CancellationToken = stop },
                async (user, cancel) => await MoveInTurnAsync(user, finish, cancel));
        }
        finally
        {
            await reporting.CancelAsync();
            await progress;
        }
    }

    /// <summary>Returns the users who have moved with their slot since the last call, and have no home.</summary>
    public IReadOnlyList<string> TakeMovedBySlot()
    {
        var users = _bySlot.ToList();
        _bySlot.Clear();
        return users;
    }

    public async Task RetryAsync(CancellationToken finish, CancellationToken stop)
    {
        var again = _failed.Values.Select(failed => failed.Move).ToList();
        if (again.Count > 0 && !finish.IsCancellationRequested)
        {
            report.Say($"{again.Count} failed and {(again.Count == 1 ? "is" : "are")} tried once more.");
            await RunAsync(again, finish, stop);
        }
    }

    public void Dispose()
    {
        foreach (var (moves, pulls) in _targets.Values)
        {
            moves.Dispose();
            pulls?.Dispose();
        }
    }

    // Orders the users round-robin by their new store, so that a slow store does not keep the other stores waiting.
    private static IEnumerable<Relocation> Interleaved(IReadOnlyCollection<Relocation> users) => users
        .GroupBy(user => user.To, StringComparer.Ordinal)
        .SelectMany(group => group.Select((user, place) => (user, place)))
        .OrderBy(pair => pair.place)
        .Select(pair => pair.user);

    // Of a move's steps, only what happened to late mail and to the old copy is of interest among many.
    private void Tell(Relocation user, MoveProgress progress)
    {
        if (progress.IsRemark)
        {
            report.CopierOutput.WriteLine($"{user.User}: {progress.Text}");
        }
    }

    private async Task MoveInTurnAsync(Relocation user, CancellationToken finish, CancellationToken stop)
    {
        await _work.TakeAsync(stop);
        try
        {
            await WaitAndMoveAsync(user, finish, stop);
        }
        finally
        {
            _work.Give();
        }
    }

    private async Task WaitAndMoveAsync(Relocation user, CancellationToken finish, CancellationToken stop)
    {
        if (!await _pace.NextAsync(finish, stop)
            || (retirement is not null && user is { UnfinishedMove: null, IsBySlot: false } && !await retirement.AwaitRoomAsync(finish, stop)))
        {
            return;
        }

        // A small user's move mostly waits for Consul and the proxies. Between reference stores, only the copying counts towards the new store's limit.
        var (moves, pulls) = _targets[user.To];
        var turns = context.NodeOf(user.From) is { } from && StoreKinds.Of(from) == StoreKind.Reference ? pulls : null;
        var target = turns is null ? moves : null;
        await (target?.WaitAsync(stop) ?? Task.CompletedTask);
        try
        {
            await MoveOrFailAsync(user, request.Settings with { Turns = turns, Work = _work }, finish, stop);
        }
        finally
        {
            target?.Release();
        }
    }

    // A pod that vanishes is no failure of the user's move, if the scheduler soon says that it is gone.
    private async Task MoveOrFailAsync(Relocation user, MoveSettings settings, CancellationToken finish, CancellationToken stop)
    {
        for (var attempt = 1; !finish.IsCancellationRequested && await TryMoveAsync(user, settings, stop) is { } failure; attempt++)
        {
            if (!failure.HasMissedProxy || attempt == MostAttempts || !await AwaitSchedulerAsync(finish, stop))
            {
                _failed[user.User] = (user, failure.Reason);
                report.Failed(user, failure.Reason);
                return;
            }
        }
    }

    private async Task<bool> AwaitSchedulerAsync(CancellationToken finish, CancellationToken stop)
    {
        using var either = CancellationTokenSource.CreateLinkedTokenSource(finish, stop);
        try
        {
            return await context.Routes.Proxies.AwaitSchedulerAsync(report.Say, either.Token);
        }
        catch (Exception exception) when (exception is MoveException or OperationCanceledException && !stop.IsCancellationRequested)
        {
            return false;
        }
    }

    // Returns null if the user was moved.
    private async Task<(string Reason, bool HasMissedProxy)?> TryMoveAsync(Relocation user, MoveSettings settings, CancellationToken stop)
    {
        try
        {
            // The plan may be hours old. A user on hold must not wait for the directory.
            var isFresh = user.UnfinishedMove is null;
            var home = isFresh ? (await context.RereadAsync(user.User, stop))?.Home : null;
            var result = await MoveAsync(user, home, settings, stop);
            if (result.Outcome == MoveOutcome.Moved)
            {
                Retire(user = user with { HasHome = isFresh ? home is not null : user.HasHome || await HasHomeAsync(user.User, stop) });
                _done.Add(user);
                residents.NoteMoved(user.User);
                _failed.TryRemove(user.User, out _);
                report.Moved(user, result.Held);
                return null;
            }

            var reason = result.Reason.Length > 0 ? result.Reason : "an interrupted move of this user was undone";
            reason += result.IsCopyLeft ? $"; mail that was copied to {user.To} was not deleted there" : "";
            return (reason, result.HasMissedProxy);
        }
        catch (MoveException exception)
        {
            return (exception.Message, exception.Cause == MoveCauses.Proxies);
        }
    }

    private async Task<bool> HasHomeAsync(string user, CancellationToken stop) => (await context.RereadAsync(user, stop))?.Home is not null;

    private void Retire(Relocation user)
    {
        if (user is { IsBySlot: true, HasHome: false })
        {
            _bySlot.Enqueue(user.User);
        }
        else if (user.HasHome || !user.IsByDomain)
        {
            retirement?.Add(new(user.User, user.To, MayWrite: true) { WantsHome = true });
        }
    }

    // Another command may have moved the user since the plan was made, and removed the pin. A second move would copy from the old copy.
    private async Task RequireUnmovedAsync(Relocation user, string? home, CancellationToken stop)
    {
        var store = context.StoreWithoutPin(user.User, home);
        if (store != user.From
            && !(context.Router.Route(user.User, home).StoreId == user.From && (await context.Routes.Pins.TwinsAsync(stop)).Contains(user.User)))
        {
            var rule = home is null ? "the slot or domain" : "the home in the directory";
            throw new MoveException($"{rule} names {store ?? home ?? "no store"} now, and no longer {user.From}. Repeat the command to plan anew");
        }
    }

    private async Task<MoveResult> MoveAsync(Relocation user, string? home, MoveSettings settings, CancellationToken stop)
    {
        var pin = await context.Moves.PinAsync(user.User, stop);
        if ((pin?.Move ?? user.UnfinishedMove) is { } id && await context.Moves.FindAsync(id, stop) is { } unfinished)
        {
            return await _move.ResumeAsync(unfinished.Move, isAbort: false, settings, progress => Tell(user, progress), stop);
        }

        // An earlier command may have moved the user already.
        if (pin is { State: PinState.Active } && pin.Store == user.To)
        {
            return new MoveResult(MoveOutcome.Moved, "", TimeSpan.Zero);
        }

        if (pin is null)
        {
            await RequireUnmovedAsync(user, user.UnfinishedMove is null ? home : (await context.RereadAsync(user.User, stop))?.Home, stop);
        }

        await context.Routes.RequireNotOfflineAsync(user.To, stop);

        // Only reference stores and doveadm list their users with sizes.
        var isUnsized = user.Octets == 0 && request.Settings.Via is null && room.Knows(user.To)
            && context.NodeOf(user.From) is { } from && StoreKinds.Of(from) == StoreKind.Imap;
        room.Take(user.To, user.User, isUnsized ? (await _move.PreviewAsync(user.User, user.From, user.To, request.Settings, stop)).Octets ?? 0 : user.Octets);

        // If the move of a user who goes ahead of the slot is undone, the slot may have moved. So that user gets a pin then.
        var isPlanned = pin is { State: PinState.Active, Moving: not null, Move: null } || (pin is null && user.IsBySlot);
        return await _move.BeginAsync(
            user.User, user.From, user.To, isPinned: pin is not null || isPlanned, isPlanned, settings, progress => Tell(user, progress), stop);
    }
}
