using System.Collections.Concurrent;
using MailProxy.Moves.Room;

namespace MailProxy.Moves.Bulk;

/// <summary>Moves the users of a plan. The commands that drain a store or move slots (groups of users) use this class.</summary>
internal sealed class BulkMove : IDisposable
{
    // Slots (groups of users) are moved in batches. A batch has at most this many users, because each of these users needs a pin (a per-user route in Consul).
    private const int BatchUsers = 500;

    private readonly MoveContext _context;
    private readonly BulkMoveRequest _request;
    private readonly BulkMoveReport _report;
    private readonly SlotShift _shift;
    private readonly HashSet<string> _checkedPins = new(StringComparer.Ordinal);

    public BulkMove(MoveContext context, BulkMoveRequest request, BulkMoveReport report)
    {
        (_context, _request, _report) = (context, request, report);
        Room = new RoomGuard(context, report.Say);
        Residents = new ResidentList(context, request.Users);
        Queue = new RelocationQueue(context, request, report, Residents, Room);
        _shift = new SlotShift(context, Residents);
    }

    public ResidentList Residents { get; }

    public RelocationQueue Queue { get; }

    public RoomGuard Room { get; }

    /// <summary>Checks that mail can go from and to the plan's stores, measures their room, and prints the plan. A dry run also looks at each user.</summary>
    /// <exception cref="MoveException">No user could be moved from or to one of the stores.</exception>
    public async Task ShowAsync(BulkPlan plan, CancellationToken stop)
    {
        var users = plan.Users();
        var foreign = users.Select(user => (user.From, user.To)).Distinct().Where(IsForeign).ToHashSet();
        var notes = new List<string>();
        foreach (var taker in users.GroupBy(user => user.To))
        {
            if (await Room.MeasureAsync(taker.Key, stop) is { FreeOctets: { } free } && taker.Sum(user => user.Octets) > free)
            {
                notes.Add($"{taker.Key} has room for only {BulkMoveReport.Size(free)}. Users who do not fit stay where they are.");
            }
        }

        var previewed = users.Where(
            user => _request.Kind == BulkMoveRequestKind.DryRun && user.UnfinishedMove is null && foreign.Contains((user.From, user.To)));
        var found = new ConcurrentBag<(string User, string Note)>();
        var parallel = new ParallelOptions { MaxDegreeOfParallelism = _request.Parallel, CancellationToken = stop };
        await Parallel.ForEachAsync(previewed, parallel, async (user, cancel) =>
        {
            foreach (var note in await NotesAsync(user, cancel))
            {
                found.Add((user.User, note));
            }
        });
        var alike = found.GroupBy(one => one.Note, one => one.User).Select(same => $"{(same.Count() == 1 ? same.First() : $"{same.Count()} users")}: {same.Key}");
        plan.Show(_report, _request.Rate, [.. notes, .. alike.Order(StringComparer.Ordinal)]);
    }

    /// <summary>Writes the plan to Consul and locks it against other commands.</summary>
    /// <exception cref="MoveException">Another bulk move is running.</exception>
    public async Task<PlanHandle> LockAsync(PlanRecord plan, CancellationToken stop)
    {
        var other = (await _context.Routes.Plans.ListAsync(stop)).FirstOrDefault(listing => listing.IsDriven && listing.Plan.Id != plan.Id);
        return other is null
            ? await _context.Routes.Plans.TakeAsync(
                plan, driver => _report.Say($"The command of {driver} has locked {plan.Id}; waiting for its lock to end."), stop)
            : throw new MoveException(
                $"{other.Plan.Operator} is moving many users already ({other.Plan.Id}, since {other.Plan.Started:yyyy-MM-dd HH:mm:ss} UTC). Let that command finish first: two at once would undo each other's plans.");
    }

    /// <summary>Lists the users whose move was interrupted in an earlier command.</summary>
    public async Task<IReadOnlyList<Relocation>> InterruptedAsync(Func<MoveRecord, bool> isOurs, CancellationToken stop) =>
    [
        .. (await _context.Moves.ListAsync(stop)).Where(listing => isOurs(listing.Move)).Select(
            listing => new Relocation(listing.Move.User, listing.Move.From, listing.Move.To)
            {
                UnfinishedMove = listing.Move.Id,
                IsBySlot = listing.Move.Planned,
            }),
    ];

    /// <summary>Moves the users of a plan. Users whose move was interrupted come first, because their logins may be waiting.</summary>
    /// <param name="finish">Cancel this to finish the current moves and begin no others.</param>
    /// <param name="stop">Cancel this to stop all moves immediately. Stopped moves can be resumed later.</param>
    public async Task RunAsync(BulkPlan plan, CancellationToken finish, CancellationToken stop)
    {
        var users = plan.Users();
        _report.Expect(users.Count, users.Sum(user => user.Octets));
        await MoveAsync(plan.Interrupted, finish, stop);
        await ShiftAsync(plan, finish, stop);
        await MoveAsync(plan.Others, finish, stop);
    }

    public async Task MoveAsync(IReadOnlyCollection<Relocation> users, CancellationToken finish, CancellationToken stop)
    {
        if (users.Count > 0 && !finish.IsCancellationRequested)
        {
            await Queue.RunAsync(users, finish, stop);
            await DeletePinsAsync(stop);
        }
    }

    /// <summary>Tries the failed moves once more.</summary>
    public async Task RetryAsync(CancellationToken finish, CancellationToken stop)
    {
        await Queue.RetryAsync(finish, stop);
        await DeletePinsAsync(stop);
    }

    /// <summary>Lists the users who were not moved, with the reasons.</summary>
    /// <param name="left">The users who are still at an old store.</param>
    public List<(string User, string Reason)> NotMoved(IEnumerable<Resident> left)
    {
        var failed = Queue.Failed.Select(one => (one.Move.User, one.Reason)).ToList();
        var known = failed.Select(one => one.User).ToHashSet(StringComparer.Ordinal);
        failed.AddRange(left.Where(resident => resident.Problem is not null && known.Add(resident.User))
            .Select(resident => (resident.User, $"at {resident.Store}: {resident.Problem}")));
        return failed;
    }

    /// <summary>Returns those of the users whom this command has not moved. This is for stores that cannot list their users again.</summary>
    public IReadOnlyList<Resident> NotDone(IEnumerable<Resident> residents) =>
        [.. residents.ExceptBy(Queue.Done.Select(user => user.User), resident => resident.User, StringComparer.Ordinal)];

    public void Dispose() => Queue.Dispose();

    private bool IsForeign((string From, string To) stores)
    {
        if (_request.Settings.Via is not null || _context.NodeOf(stores.From) is not { } from || _context.NodeOf(stores.To) is not { } to
            || (StoreKinds.OfTarget(to), StoreKinds.Of(from)) == (StoreKind.Reference, StoreKind.Reference))
        {
            return false;
        }

        _context.Foreign.RequireAccess(_context, from, isTarget: false);
        _context.Foreign.RequireAccess(_context, to, isTarget: true);
        return true;
    }

    private async Task<IReadOnlyList<string>> NotesAsync(Relocation user, CancellationToken stop)
    {
        try
        {
            return (await new UserMove(_context, TextWriter.Null).PreviewAsync(user.User, user.From, user.To, _request.Settings, stop)).Notes;
        }
        catch (MoveException exception)
        {
            return [$"cannot be moved: {exception.Message}"];
        }
    }

    private async Task ShiftAsync(BulkPlan plan, CancellationToken finish, CancellationToken stop)
    {
        var bySlot = plan.SlotResidents.GroupBy(resident => SlotHash.SlotOf(resident.User, plan.SlotCount))
            .ToDictionary(group => group.Key, group => group.ToList());
        foreach (var batch in SlotBatches.Of(plan.Slots, slot => bySlot.GetValueOrDefault(slot)?.Count ?? 0, BatchUsers))
        {
            if (finish.IsCancellationRequested)
            {
                return;
            }

            var residents = batch.SelectMany(move => bySlot.GetValueOrDefault(move.Slot) ?? []).ToList();
            var users = await _shift.ShiftAsync(batch, plan.Weights, residents, stop);
            _report.Say($"           {batch.Count} slots have moved; {users.Count} users follow");
            var expected = residents.Select(resident => resident.User).ToHashSet(StringComparer.Ordinal);
            _report.Expect(users.Count(user => !expected.Contains(user.User)), 0);
            await MoveAsync(users, finish, stop);
        }
    }

    // Deletes the pins (per-user routes) that are no longer needed. A pin is not needed if the user's slot (group of users) now leads to the same store. Pins
    // that an operator wrote are kept.
    private async Task DeletePinsAsync(CancellationToken stop)
    {
        var moved = Queue.Done.Where(user => user is { IsBySlot: true, HasHome: false } && _checkedPins.Add(user.User)).ToList();
        if (moved.Count == 0 || (await _context.Routes.Slots.ReadAsync(stop)).Table is not { } table)
        {
            return;
        }

        var pins = await _context.Routes.Pins.ListAsync(stop);
        await _context.Routes.Pins.DropAsync(
            [
                .. moved.Where(user => pins.TryGetValue(user.User, out var pin) && pin.IsPlain
                        && pin.Pin.Store == table.StoreOf(SlotHash.SlotOf(user.User, table.Count)))
                    .Select(user => KeyValuePair.Create(user.User, pins[user.User])),
            ],
            stop);
    }
}
