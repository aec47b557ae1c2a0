namespace MailProxy.Moves.OldCopies;

/// <summary>Merges what a reference store has of a user into the live mailbox, and leaves it as an old copy.</summary>
internal sealed class ReferenceMerge(MoveContext context, UserCopies copies, TextWriter notes)
{
    private const int LeaseSeconds = 30;

    // The name at the source.
    private string User => copies.OldName ?? copies.User;

    private StoreNode Source => copies.Old;

    /// <summary>Returns null if the store has an old copy, to which no mail can have come since the move.</summary>
    /// <param name="requireRoute">Throws if the user's route has changed.</param>
    public async Task<MergeResult?> RunAsync(bool all, LockCheck requireRoute, CancellationToken stop)
    {
        var state = await AskAsync(client => client.GetAsync(User, stop));
        if (state.Serving == UserServing.Fenced && !all)
        {
            return null;
        }

        var before = await ReadHeadAsync(stop);
        var mail = new ReferenceCopies(context, Source).ReadAsync(User, stop);
        var result = (await context.Foreign.RestoreAsync(context, copies.User, User, copies.Live, [mail], stop))[0];
        var hasOwnMail = state is { HasMail: true, HasOnlyEmptyMailboxes: false };
        if (result.Problems.Count > 0 || result is { Added: 0, Present: 0 } || !hasOwnMail)
        {
            return result;
        }

        // If the routes lead to an old copy, the source must stay as it is, or no store would serve the user.
        var known = await context.FindUserAsync(copies.User, stop);
        var look = new Look(known.Name, known.Login?.Name ?? known.Name) { MayLogIn = true, Server = copies.Live.Server };
        var live = (await context.CopiesAt(copies.Live).LookAsync([look], stop))[0];
        if (live is not { Live: not null, Inbox: { } inbox } || (copies.OldName is null && await IsSameStoreAsync(state, stop)))
        {
            return result;
        }

        await requireRoute(stop);
        if (state.Serving != UserServing.Fenced && !await TryFenceAsync(before, stop))
        {
            return result with { Problems = [$"the mail at {Source.Id} changed meanwhile. Find out who uses it, and repeat the command"] };
        }

        await AskAsync(client => client.NoteMergedAsync(User, inbox, stop));
        return result;
    }

    private async Task<bool> IsSameStoreAsync(UserMoveState source, CancellationToken stop) => StoreKinds.Of(copies.Live) == StoreKind.Reference
        && (await context.Clients.AskAsync(copies.Live, client => client.GetAsync(User, stop))).Store == source.Store;

    // The proof for the fence: the live mailbox has taken all that was read, and nothing has changed here since then.
    private async Task<bool> TryFenceAsync(string read, CancellationToken stop)
    {
        var move = $"merge{Guid.NewGuid():N}";
        var held = await AskAsync(client => client.HoldAsync(User, new(move, LeaseSeconds), stop));
        if (await ReadHeadAsync(stop) != read)
        {
            await AskAsync(client => client.ReleaseAsync(User, move, stop));
            return false;
        }

        // No store serves an old name. So its fence names the new one, and has no ports for a referral.
        var target = copies.OldName is null
            ? FenceTarget.Of(copies.Live)
            : new FenceTarget(copies.User, copies.Live.Address, null, null, null);

        // The UIDs were not copied, so they cannot show what the user deletes from now on.
        var request = new FenceRequest(move, held.Hold!, target, HasGaps: true);
        await AskAsync(client => client.FenceAsync(User, request, stop));
        await notes.WriteLineAsync($"The mail{(copies.OldName is null ? "" : $" of {User}")} at {Source.Id} is an old copy now.");
        return true;
    }

    private async Task<string> ReadHeadAsync(CancellationToken stop)
    {
        var head = await AskAsync(client => new StoreMailReader(client, User).HeadAsync(stop));
        var names = head.Names.Select(name => $"{name with { FirstRecent = 0 }}");
        return string.Join('\n', names.Concat(CopyComparison.DigestsOf(head.Scripts).Select(digest => $"{digest}")).Order(StringComparer.Ordinal));
    }

    private Task<T> AskAsync<T>(Func<StoreMoveClient, Task<T>> ask) => context.Clients.AskAsync(Source, ask);
}
