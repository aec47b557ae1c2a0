using MailProxy.Moves.Bulk;

namespace MailProxy.Moves.Jobs;

/// <summary>
/// The plan and the moves that an interrupted job has left in Consul. A restored Consul revives jobs that have gone on since, so these records are compared
/// with the stores before anything is done.
/// </summary>
internal sealed class JobRemains(MoveContext context, PlanListing? plan, IReadOnlyList<MoveListing> moves)
{
    public PlanRecord? Plan => plan?.Plan;

    public IReadOnlyList<MoveRecord> Moves => [.. moves.Select(listing => listing.Move)];

    /// <summary>True while a lock of the job's last node has not ended.</summary>
    public bool IsDriven => plan is { IsDriven: true } || moves.Any(listing => listing.IsDriven);

    /// <summary>What an operator has continued in a terminal has that operator's name, and so is not the job's any more.</summary>
    public static async Task<JobRemains> ReadAsync(MoveContext context, JobRecord job, CancellationToken stop) => new(
        context,
        (await context.Routes.Plans.ListAsync(stop)).FirstOrDefault(listing => listing.Plan.Operator == job.Driver()),
        [.. (await context.Moves.ListAsync(stop)).Where(listing => listing.Move.Operator == job.Driver())]);

    /// <summary>Compares a move with the user's pin and with both stores. Returns the first difference as a sentence, or null.</summary>
    public static async Task<string?> CompareAsync(MoveContext context, MoveRecord move, JobRights rights, CancellationToken stop)
    {
        // A proxy's token may write the records of moves, but not the pins.
        var (pin, wanted) = (await context.Moves.PinAsync(move.User, stop), MoveMachine.PinOf(move));
        if (move.Via is not null || (move.Purge && !rights.MayPurge) || (pin?.Store, pin?.Moving, pin?.Move) != (wanted.Store, wanted.Moving, wanted.Move))
        {
            return $"The record of the move of {move.User} does not fit the job or the user's pin.";
        }

        var verdict = await RecordComparison.RunAsync(context, move, stop);
        if (verdict is { Fault: null, Silence: { } silence })
        {
            throw silence;
        }

        return verdict.Fault is null ? null : $"{verdict.Fault} {RecordComparison.HowToDiscard(move)}.";
    }

    /// <summary>Compares each of the job's moves. Returns the first difference as a sentence, or null.</summary>
    public async Task<string?> CompareMovesAsync(JobRights rights, CancellationToken stop)
    {
        foreach (var move in Moves)
        {
            if (await CompareAsync(context, move, rights, stop) is { } fault)
            {
                return fault;
            }
        }

        return null;
    }

    /// <summary>Looks for a user whose mail is at one store, while the routes name another. Returns a sentence about the first, or null.</summary>
    public async Task<string?> CompareRoutesAsync(CancellationToken stop)
    {
        var moving = (await context.Moves.ListAsync(stop)).Select(listing => listing.Move.User).ToHashSet(StringComparer.Ordinal);
        var residents = new ResidentList(context, null);
        bool IsOfPlan(StoreNode node) => Plan is not { From: { } from } drain || node.Id == from || drain.Weights.ContainsKey(node.Id);
        var stores = context.Router.Stores.Where(node => node.State != StoreState.Offline && StoreKinds.Of(node) == StoreKind.Reference && IsOfPlan(node));
        foreach (var store in stores)
        {
            foreach (var resident in await residents.ReadAsync(store.Id, withSizes: false, stop))
            {
                if (resident.Decision.StoreId != store.Id && !moving.Contains(resident.User)
                    && (await context.LookUpAsync(resident.User, stop)).Users.Count > 0)
                {
                    return $"{store.Id} serves {resident.User}, but the routes name {resident.Decision.StoreId ?? "no store"}.";
                }
            }
        }

        return null;
    }
}

/// <summary>What a node may do to a recorded move while no operator watches.</summary>
/// <param name="MayPurge">True if the job was asked to delete old copies.</param>
internal sealed record JobRights(bool MayPurge);
