using MailProxy.Moves.Pins;
using MailProxy.Moves.Room;
using MailProxy.Runtime;

namespace MailProxy.Moves.Bulk;

/// <summary>Moves the users of a plan. The commands that drain a store or move slots (groups of users) use this class.</summary>
internal sealed class BulkMove : IAsyncDisposable
{
    // Slots (groups of users) are moved in batches. A batch has at most this many users, because each of these users needs a pin (a per-user route in Consul).
    private const int BatchUsers = 500;

    // A dry run prints a line after so many users.
    private const int ProgressUsers = 100;

    private readonly MoveContext _context;
    private readonly BulkMoveRequest _request;
    private readonly BulkMoveReport _report;
    private readonly SlotShift _shift;
    private int _slotParts = 1;

    public BulkMove(MoveContext context, BulkMoveRequest request, BulkMoveReport report)
    {
        (_context, _request, _report) = (context, request, report);
        Room = new RoomGuard(context, report.Say);
        Finder = new MailFinder(context);
        Residents = new ResidentList(context, request.Users, Finder);
        Lists = new ListCheck(context, request, Residents, Finder);
        Retirement = context.PinTools.Homes is null ? null : new PinRetirement(context, report.Say);
        Queue = new RelocationQueue(context, request, report, Residents, Room, Retirement);
        _shift = new SlotShift(context, Residents);
    }

    public ResidentList Residents { get; }

    public MailFinder Finder { get; }

    public ListCheck Lists { get; }

    public RelocationQueue Queue { get; }

    public RoomGuard Room { get; }

    /// <summary>Null if no homes are written.</summary>
    public PinRetirement? Retirement { get; }

    /// <summary>Checks that mail can go from and to the plan's stores, measures their room, and prints the plan. A dry run also looks at each user.</summary>
    /// <exception cref="MoveException">No user could be moved from or to one of the stores.</exception>
    public async Task ShowAsync(BulkPlan plan, CancellationToken stop)
    {
        await CheckRetirementAsync(stop);
        var users = plan.Users();
        if (_request.Kind != BulkMoveRequestKind.DryRun)
        {
            foreach (var (from, to) in users.Where(user => user.UnfinishedMove is null).Select(user => (user.From, user.To)).Distinct())
            {
                StoreNotes.RequireAccepted(_context, from, to, _request.Settings.Losses);
            }
        }

        var foreign = users.Select(user => (user.From, user.To)).Distinct().Where(IsForeign).ToHashSet();
        var notes = new List<string>(await PlanSplitAsync(plan, stop) is { } split ? [split] : []);
        notes.AddRange(Lists.Accepted);
        foreach (var taker in users.GroupBy(user => user.To))
        {
            if (await Room.MeasureAsync(taker.Key, stop) is { FreeOctets: { } free } && taker.Sum(user => user.Octets) > free)
            {
                notes.Add($"{taker.Key} has free space for only {Amount.Size(free)}. Users who do not fit stay where they are.");
            }
        }

        var previewed = users.Where(
            user => _request.Kind == BulkMoveRequestKind.DryRun && user.UnfinishedMove is null && foreign.Contains((user.From, user.To)));
        notes.AddRange(await NoteStoresAsync(users, [.. previewed], stop));
        plan.Show(_report, _request.Rate, notes, await LookAtAsync([.. previewed], stop));
    }

    /// <summary>Writes the plan to Consul and locks it against other commands.</summary>
    /// <exception cref="MoveException">Another bulk move is running.</exception>
    public Task<PlanHandle> LockAsync(PlanRecord plan, CancellationToken stop)
    {
        _report.IsPlanned = true;
        return _context.Routes.Plans.TakeBesideOthersAsync(
            plan, driver => _report.Say($"The command of {driver} has locked {plan.Id}; waiting for its lock to end."), stop);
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

    /// <summary>Waits until the last pins are removed. Returns what the command's last lines must say about pins and options.</summary>
    public async Task<IReadOnlyList<string>> RemarksAsync(CancellationToken stop) =>
    [
        .. _request.Remarks,
        .. Lists.Accepted,
        .. Retirement is null ? [] : await Retirement.EndAsync(stop),
        .. Retirement?.IsStuck == true ? [$"No further move was begun, because {PinRetirement.MostWaiting} pins could not be removed."] : Array.Empty<string>(),
    ];

    public async ValueTask DisposeAsync()
    {
        await (Retirement?.DisposeAsync() ?? ValueTask.CompletedTask);
        Queue.Dispose();
    }

    private async Task CheckRetirementAsync(CancellationToken stop)
    {
        try
        {
            if (Retirement is not null)
            {
                await _context.Routes.Proxies.AwaitSchedulerAsync(_report.Say, stop);
                await Retirement.CheckAsync(stop);
            }
        }
        catch (MoveException exception)
        {
            throw new MoveException($"{exception.Message} To move the users and keep their pins, add --set Homes:Write=none. Nothing was changed.", exception);
        }
    }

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

    private async Task<IEnumerable<string>> NoteStoresAsync(IReadOnlyList<Relocation> users, List<Relocation> previewed, CancellationToken stop)
    {
        List<MoveNote> notes = [];
        foreach (var source in users.GroupBy(user => user.From))
        {
            notes.AddRange(await StoreNotes.OfSourceAsync(_context, source.Key, source.Select(user => user.User), stop));
        }

        // The dry run of each user has these notes already.
        var ways = users.Select(user => (user.From, user.To)).Except(previewed.Select(user => (user.From, user.To)));
        notes.AddRange(ways.SelectMany(way => StoreNotes.Of(_context, way.From, way.To)));
        return notes.Select(note => note.Text).Distinct();
    }

    private async Task<DryRunFindings> LookAtAsync(List<Relocation> users, CancellationToken stop)
    {
        var findings = new DryRunFindings();
        var move = new UserMove(_context, TextWriter.Null);
        var parallel = new ParallelOptions { MaxDegreeOfParallelism = _request.Parallel, CancellationToken = stop };
        var done = 0;
        await Parallel.ForEachAsync(users, parallel, async (user, cancel) =>
        {
            try
            {
                findings.Add(await move.PreviewAsync(user.User, user.From, user.To, _request.Settings, cancel));
            }
            catch (MoveException exception)
            {
                findings.Add(user.User, exception);
            }

            if (Interlocked.Increment(ref done) is var count && count % ProgressUsers == 0)
            {
                _report.Say($"{count} of {users.Count} users are looked at.");
            }
        });
        return findings;
    }

    private async Task<string?> PlanSplitAsync(BulkPlan plan, CancellationToken stop)
    {
        if (plan.SlotResidents.Count == 0 || (await _context.Routes.Slots.ReadAsync(stop)).Table is not { } table)
        {
            return null;
        }

        var largest = plan.SlotResidents.CountBy(resident => SlotHash.SlotOf(resident.User, plan.SlotCount)).Max(slot => slot.Value);
        var obstacle = plan.NamesSlots ? "that would change the numbers that you gave"
            : (await _context.Routes.Plans.ListAsync(stop)).Any(listing => listing.IsDriven) ? "another command uses the table" : null;
        (_slotParts, var note) = SlotSplit.Of(table, largest, obstacle);
        return note;
    }

    private async Task ShiftAsync(BulkPlan plan, CancellationToken finish, CancellationToken stop)
    {
        if (_slotParts > 1 && !finish.IsCancellationRequested)
        {
            await _shift.SplitAsync(plan.SlotCount, _slotParts, stop);
        }

        var slotCount = plan.SlotCount * _slotParts;
        var slots = Enumerable.Range(0, _slotParts).SelectMany(part => plan.Slots.Select(move => move with { Slot = move.Slot + (part * plan.SlotCount) }));
        var bySlot = plan.SlotResidents.ToLookup(resident => SlotHash.SlotOf(resident.User, slotCount));
        foreach (var batch in SlotBatches.Of([.. slots], slot => bySlot[slot].Count(), BatchUsers))
        {
            if (finish.IsCancellationRequested || (Retirement is not null && !await Retirement.AwaitRoomAsync(finish, stop)))
            {
                return;
            }

            var expected = batch.SelectMany(move => bySlot[move.Slot]).ToDictionary(resident => resident.User, StringComparer.Ordinal);
            var ahead = expected.Count > BatchUsers ? await MoveHalfAsync(batch, slotCount, [.. expected.Values], finish, stop) : [];
            if (finish.IsCancellationRequested)
            {
                return;
            }

            var users = (await _shift.ShiftAsync(batch, slotCount, plan.Weights, stop)).Where(user => !ahead.Contains(user.User))
                .Select(user => expected.GetValueOrDefault(user.User) is { } known ? user with { Messages = known.Messages, Octets = known.Octets } : user)
                .ToList();
            _report.Say($"           {batch.Count} slots have moved; {users.Count} users follow");
            _report.Expect(users.Count(user => !expected.ContainsKey(user.User)), 0);
            await DeletePinsAsync(stop);
            await MoveAsync(users, finish, stop);
        }
    }

    // Half of a large slot's users move before the slot does, and lose their pins when the others get theirs. Returns those who have moved.
    private async Task<HashSet<string>> MoveHalfAsync(
        IReadOnlyList<SlotMove> batch, int slotCount, List<Resident> residents, CancellationToken finish, CancellationToken stop)
    {
        var targets = batch.ToDictionary(move => move.Slot, move => move.To);
        var half = residents.Take(residents.Count / 2).Select(resident => resident.MoveWithSlot(targets, slotCount)).OfType<Relocation>().ToList();
        _report.Say($"           a slot has {residents.Count} users; {half.Count} users go ahead");
        await Queue.RunAsync(half, finish, stop);
        return [.. half.Select(user => user.User).Intersect(Queue.Done.Select(user => user.User), StringComparer.Ordinal)];
    }

    // Deletes the pins (per-user routes) that are no longer needed. A pin is not needed if the user's slot (group of users) now leads to the same store. Pins
    // that an operator wrote are kept.
    private async Task DeletePinsAsync(CancellationToken stop)
    {
        var moved = Queue.TakeMovedBySlot();
        if (moved.Count == 0 || (await _context.Routes.Slots.ReadAsync(stop)).Table is not { } table)
        {
            return;
        }

        var (pins, twins) = (await _context.Routes.Pins.ReadAsync(moved, stop), await _context.Routes.Pins.TwinsAsync(stop));
        await _context.Routes.Pins.DropAsync(
            [
                .. moved.Where(user => pins.TryGetValue(user, out var pin) && pin.IsPlain && !twins.Contains(user)
                        && pin.Pin.Store == table.StoreOf(SlotHash.SlotOf(user, table.Count)))
                    .Select(user => KeyValuePair.Create(user, pins[user])),
            ],
            stop);
    }
}
