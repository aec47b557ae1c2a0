namespace MailProxy.Moves.OldCopies;

/// <summary>Erases a user at a reference store, whose gate sets all of the mail aside.</summary>
internal sealed class ReferenceErase(MoveContext context, StoreNode store)
{
    private const int LeaseSeconds = 60;

    public async Task<PurgeResult> RunAsync(string user, LockCheck requireLock, TextWriter notes, CancellationToken stop)
    {
        var clients = context.Clients;
        var holding = await clients.AskAsync(store, client => client.HoldingAsync(user, stop));
        List<SetAsideFile> files = [];
        var state = await clients.AskAsync(store, client => client.GetAsync(user, stop));
        if (state.Staged is { } staged)
        {
            var dropped = await clients.AskLongAsync(store, user, requireLock, (client, token) => client.DropStagedAsync(user, staged.Move, token), stop);
            files.AddRange(dropped.SetAside ?? []);
        }

        // The same id in each run lets a repeated command take over the hold of an interrupted one.
        var move = state.Serving == UserServing.Fenced ? state.Move! : "erase";
        async Task KeepHeldAsync(CancellationToken cancel)
        {
            await requireLock(cancel);
            if (state.Serving != UserServing.Fenced)
            {
                await clients.AskAsync(store, client => client.HoldAsync(user, new(move, LeaseSeconds), cancel));
            }
        }

        var result = await clients.AskLongAsync(store, user, KeepHeldAsync, (client, token) => client.EraseAsync(user, move, token), stop);
        await clients.AskAsync(store, client => client.ReleaseAsync(user, move, stop));
        files.AddRange(result.Files);
        await ReferenceOldCopy.ReportAsync(files, notes, new(context));
        var stagedMessages = holding.Staged?.Messages ?? 0;
        return new(result.Messages + stagedMessages, result.Octets, 0, result.SetAside + stagedMessages, files, []);
    }
}
