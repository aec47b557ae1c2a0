namespace MailProxy.Moves.OldCopies;

/// <summary>Ends a staged copy and lifts the fence at a reference store, so that it serves the user.</summary>
internal sealed class ReferenceServe(MoveContext context, StoreNode store, CommandReport report)
{
    public async Task RunAsync(string user, LockCheck requireLock, CancellationToken stop)
    {
        var state = await context.Clients.AskAsync(store, client => client.GetAsync(user, stop));
        if (state.Staged is { } staged)
        {
            state = await EndStagedAsync(user, staged, requireLock, stop);
        }

        if (state is { Serving: UserServing.Fenced, Move: { } move })
        {
            await requireLock(stop);
            await context.Clients.AskAsync(store, client => client.LiftFenceAsync(user, move, stop));
            report.Say($"{store.Id} no longer refers {user} to {state.To?.Store}.");
        }
    }

    // A complete copy is newer than the store's own. In both cases the store's gate sets aside what goes.
    private async Task<UserMoveState> EndStagedAsync(string user, StagedMail staged, LockCheck requireLock, CancellationToken stop)
    {
        // A store without a gate fails here: see StoreApiMover.RequireGateAsync.
        await context.Clients.AskAsync(store, client => client.CopiesAsync(user, stop));
        var state = await context.Clients.AskLongAsync(
            store, user, requireLock,
            (client, token) => staged.Hold is { } hold
                ? client.ActivateAsync(user, new(staged.Move, hold), token)
                : client.DropStagedAsync(user, staged.Move, token),
            stop);
        report.Say(staged.Hold is null ? $"{store.Id} has dropped an incomplete copy." : $"{store.Id} has activated the complete copy of an unfinished move.");
        await ReferenceOldCopy.ReportAsync(state.SetAside, report.CopierOutput, new(context));
        return state;
    }
}
