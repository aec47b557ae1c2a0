namespace MailProxy.Moves;

/// <summary>Keeps a move from going on by a record that the stores contradict, and runs <c>user move --discard</c>.</summary>
internal sealed class StaleRecord(MoveContext context)
{
    /// <summary>Returns null if the move may go on, or the reason why it must be undone: a store does not answer.</summary>
    /// <param name="patience">How long a silent store is asked, if it is too late to undo the move.</param>
    /// <exception cref="MoveException">The stores contradict the record, or one that is needed stays silent.</exception>
    public async Task<string?> RefuseAsync(MoveRecord move, TimeSpan patience, Action<string> say, CancellationToken stop)
    {
        var began = context.Time.GetTimestamp();
        for (var isFirst = true; ; isFirst = false)
        {
            var verdict = await RecordComparison.RunAsync(context, move, stop);
            if (verdict.Fault is { } fault)
            {
                var advice = await AdviseAsync(move, stop);
                throw new MoveException($"{fault} Nothing was changed at the stores. {advice}") { IsAboutStaleRecord = true };
            }

            // Undoing knows which stores it needs, and the last step deletes only by a purge, which asks for itself.
            if (verdict.Silence is not { } silence || move.Undo || move.Step == MoveStep.Finishing)
            {
                return null;
            }

            // The old store has done its part, and may never come back.
            if (move.Step == MoveStep.Activating && await IsTargetReadyAsync(move, stop))
            {
                return null;
            }

            if (MoveMachine.IsUndoneOnFailure(move))
            {
                return silence.Message;
            }

            if (context.Time.GetElapsedTime(began) >= patience)
            {
                throw silence;
            }

            if (isFirst)
            {
                say($"{silence.Message}; trying again");
            }

            await Task.Delay(new MoveTimes().Retry, context.Time, stop);
        }
    }

    /// <summary>Deletes the record and pins the user to a store. No store is changed.</summary>
    public async Task DiscardAsync(MoveRecord unfinished, string store, MoveReport report, CancellationToken stop)
    {
        context.RequireStore(store);
        await using var handle = await context.Moves.TakeOverAsync(unfinished.Id, context.Operator, stop);
        var move = handle.Move;
        await RequireStaleAsync(move, stop);
        var holdings = await AskStoresAsync(move, store, stop);
        var found = string.Join("; ", holdings.Select(holding => holding.Text));
        var chosen = holdings[0];
        var lacksMail = chosen.HasLiveMail == false && holdings.Exists(holding => holding.HasLiveMail == true);
        var refusesUser = chosen.RefersTo is not null && holdings.Exists(holding => holding.RefersTo is null);
        if (chosen.HasLiveMail is null || lacksMail || refusesUser)
        {
            throw new MoveException($"{found}. Name a store that has the user's live mail, or if none has, one that takes the user. Nothing was changed.") { IsAboutStaleRecord = true };
        }

        await new OldCopies.StrayBackups(context, report.CopierOutput)
            .RequireNoneAsync(move.User, store, OldCopies.StrayBackups.ShortTimeout, move, stop);

        // The pin comes first. If the command dies here, the record is still there, and the command can be repeated.
        await context.Routes.Pins.ChangeAsync(move.User, pin => PinAfter(move, pin, store), stop);
        await handle.ForgetAsync(restore: false, stop);
        report.Tell(
            $"The record was discarded, and {move.User} is pinned to {store}. No store was changed: {found}. "
                + $"To add mail that only another store has: mailproxy user merge {ShellWord.Of(move.User)} --from STORE --all",
            new MoveDiscarded(Done: true, move.User, store, [.. holdings.Select(holding => holding.Text)]));
    }

    private static Pin PinAfter(MoveRecord move, Pin? pin, string store)
    {
        if (pin?.Move is { } other && other != move.Id)
        {
            throw new MoveException($"Another move of {move.User} has begun. Let it end first.");
        }

        // A hold by an operator stays.
        var state = pin is { Move: null } ? pin.State : PinState.Active;
        return new(store, state) { Server = store == move.From ? move.FromServer : null };
    }

    // A reference store activates only a complete copy.
    private async Task<bool> IsTargetReadyAsync(MoveRecord move, CancellationToken stop)
    {
        var target = await StoreHolding.AskAsync(context, move.To, move.User, stop);
        return move.ToKind == StoreKind.Reference ? target.HasLiveMail is not null : target.HasLiveMail == true;
    }

    private async Task<string> AdviseAsync(MoveRecord move, CancellationToken stop)
    {
        if (!move.Undo && MoveMachine.MayUndo(move.Step) && !await IsStaleAsync(move with { Undo = true }, stop))
        {
            return $"To stay at {move.From}: mailproxy user move {ShellWord.Of(move.User)} --abort. {RecordComparison.HowToDiscard(move)}";
        }

        return $"Was Consul or a store restored? {RecordComparison.HowToDiscard(move)}";
    }

    private async Task<bool> IsStaleAsync(MoveRecord move, CancellationToken stop) =>
        (await RecordComparison.RunAsync(context, move, stop)).Fault is not null;

    // A current move may have fenced the old store. Only its record can finish or undo that.
    private async Task RequireStaleAsync(MoveRecord move, CancellationToken stop)
    {
        if (!await IsStaleAsync(move, stop) && !await IsStaleAsync(move with { Undo = MoveMachine.MayUndo(move.Step) }, stop))
        {
            throw new MoveException($"No store contradicts the record of the move of {move.User}, so it was kept.");
        }
    }

    // The chosen store is the first. Fences are followed, because the user may have moved on to a third store.
    private async Task<List<StoreHolding>> AskStoresAsync(MoveRecord move, string chosen, CancellationToken stop)
    {
        var holdings = new List<StoreHolding>();
        var stores = new Queue<string?>([chosen, move.From, move.To]);
        while (stores.TryDequeue(out var store))
        {
            if (store is not null && !holdings.Exists(holding => holding.Store == store))
            {
                holdings.Add(await StoreHolding.AskAsync(context, store, move.User, stop));
                stores.Enqueue(holdings[^1].RefersTo);
            }
        }

        return holdings;
    }
}
