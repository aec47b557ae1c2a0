using MailProxy.Runtime;

namespace MailProxy.Moves.Bulk;

/// <summary>
/// Runs <c>mailproxy stores drain STORE</c>, which moves every user away from a store. First, the store's slots (groups of users) are given to other stores, so
/// that no slot sends new users to this store. The store lists its remaining users, so a second run continues where the first one stopped.
/// </summary>
internal sealed class StoreDrain(MoveContext context, string store, BulkMoveRequest request, BulkMoveReport report)
{
    // At the end of a drain, the store's users are listed again, at most this many times. New users can arrive during the drain, because the directory or a
    // domain's route may still point to this store.
    private const int MaxRounds = 3;

    /// <returns>True if all that was asked for is done.</returns>
    /// <param name="finish">Cancel this to finish the current moves and begin no others.</param>
    /// <param name="stop">Cancel this to stop all moves immediately. Stopped moves can be resumed later.</param>
    /// <exception cref="MoveException">The store cannot be drained, and the message tells the operator what to do.</exception>
    public async Task<bool> RunAsync(CancellationToken finish, CancellationToken stop)
    {
        await context.StartAsync(stop);
        var unfinished = await context.Routes.Plans.FindAsync(PlanRecord.Drain(store), stop);
        await using var run = new BulkMove(context, request, report);
        if (request.Kind == BulkMoveRequestKind.Status)
        {
            return await ShowStatusAsync(run, unfinished, stop);
        }

        if (request.Kind == BulkMoveRequestKind.Resume && unfinished is null)
        {
            throw new MoveException($"No drain of {store} was interrupted (mailproxy/plans/{PlanRecord.Drain(store)}): leave --resume out to begin.");
        }

        context.RequireStore(store);
        var (table, _) = await context.Routes.Slots.ReadAsync(stop);
        var to = request.To.Count > 0 ? request.To : unfinished?.Plan.To ?? [];
        var weights = WeightsOf(to, table, unfinished?.Plan.Weights);
        weights = request.ByFree && unfinished is null ? await run.Room.WeighAsync(weights.Keys, room => room.FreeOctets!.Value, stop) : weights;
        if (!weights.Values.Any(weight => weight > 0))
        {
            throw new MoveException($"No store has free space for the users of {store}. Nothing was changed.");
        }

        var roll = await run.Lists.CallAsync(store, null, user => user.Decision.Reason == RouteReason.Slot, stop);
        var residents = roll.Residents;
        var strays = await Strays.FindAsync(run, request, store, roll, isEnd: false, stop);
        var plan = await PlanAsync(run, residents, table, weights, stop);
        await run.ShowAsync(plan with { Refused = [.. plan.Refused, .. strays.Users] }, stop);
        if (residents.Any(resident => resident is { Problem: null, Decision.Reason: RouteReason.Domain }))
        {
            report.Say(
                $"  Some users live at {store} because the key of their domain (mailproxy/domains/) names it. Change that key after the drain, not before: it would send these users to a store without their mail.");
        }

        if (await DescribeOmittedAsync(run, roll, stop) is { } omitted)
        {
            report.Say($"  {omitted} They are not moved.");
        }

        if (request.Kind == BulkMoveRequestKind.DryRun)
        {
            return true;
        }

        var record = new PlanRecord(PlanRecord.Drain(store), context.Time.GetUtcNow(), context.Operator)
        {
            From = store,
            To = to,
            Weights = weights,
            Users = residents.Count,
        };
        await using var handle = await run.LockAsync(record, stop);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(stop, handle.Lost);
        await context.Routes.DrainStoreAsync(store, either.Token);
        await RetireLeftoversAsync(run, unfinished, weights, either.Token);
        await run.RunAsync(plan, finish, either.Token);
        await MoveNewcomersAsync(run, weights, finish, either.Token);
        await run.RetryAsync(finish, either.Token);
        return await EndAsync(run, roll, handle, finish, stop);
    }

    private async Task<BulkPlan> PlanAsync(
        BulkMove run, IReadOnlyList<Resident> residents, SlotTable? table, IReadOnlyDictionary<string, int> weights, CancellationToken stop)
    {
        var sizes = residents.ToDictionary(resident => resident.User, resident => resident.Octets, StringComparer.Ordinal);
        var interrupted = (await run.InterruptedAsync(move => move.From == store, stop))
            .Select(user => user with { Octets = sizes.GetValueOrDefault(user.User) }).ToList();
        var begun = interrupted.Select(user => user.User).ToHashSet(StringComparer.Ordinal);
        var able = residents.Where(resident => resident.Problem is null).ToList();
        int Count(RouteReason reason) => able.Count(resident => resident.Decision.Reason == reason);
        var whose = run.Residents.AsksStores ? "" : " of the file";
        return new BulkPlan(
            $"{store} is to be drained: {Amount.Of(residents.Count, $"user{whose} lives", $"users{whose} live")} there, "
            + $"{Count(RouteReason.Slot)} by their slot, {Count(RouteReason.Pin)} by a pin, {Count(RouteReason.DirectoryHome)} by their home in the directory, "
            + $"{Count(RouteReason.Domain)} by their domain; {interrupted.Count} moves were interrupted.")
        {
            Slots = table is null ? [] : SlotPlanner.Evacuate(table, store, weights),
            SlotCount = table?.Count ?? 0,
            SlotResidents = table is null ? [] : [.. residents.Where(resident => resident.Decision.Reason == RouteReason.Slot)],
            Interrupted = interrupted,
            Others = Spread([.. able.Where(resident => !begun.Contains(resident.User))], await context.Routes.Pins.ListAsync(stop), weights),
            Refused = [.. residents.Where(resident => resident.Problem is not null)],
        };
    }

    // Chooses new stores for the users who are assigned to this store by a pin (per-user route), the directory or a domain's route. An earlier command may
    // already have chosen a new store for the user's slot, and recorded it in the user's pin. The user then goes to that store.
    private static List<Relocation> Spread(
        IReadOnlyList<Resident> residents, IReadOnlyDictionary<string, PinEntry> pins, IReadOnlyDictionary<string, int> weights)
    {
        string? PlannedTo(Resident resident) =>
            pins.TryGetValue(resident.User, out var pin) && pin.IsPlanned && weights.GetValueOrDefault(pin.Pin.Moving!) > 0 ? pin.Pin.Moving : null;
        var planned = residents.Where(resident => PlannedTo(resident) is not null).ToList();
        var others = residents.Where(resident => resident.Decision.Reason != RouteReason.Slot && PlannedTo(resident) is null).ToList();
        var targets = TargetSpread.Spread(others.Select(resident => (resident.User, resident.Octets)), weights);
        return
        [
            .. planned.Select(resident => resident.MoveTo(PlannedTo(resident)!, isBySlot: true)),
            .. others.Select(resident => resident.MoveTo(targets[resident.User], isBySlot: false)),
        ];
    }

    // An interrupted run has left the pins of its last moves. They are newer than the plan, and their users have the old home or already the new one.
    private async Task RetireLeftoversAsync(BulkMove run, PlanListing? unfinished, Dictionary<string, int> weights, CancellationToken stop)
    {
        if (run.Retirement is null || unfinished is null)
        {
            return;
        }

        var moving = (await context.Moves.ListAsync(stop)).Select(listing => listing.Move.User).ToHashSet(StringComparer.Ordinal);
        foreach (var (user, entry) in (await context.Routes.Pins.ListAsync(stop)).Where(pin => pin.Value.Index > unfinished.Since && !moving.Contains(pin.Key)))
        {
            if (entry.Pin == new Pin(entry.Pin.Store) && weights.ContainsKey(entry.Pin.Store) && await context.RereadAsync(user, stop) is { } found
                && (found.Home == store || context.StoreWithoutPin(user, found.Home) == entry.Pin.Store))
            {
                run.Retirement.Add(new(user, entry.Pin.Store, MayWrite: true) { WantsHome = found.Home is not null });
            }
        }
    }

    private async Task MoveNewcomersAsync(BulkMove run, IReadOnlyDictionary<string, int> weights, CancellationToken finish, CancellationToken stop)
    {
        for (var round = 0; round < MaxRounds && run.Residents.AsksStores && run.Retirement?.IsStuck != true && !finish.IsCancellationRequested; round++)
        {
            var failed = run.Queue.Failed.Select(one => one.Move.User).ToHashSet(StringComparer.Ordinal);
            var residents = (await run.Residents.ReadAsync(store, withSizes: true, stop))
                .Where(resident => resident.Problem is null && !failed.Contains(resident.User)).ToList();
            var newcomers = Spread(residents, await context.Routes.Pins.ListAsync(stop), weights);
            if (newcomers.Count == 0)
            {
                return;
            }

            report.Say($"           {newcomers.Count} users have appeared at {store} meanwhile");
            report.Expect(newcomers.Count, newcomers.Sum(user => user.Octets));
            await run.MoveAsync(newcomers, finish, stop);
        }
    }

    private async Task<bool> EndAsync(BulkMove run, Roll first, PlanHandle handle, CancellationToken finish, CancellationToken stop)
    {
        var roll = run.Residents.AsksStores ? await run.Residents.CallAsync(store, withSizes: false, null, stop) : first;
        var strays = await Strays.FindAsync(run, request, store, roll, isEnd: true, stop);
        IReadOnlyList<Resident> left = [.. run.Residents.AsksStores ? roll.Residents : run.NotDone(first.Residents), .. strays.Users];
        var failed = run.NotMoved(left);
        var remarks = new List<string>([.. await run.RemarksAsync(stop), .. strays.Doubts]);
        if (roll.Gap is { } gap && !remarks.Contains($"{gap}."))
        {
            remarks.Add($"{gap}.");
        }

        if (await DescribeOmittedAsync(run, first, stop) is { } omitted)
        {
            remarks.Add(omitted);
        }

        var isSure = strays.Doubts.Count == 0 && roll.Gap is null && run.Lists.Accepted.Count == 0;
        var homes = run.Retirement is null ? run.Queue.Done.Count(user => user.HasHome) : 0;
        if (homes > 0)
        {
            remarks.Add(
                $"{homes} of the moved users have a home in the directory, which their pin overrides now. Set it to their new store ('mailproxy pins export'), then run 'mailproxy pins prune'.");
        }

        if (left.Count == 0 && run.Residents.AsksStores)
        {
            var pins = (await context.Routes.Pins.ListAsync(stop)).Count(pin => pin.Value.Pin.Store == store);
            remarks.Add(
                $"Users who have no mailbox yet were not moved. Change each home in the directory that still names {store}"
                + (pins > 0 ? $", and the {pins} pins of 'mailproxy pins --store {store}'." : "."));
        }

        var domains = (await context.Routes.ListDomainsAsync(stop)).Where(key => key.Store == store).Select(key => key.Domain).ToList();
        if (left.Count == 0 && domains.Count > 0)
        {
            remarks.Add(
                $"New users of these domains would still be routed to {store}: {ListCheck.Name(domains)}. "
                + "Run 'mailproxy domain move DOMAIN STORE' for each before the store stops.");
        }

        var leavesMail = strays.LeavesMail || (roll.Gap is not null && !request.AcceptsIncompleteList);
        if (finish.IsCancellationRequested)
        {
            remarks.Add($"Interrupted: {left.Count} users are left at {store}. Continue with 'mailproxy stores drain {store} --resume'.");
        }
        else if (left.Count > 0)
        {
            remarks.Add($"{store} still serves {left.Count} users and keeps draining. Solve the problems listed above, then repeat the command.");
        }
        else
        {
            var moved = run.Queue.Done.Select(user => user.User);
            var remains = context.NodeOf(store) is { } node ? await StoreRemains.FindAsync(context, node, moved, isRemoval: false, stop) : [];
            remarks.AddRange(remains);
            leavesMail |= remains.Count > 0;
            remarks.Add(VerdictOf(run, isSure, hasRemains: remains.Count > 0, hasFailures: failed.Count > 0));
        }

        var hasMovedAll = failed.Count == 0 && left.Count == 0 && !finish.IsCancellationRequested;
        if (hasMovedAll)
        {
            await handle.ForgetAsync(stop);
        }

        var isDone = hasMovedAll && !leavesMail;
        report.End(isDone, failed, remarks);
        return isDone;
    }

    private async Task<string?> DescribeOmittedAsync(BulkMove run, Roll roll, CancellationToken stop) =>
        await run.Lists.OmittedAsync(store, roll, null, stop) is { Count: > 0 } omitted
            ? $"{omitted.Count} users whom the file does not name are still routed to {store}: {ListCheck.Name(omitted)}." : null;

    private string VerdictOf(BulkMove run, bool isSure, bool hasRemains, bool hasFailures)
    {
        if (!run.Residents.AsksStores)
        {
            return hasFailures ? "Repeat the command for the users listed above." : $"Every user in {request.Users} who lived at {store} was moved.";
        }

        if (!isSure)
        {
            return $"Every listed user has left {store}, which keeps draining. "
                + "It may have the only mail of other users: keep it until you have ruled that out.";
        }

        var state = $"{store} serves no users any more and keeps draining.";
        if (hasRemains)
        {
            return $"{state} Keep it until you have dealt with the mail named above, then repeat the command.";
        }

        var copies = request.Settings.Purge ? "Old copies that were not purged" : "Old copies of the mail";
        return $"{state} {copies} are still there. Set it offline, and keep it until 'mailproxy stores remove {store}' has compared them.";
    }

    private async Task<bool> ShowStatusAsync(BulkMove run, PlanListing? unfinished, CancellationToken stop)
    {
        var left = run.Residents.AsksStores ? (await run.Residents.ReadAsync(store, withSizes: false, stop)).Count : (int?)null;
        var interrupted = await run.InterruptedAsync(move => move.From == store, stop);
        var state = context.NodeOf(store)?.State.ToString().ToLowerInvariant();
        var users = left is { } known ? $"{known} users" : "an unknown number of users";
        report.Tell(
            unfinished is { Plan: var plan }
                ? $"{plan.Operator} began to drain {store} at {plan.Started:yyyy-MM-dd HH:mm:ss} UTC; {(unfinished.IsDriven ? "the command is running" : "the command has stopped, continue with --resume")}. "
                    + $"{plan.Users} users were listed there when it last began, {users} live there now; {interrupted.Count} moves are under way or interrupted."
                : $"{store} is not being drained: {users} live there, and its state is {state ?? "unknown to Consul"}.",
            new DrainStatus(
                store, state, unfinished is not null, unfinished?.IsDriven, unfinished?.Plan.Operator, unfinished?.Plan.Started, left,
                [.. interrupted.Select(user => user.User)]));
        return true;
    }

    private Dictionary<string, int> WeightsOf(IReadOnlyList<string> to, SlotTable? table, IReadOnlyDictionary<string, int>? planned)
    {
        var targets = to.Count > 0
            ? [.. to.Select(id => context.RequireTarget(id).Id)]
            : context.Router.Stores
                .Where(node => node.State == StoreState.Online && (request.Settings.Via is not null || StoreKinds.Of(node) != StoreKind.Imap))
                .Select(node => node.Id).Where(id => id != store).ToList();
        if (targets.Contains(store))
        {
            throw new MoveException($"{store} cannot take its own users: leave it out of --to.");
        }

        var weights = targets.Distinct(StringComparer.Ordinal).ToDictionary(
            target => target,
            target => request.Weights.TryGetValue(target, out var asked) ? asked
                : planned is not null && planned.TryGetValue(target, out var before) ? before
                : table is not null && table.Weights.TryGetValue(target, out var known) ? known : 1,
            StringComparer.Ordinal);
        return weights.Values.Any(weight => weight > 0)
            ? weights : throw new MoveException($"No store is online that could take the users of {store}. Nothing was changed.");
    }
}
