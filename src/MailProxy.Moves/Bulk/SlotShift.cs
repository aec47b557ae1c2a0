namespace MailProxy.Moves.Bulk;

/// <summary>
/// Gives slots (groups of users) to other stores before the mail of their users is moved. First, each user of the slots gets a pin (per-user route) to the old
/// store. When every proxy uses these pins, the slot table changes, so that new users in these slots go to the new store. The users with a pin are then moved
/// one by one.
/// </summary>
internal sealed class SlotShift(MoveContext context, ResidentList residents)
{
    // The longest time to wait until all proxies use the new routes. The proxies usually need only a second, but Consul may need 17 s to elect a leader.
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    /// <summary>Splits the table's slots, unless another drain has just done the same. No user gets another store by this.</summary>
    public async Task SplitAsync(int slotCount, int parts, CancellationToken stop)
    {
        var index = await context.Routes.Slots.ChangeAsync(
            table => table?.Count == slotCount * parts ? table : RequireUnchanged(table, slotCount, []).Split(parts), stop);
        await context.Routes.Proxies.AwaitAsync(0, index, Patience, stop);
    }

    /// <summary>Moves the slots. Returns every user whose mail must be moved to the new store.</summary>
    /// <param name="weights">The stores' new weights in the slot table, or null if the weights do not change.</param>
    /// <param name="stop">Cancels the work between two writes to Consul. Pins that were already written are kept, and do no harm.</param>
    public async Task<IReadOnlyList<Relocation>> ShiftAsync(
        IReadOnlyList<SlotMove> moves, int slotCount, IReadOnlyDictionary<string, int>? weights, CancellationToken stop)
    {
        RequireUnchanged((await context.Routes.Slots.ReadAsync(stop)).Table, slotCount, moves);
        foreach (var taker in moves.Select(move => move.To).Distinct(StringComparer.Ordinal))
        {
            await context.Routes.RequireNotOfflineAsync(taker, stop);
        }

        var targets = moves.ToDictionary(move => move.Slot, move => move.To);
        var givers = moves.Select(move => move.From).OfType<string>().Distinct(StringComparer.Ordinal).ToList();
        if (givers.Count == 0 && (await context.Routes.Proxies.ListAsync(stop)).Count == 0)
        {
            // No proxy runs yet. One that is not listed does no harm either: it knows no store for these slots, and puts their users off.
            await context.Routes.Slots.ChangeAsync(table => RequireUnchanged(table, slotCount, moves).With(moves, weights), stop);
            return [];
        }

        var users = new Dictionary<string, Relocation>(StringComparer.Ordinal);
        IEnumerable<Relocation> Add(IEnumerable<Resident> found) =>
            [.. found.Select(resident => resident.MoveWithSlot(targets, slotCount)).OfType<Relocation>().Where(user => users.TryAdd(user.User, user))];

        // The users who are already known get their pins (per-user routes) first, before the stores are closed to new users. The stores are then closed only
        // briefly, so new users do not wait long.
        foreach (var giver in givers)
        {
            Add(await residents.RecallAsync(giver, targets.Keys, slotCount, stop));
        }

        var pins = await PinAsync(users.Values, stop);

        // A proxy that is cut off from Consul must be found before new users are kept waiting for it.
        await context.Routes.Proxies.AwaitAsync(pins, 0, Patience, stop);
        givers = residents.AsksStores ? givers : [];
        await using var closed = await ClosedStores.CloseAsync(context, givers, stop);
        var newcomers = new List<Relocation>();
        foreach (var giver in givers)
        {
            newcomers.AddRange(Add(await residents.ReadSlotsAsync(giver, targets.Keys, slotCount, stop)));
        }

        pins = Math.Max(pins, await PinAsync(newcomers, stop));
        await RequireNoLooseMoveAsync(moves, slotCount, stop);
        await context.Routes.Proxies.AwaitAsync(pins, 0, Patience, stop);
        var index = await context.Routes.Slots.ChangeAsync(
            table =>
            {
                closed.RequireClosed();
                return RequireUnchanged(table, slotCount, moves).With(moves, weights);
            },
            stop);
        await context.Routes.Proxies.AwaitAsync(pins, index, Patience, stop);
        return [.. users.Values];
    }

    // Undoing the move of a user who had no pin deletes the pin. If the slot had moved by then, the user would find an empty mailbox.
    private async Task RequireNoLooseMoveAsync(IReadOnlyList<SlotMove> slots, int slotCount, CancellationToken stop)
    {
        foreach (var move in (await context.Moves.ListAsync(stop)).Select(listing => listing.Move).Where(move => !move.Pinned))
        {
            var slot = SlotHash.SlotOf(move.User, slotCount);
            if (slots.Any(one => one.Slot == slot && one.From == move.From) && (await context.RereadAsync(move.User, stop))?.Home is null)
            {
                throw new MoveException(
                    $"{move.User} is being moved, so slot {slot} was not. Let that move end, or finish or undo it ('mailproxy user move'). Then repeat the command.");
            }
        }
    }

    private static SlotTable RequireUnchanged(SlotTable? table, int slotCount, IReadOnlyList<SlotMove> moves) =>
        table?.Count == slotCount && moves.All(move => table.StoreOf(move.Slot) == move.From)
            ? table
            : throw new MoveException("Somebody else has changed the slot table since this was planned. Repeat the command to plan with the new table.");

    // Writes the missing pins (per-user routes). Returns the Consul index of the newest pin. Call this even if the list of users is empty. An interrupted
    // command may have written pins, and the caller needs their index too.
    private Task<ulong> PinAsync(IReadOnlyCollection<Relocation> users, CancellationToken stop) =>
        context.Routes.Pins.PlanAsync([.. users.Select(user => new PlannedUser(user.User, user.From, user.To))], stop);
}
