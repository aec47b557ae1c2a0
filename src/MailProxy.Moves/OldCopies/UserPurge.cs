namespace MailProxy.Moves.OldCopies;

/// <summary>
/// The only way to a purge. It makes sure that a copy is not the one to which the routes lead, and that this stays so.
/// Which messages may go is for the old store's gate to decide. Each method throws <see cref="MoveException"/>.
/// </summary>
internal sealed class UserPurge(MoveContext context, TextWriter notes)
{
    /// <summary>Returns null if the store has nothing to purge.</summary>
    public Task<OldCopyFacts?> FindAsync(string user, string store, CancellationToken stop) =>
        context.CopiesAt(context.ServerOf(store, user, null)).FindAsync(user, stop);

    /// <summary>Returns null if the store has no copy that is due.</summary>
    public async Task<PurgeResult?> RunAsync(string user, string store, Func<OldCopyFacts, bool> isDue, bool isDryRun, CancellationToken stop)
    {
        // A dry run writes nothing to Consul.
        await using var lease = isDryRun ? null : await context.Moves.Locks.TakeAsync(user, context.Operator, notes, stop);
        var live = await FindLiveAsync(user, null, stop);
        var copies = live.With(context, store, null);
        if (await FindAsync(user, store, stop) is not { } facts || !isDue(facts))
        {
            return null;
        }

        return await PurgeAsync(new(copies, isDryRun, cancel => RequireLockAsync(live, lease, cancel), notes), stop);
    }

    /// <summary>The last step of a move with <c>--purge</c>.</summary>
    public async Task<PurgeResult> RunAsync(MoveRecord move, CancellationToken stop)
    {
        await using var lease = await context.Moves.Locks.TakeAsync(move.User, context.Operator, notes, stop);
        var live = await FindLiveAsync(move.User, move.Id, stop);
        var copies = live.With(context, move.From, move.FromServer);
        return await PurgeAsync(new(copies, IsDryRun: false, cancel => RequireLockAsync(live, lease, cancel), notes), stop);
    }

    /// <inheritdoc cref="LiveMailbox.FindAsync"/>
    public async Task<LiveMailbox> FindLiveAsync(string user, string? ownMove, CancellationToken stop)
    {
        var live = await LiveMailbox.FindAsync(context, user, ownMove, stop);
        if (live.IsHeld)
        {
            throw new MoveException($"{user} is on hold, so somebody may be working on the mailbox. First run: mailproxy user release {ShellWord.Of(user)}");
        }

        return live;
    }

    private async Task RequireLockAsync(LiveMailbox live, ConsulLease? lease, CancellationToken stop)
    {
        if (lease is null)
        {
            throw new MoveException("A dry run has no lock, and deletes nothing.");
        }

        await live.RequireRouteAsync(context, stop);
        await context.Moves.Locks.RequireAsync(live.User, lease, stop);
    }

    private Task<PurgeResult> PurgeAsync(PurgeOrder order, CancellationToken stop) =>
        context.CopiesAt(order.Copies.Old).PurgeAsync(order, stop);
}
