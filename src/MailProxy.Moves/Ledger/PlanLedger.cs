namespace MailProxy.Moves.Ledger;

/// <summary>Keeps the plans of bulk moves in Consul. Only one command at a time carries out a plan.</summary>
internal sealed class PlanLedger(RetryingConsul consul)
{
    public async Task<PlanListing?> FindAsync(string id, CancellationToken cancellationToken) =>
        await consul.GetAsync(consul.Keys.Plan(id), cancellationToken) is { } pair ? Listing(pair) : null;

    /// <summary>Lists every plan that can be read.</summary>
    public async Task<IReadOnlyList<PlanListing>> ListAsync(CancellationToken cancellationToken) =>
        [.. (await consul.ListAsync(consul.Keys.Plans, cancellationToken)).Select(pair => TryList(pair, out _)).OfType<PlanListing>()];

    /// <summary>Does the same as <see cref="TakeAsync"/>, unless another command carries out a plan that cannot run beside this one.</summary>
    /// <exception cref="MoveException">Such a command runs.</exception>
    public async Task<PlanHandle> TakeBesideOthersAsync(PlanRecord plan, Action<string> onWait, CancellationToken stop)
    {
        var before = await ListAsync(stop);
        RequireFit(plan, before);
        var handle = await TakeAsync(plan, onWait, stop);
        try
        {
            // Two commands may begin at the same moment. At least one of them sees the other now.
            RequireFit(plan, await ListAsync(stop));
            return handle;
        }
        catch
        {
            await using (handle)
            {
                if (!before.Any(listing => listing.Plan.Id == plan.Id))
                {
                    await handle.ForgetAsync(stop);
                }
            }

            throw;
        }
    }

    /// <summary>Writes and locks a plan. If another command has the lock, this method waits up to 35 s, because that command may have died.</summary>
    /// <exception cref="MoveException">Another command is carrying out the plan.</exception>
    public Task<PlanHandle> TakeAsync(PlanRecord plan, Action<string> onWait, CancellationToken stop)
    {
        var (key, driver) = (consul.Keys.Plan(plan.Id), "");
        async Task<PlanHandle?> TryTakeAsync()
        {
            var there = await FindAsync(plan.Id, stop);
            driver = there?.Plan.Operator ?? "somebody";
            var mine = plan with { Started = there?.Plan.Started ?? plan.Started };
            var wanted = new WantedLock(key, PlanText.Write(mine), $"mailproxy {plan.Id} by {plan.Operator}");
            return there is not { IsDriven: true } && await LockedKey.TryTakeAsync(consul, wanted, stop) is { } locked ? new PlanHandle(mine, locked) : null;
        }

        return LockedKey.WaitAsync(
            consul, ConsulLease.TakeOverPatience, TryTakeAsync,
            () => $"{driver} runs the same command ({key}). Let it finish, or stop it there and repeat this command.", () => onWait(driver), stop);
    }

    private static void RequireFit(PlanRecord plan, IReadOnlyList<PlanListing> plans)
    {
        if (plans.FirstOrDefault(listing => listing.IsDriven && listing.Plan.Id != plan.Id && !plan.FitsBeside(listing.Plan)) is { Plan: var other })
        {
            throw new MoveException(
                $"{other.Operator} is {(other.Id == PlanRecord.Prune ? "removing pins" : "moving many users already")} ({other.Id}, since {other.Started:yyyy-MM-dd HH:mm:ss} UTC). "
                + "Let that command finish first: two at once would undo each other's plans. If it has died, its lock ends within 30 s."
                + (plan.From is null || other.From is null ? "" : " Two drains can run side by side if neither takes users to the other's store: see --to."));
        }
    }

    private PlanListing? TryList(KvPair pair, out string? problem) =>
        PlanText.TryRead(pair.Key[consul.Keys.Plans.Length..], pair.Value, out var plan, out problem)
            ? new PlanListing(plan, pair.Session is not null) { Since = pair.CreateIndex } : null;

    private PlanListing Listing(KvPair pair) => TryList(pair, out var problem) ?? throw new MoveException(
        $"Consul key {pair.Key} cannot be read: {problem}. Was it written by a newer version, or by hand? Delete it if the command does not run anywhere.");
}

/// <summary>A plan, and whether a command is working on it.</summary>
/// <param name="IsDriven">True if a command is carrying out the plan. After a command has crashed, this stays true for up to 30 s.</param>
internal sealed record PlanListing(PlanRecord Plan, bool IsDriven)
{
    /// <summary>The Consul index at which the plan was first written.</summary>
    public ulong Since { get; init; }
}
