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

    /// <summary>Returns a sentence if the stores cannot have come to their states by this move up to its recorded step.</summary>
    internal static string? Compare(MoveRecord move, UserMoveState source, UserMoveState target)
    {
        var isFenced = source.Serving == UserServing.Fenced;
        var isActive = target.ActivatedMove == move.Id;
        var fault = isFenced && source.Move != move.Id ? $"{move.From} has given the user to {source.To?.Store} by another move"
            : isFenced && move.Step < MoveStep.Fencing ? $"{move.From} has given the user away already"
            : isActive && move.Step < MoveStep.Activating ? $"{move.To} serves the user already"
            : isActive && target.Serving == UserServing.Fenced ? $"the user has left {move.To} again"
            : !isActive && move.Step == MoveStep.Finishing ? $"{move.To} does not know this move"
            : !isActive && target is { Serving: UserServing.Serving, HasMail: true } ? $"{move.To} has other mail of the user"
            : !isFenced && move.Step >= MoveStep.Activating && !move.Undo ? $"{move.From} serves the user again"
            : null;
        return fault is null ? null : $"The move of {move.User} is recorded at step {MoveText.NameOf(move.Step)}, but {fault}.";
    }

    /// <summary>Compares a move with the user's pin and with both stores. Returns the first difference as a sentence, or null.</summary>
    public static async Task<string?> CompareAsync(MoveContext context, MoveRecord move, JobRights rights, CancellationToken stop)
    {
        // A proxy's token may write the records of moves, but not the pins.
        var (pin, wanted) = (await context.Moves.PinAsync(move.User, stop), MoveMachine.PinOf(move));
        return move.Via is not null || (move.Purge && !rights.MayPurge) || (pin?.Store, pin?.Moving, pin?.Move) != (wanted.Store, wanted.Moving, wanted.Move)
            ? $"The record of the move of {move.User} does not fit the job or the user's pin."
            : move.Server is not null ? null
            : move.IsForeign ? await context.Foreign.MoverFor(context, new(null, false, default), TextWriter.Null).FindDoubtAsync(move, stop) is { } doubt
                ? $"The move of {move.User} is recorded at step {MoveText.NameOf(move.Step)}, but {doubt}." : null
            : Compare(move, await StateAsync(context, move.From, move.User, stop), await StateAsync(context, move.To, move.User, stop));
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

    private static Task<UserMoveState> StateAsync(MoveContext context, string store, string user, CancellationToken stop) =>
        context.Clients.AskAsync(context.NodeOf(store) ?? throw new MoveException($"Consul lists no store {store}."), client => client.GetAsync(user, stop));
}

/// <summary>What a node may do to a recorded move while no operator watches.</summary>
/// <param name="MayPurge">True if the job was asked to delete old copies.</param>
internal sealed record JobRights(bool MayPurge);
