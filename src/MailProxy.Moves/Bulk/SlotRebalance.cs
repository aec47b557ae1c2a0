using MailProxy.Moves.Room;

namespace MailProxy.Moves.Bulk;

/// <summary>
/// Runs <c>mailproxy slots rebalance</c> and <c>mailproxy slots assign</c>, which move slots (groups of users) and their users to other stores. A user stays at
/// the old store if a pin (per-user route), the directory or the route of the user's domain names that store.
/// </summary>
internal sealed class SlotRebalance(MoveContext context, SlotRequest slots, BulkMoveRequest request, BulkMoveReport report)
{
    /// <returns>True if all that was asked for is done.</returns>
    /// <param name="finish">Cancel this to finish the current moves and begin no others.</param>
    /// <param name="stop">Cancel this to stop all moves immediately. Stopped moves can be resumed later.</param>
    /// <exception cref="MoveException">The slots cannot be moved, and the message tells the operator what to do.</exception>
    public async Task<bool> RunAsync(CancellationToken finish, CancellationToken stop)
    {
        await context.StartAsync(stop);
        var unfinished = await context.Routes.Plans.FindAsync(PlanRecord.Rebalance, stop);
        await using var run = new BulkMove(context, request, report);
        var interrupted = await InterruptedAsync(run, stop);
        if (request.Kind == BulkMoveRequestKind.Status)
        {
            ShowStatus(unfinished, interrupted.Count);
            return true;
        }

        if (request.Kind == BulkMoveRequestKind.Resume && unfinished is null && interrupted.Count == 0)
        {
            throw new MoveException("No move of slots was interrupted (mailproxy/plans/rebalance): leave --resume out to begin.");
        }

        var open = request.Kind == BulkMoveRequestKind.DryRun ? null : request.Window?.Left(context.Time.GetUtcNow());
        if (open == TimeSpan.Zero)
        {
            report.End(isDone: true, [], ["The time window is closed. Nothing was changed."]);
            return true;
        }

        using var closing = new CancellationTokenSource(open ?? Timeout.InfiniteTimeSpan, context.Time);
        using var enough = CancellationTokenSource.CreateLinkedTokenSource(finish, closing.Token);
        var (table, index) = await context.Routes.Slots.ReadAsync(stop);
        var isFirstTable = table is null;
        table ??= slots.FirstTable();
        var (moves, weights) = await PlanAsync(run, table, unfinished, interrupted.Count, stop);
        var givers = moves.Select(move => move.From).OfType<string>().Distinct(StringComparer.Ordinal).Order(StringComparer.Ordinal).ToList();
        foreach (var store in givers.Concat(moves.Select(move => move.To).Distinct(StringComparer.Ordinal)))
        {
            context.RequireStore(store);
        }

        var moving = moves.Select(move => move.Slot).ToHashSet();
        bool IsConcerned(Resident resident) => moving.Contains(SlotHash.SlotOf(resident.User, table.Count));
        bool MovesWithSlot(Resident resident) => resident.Decision.Reason == RouteReason.Slot && IsConcerned(resident);
        await run.Lists.RequireNoMailInNewSlotsAsync(moves, table.Count, stop);
        var residents = new List<Resident>();
        foreach (var giver in givers)
        {
            residents.AddRange((await run.Lists.CallAsync(giver, null, MovesWithSlot, stop)).Residents.Where(MovesWithSlot));
        }

        var plan = new BulkPlan(
            $"{moves.Count} of {table.Count} slots are to move{(interrupted.Count > 0 ? $"; {interrupted.Count} users of an earlier run wait for their move" : "")}.")
        {
            Slots = moves,
            SlotCount = table.Count,
            NamesSlots = slots.Range is not null,
            Weights = weights,
            SlotResidents = residents,
            Interrupted = interrupted,
            Refused = [.. residents.Where(resident => resident.Problem is not null)],
        };
        await run.ShowAsync(plan, stop);
        if (request.Kind == BulkMoveRequestKind.DryRun)
        {
            return true;
        }

        if (isFirstTable)
        {
            await context.Routes.Slots.WriteAsync(table, index, stop);
        }

        var record = new PlanRecord(PlanRecord.Rebalance, context.Time.GetUtcNow(), context.Operator)
        {
            Weights = weights ?? new Dictionary<string, int>(),
            Users = plan.Users().Count,
        };
        await using var handle = await run.LockAsync(record, stop);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(stop, handle.Lost);
        await run.RunAsync(plan, enough.Token, either.Token);
        await run.RetryAsync(enough.Token, either.Token);
        if (closing.IsCancellationRequested && !finish.IsCancellationRequested && run.Queue.Failed.Count == 0)
        {
            await handle.ForgetAsync(either.Token);
            report.End(isDone: true, [], ["The time window has closed. Users who were not moved are served by their old store, until the next run."]);
            return true;
        }

        await KeepWeightsAsync(weights, finish, either.Token);

        // Every user who is still at an old store is reported, whatever the reason.
        var left = new List<Resident>(run.Residents.AsksStores ? [] : run.NotDone(residents));
        foreach (var giver in run.Residents.AsksStores && !finish.IsCancellationRequested ? givers : [])
        {
            left.AddRange((await run.Residents.ReadAsync(giver, withSizes: false, either.Token)).Where(IsConcerned));
        }

        return await EndAsync(run, run.NotMoved(left), handle, finish, either.Token);
    }

    private async Task<(IReadOnlyList<SlotMove> Moves, IReadOnlyDictionary<string, int>? Weights)> PlanAsync(
        BulkMove run, SlotTable table, PlanListing? unfinished, int waiting, CancellationToken stop)
    {
        var stores = table.Counts().Keys.Union(slots.Add).ToList();
        if (request.ByFree && unfinished is null)
        {
            var takers = stores.Where(store => context.NodeOf(store)?.State != StoreState.Draining);
            var weights = await run.Room.WeighAsync(takers, room => room.FreeOctets!.Value + (room.Octets ?? 0), stop);
            return (slots with { Weights = weights }).Plan(context, table, null);
        }

        if (!request.BySize)
        {
            return slots.Plan(context, table, unfinished?.Plan.Weights);
        }

        // Users who still wait for their move use up this run. Their mail would be counted at the wrong store.
        var loads = new List<StoreLoad>();
        foreach (var store in waiting > 0 ? [] : stores.Select(context.RequireStore).Where(node => node.State == StoreState.Online).ToList())
        {
            var room = await run.Room.RequireAsync(store.Id, stop);
            var residents = await run.Residents.ReadAsync(store.Id, withSizes: true, stop);
            var bySlot = residents.Where(resident => resident is { Problem: null, Decision.Reason: RouteReason.Slot })
                .GroupBy(resident => SlotHash.SlotOf(resident.User, table.Count)).ToDictionary(slot => slot.Key, slot => slot.Sum(user => user.Octets));
            loads.Add(new(store.Id, residents.Sum(resident => resident.Octets), (room.Octets ?? 0) + room.FreeOctets!.Value, room.FreeOctets.Value, bySlot));
        }

        return (SizePlanner.Plan(loads, request.Budget), null);
    }

    // Writes the stores' new weights to the slot table. This is needed only if no slot had to move, because moving a slot also writes the weights.
    private async Task KeepWeightsAsync(IReadOnlyDictionary<string, int>? weights, CancellationToken finish, CancellationToken stop)
    {
        var (table, index) = await context.Routes.Slots.ReadAsync(stop);
        if (weights is not null && table is not null && !finish.IsCancellationRequested
            && weights.Keys.Union(table.Weights.Keys).Any(store => weights.GetValueOrDefault(store, 1) != table.Weights.GetValueOrDefault(store, 1)))
        {
            await context.Routes.Slots.WriteAsync(table.With([], weights), index, stop);
        }
    }

    // Lists the users whom an interrupted command left behind. That command had planned or begun to move these users together with their slot.
    private async Task<IReadOnlyList<Relocation>> InterruptedAsync(BulkMove run, CancellationToken stop)
    {
        var begun = await run.InterruptedAsync(move => move.Planned, stop);
        var users = begun.Select(user => user.User).ToHashSet(StringComparer.Ordinal);
        var waiting = (await context.Routes.Pins.ListAsync(stop)).Where(pin => pin.Value.IsPlanned && !users.Contains(pin.Key))
            .Select(pin => new Relocation(pin.Key, pin.Value.Pin.Store, pin.Value.Pin.Moving!) { IsBySlot = true });
        return [.. begun, .. waiting];
    }

    private async Task<bool> EndAsync(
        BulkMove run, List<(string User, string Reason)> failed, PlanHandle handle, CancellationToken finish, CancellationToken stop)
    {
        var remarks = await run.RemarksAsync(stop);
        var isDone = failed.Count == 0 && !finish.IsCancellationRequested && run.Retirement?.IsStuck != true;
        if (isDone)
        {
            await handle.ForgetAsync(stop);
        }

        var remark =
            finish.IsCancellationRequested ? $"Interrupted: users who were not moved are served by their old store. Continue with '{slots.Command} --resume'."
            : isDone && run.Lists.Accepted.Count > 0 ? "Every slot is at the store that was asked for. Look for mail that was left behind: mailproxy locate --all."
            : isDone ? "Every slot and its users are at the store that was asked for."
            : $"The users listed above are served by their old store. Solve the problems, then repeat '{slots.Command} --resume'.";
        report.End(isDone, failed, [.. remarks, remark]);
        return isDone;
    }

    private void ShowStatus(PlanListing? unfinished, int waiting)
    {
        // Only 'slots rebalance' writes weights into its plan, so the weights show which command began the plan.
        var command = unfinished?.Plan.Weights.Count > 0 ? "slots rebalance" : "slots assign";
        report.Tell(
            unfinished is { Plan: var plan }
                ? $"{plan.Operator} began '{command}' at {plan.Started:yyyy-MM-dd HH:mm:ss} UTC; {(unfinished.IsDriven ? "the command is running" : $"the command has stopped, repeat the same '{command}' with --resume")}. "
                    + $"{waiting} users wait for their move."
                : $"No slots are being moved; {waiting} users wait for their move.",
            new RebalanceStatus(unfinished is not null, unfinished?.IsDriven, unfinished?.Plan.Operator, unfinished?.Plan.Started, waiting));
    }
}
