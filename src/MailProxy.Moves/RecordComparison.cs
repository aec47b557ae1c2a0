namespace MailProxy.Moves;

/// <summary>
/// Compares the record of an interrupted move with the user's route and both stores. The record is only a hint, because Consul or a store may have
/// been restored, and because a proxy's token can write it.
/// </summary>
internal static class RecordComparison
{
    // The user may be on hold, and must not wait long for a store that hangs.
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(15);

    /// <summary>Changes nothing. For an abort, pass the record with <see cref="MoveRecord.Undo"/>.</summary>
    public static async Task<RecordVerdict> RunAsync(MoveContext context, MoveRecord move, CancellationToken stop)
    {
        if (await FindRouteFaultAsync(context, move, stop) is { } ofRoute)
        {
            return new(Sentence(move, ofRoute), null);
        }

        // The stores know nothing of these moves. A copy command has a check of its own.
        if (move.Via is not null || move.Server is not null)
        {
            return new(null, null);
        }

        var source = await AskAsync(context, move.From, move.FromKind, move.User, stop);
        var target = await AskAsync(context, move.To, move.ToKind, move.User, stop);
        var fault = Compare(move, source.State, target.State);
        var silence = target.Silence ?? source.Silence;
        if (fault is null && move.IsForeign)
        {
            try
            {
                var mover = context.Foreign.MoverFor(context, new(null, false, default), TextWriter.Null);
                await using var connections = mover as IAsyncDisposable;
                fault = Sentence(move, await mover.FindDoubtAsync(move, stop));
            }
            catch (MoveException exception)
            {
                silence ??= exception;
            }
        }

        if (fault is not null)
        {
            fault += $" {await DescribeAsync(context, source, move.User, stop)}; {await DescribeAsync(context, target, move.User, stop)}.";
        }

        return new(fault, silence);
    }

    /// <summary>Returns a sentence if the stores cannot have come to their states by this move up to its recorded step.</summary>
    /// <param name="source">Null, as <paramref name="target"/>, for a store that has not told its state.</param>
    public static string? Compare(MoveRecord move, UserMoveState? source, UserMoveState? target)
    {
        var fault = source is null ? null : FenceFault(move, source);
        fault ??= target is null ? null : TargetFault(move, target);

        // Undoing a move removes the fence, but never after the new store has served the user.
        var needsFence = move.Step >= MoveStep.Activating && (!move.Undo || target?.ActivatedMove == move.Id);
        if (needsFence && source is { Serving: not UserServing.Fenced })
        {
            fault ??= $"{move.From} serves the user again";
        }

        return Sentence(move, fault);
    }

    /// <summary>True if two reference stores agree that this very move has ended, and that the user has not moved since.</summary>
    public static async Task<bool> IsOnlyBehindAsync(MoveContext context, MoveRecord move, CancellationToken stop)
    {
        if (move is not { Via: null, Server: null, IsForeign: false, Undo: false, Step: < MoveStep.Activating })
        {
            return false;
        }

        var source = await AskAsync(context, move.From, move.FromKind, move.User, stop);
        if (source.State is not { Serving: UserServing.Fenced })
        {
            return false;
        }

        var target = await AskAsync(context, move.To, move.ToKind, move.User, stop);
        return target.State is not null && Compare(move with { Step = MoveStep.Finishing }, source.State, target.State) is null;
    }

    /// <summary>Names the way out of a contradiction.</summary>
    public static string HowToDiscard(MoveRecord move) =>
        $"To discard the record{(MoveMachine.IsHeld(move.Step) ? " and end the hold" : "")}, name the store that has the user's current mail: "
        + $"mailproxy user move {ShellWord.Of(move.User)} STORE --discard";

    private static string? Sentence(MoveRecord move, string? fault) =>
        fault is null ? null : $"The move of {move.User} is recorded at step {MoveText.NameOf(move.Step)}, but {fault.TrimEnd('.')}.";

    // Record and pin change in one transaction, and only an operator's token can write the pin.
    private static async Task<string?> FindRouteFaultAsync(MoveContext context, MoveRecord move, CancellationToken stop)
    {
        var pin = await context.Moves.PinAsync(move.User, stop);
        if (pin?.Move == move.Id)
        {
            if (move.Step == MoveStep.Finishing || pin.Store != move.From || pin.Moving != move.To)
            {
                return $"the user's pin has an unfinished move from {pin.Store} to {pin.Moving}";
            }

            var lacksHold = !move.Undo && MoveMachine.IsHeld(move.Step) && pin.State != PinState.Held;
            return lacksHold ? "the user is not on hold" : null;
        }

        // An earlier step stops at a changed pin, and undoing leaves it alone. The last steps overwrite it, so they need the stores' word.
        var areStoresAsked = move is { Via: null, Server: null };
        if (areStoresAsked || move.Undo || move.Step < MoveStep.Activating)
        {
            return null;
        }

        var store = (await FreshRoute.FindAsync(context, move.User, stop))?.Store;
        return move.Step == MoveStep.Finishing && store == move.To ? null : $"the routes name {store ?? "no store"}, without this move";
    }

    private static string? FenceFault(MoveRecord move, UserMoveState source)
    {
        if (source.Serving != UserServing.Fenced)
        {
            return null;
        }

        if (source.Move != move.Id)
        {
            return $"{move.From} has given the user to {source.To?.Store} by another move";
        }

        return move.Step < MoveStep.Fencing ? $"{move.From} has given the user away already" : null;
    }

    private static string? TargetFault(MoveRecord move, UserMoveState target)
    {
        if (target.ActivatedMove == move.Id)
        {
            if (target.Serving == UserServing.Fenced)
            {
                return $"the user has left {move.To} again";
            }

            return move.Step < MoveStep.Activating ? $"{move.To} serves the user already" : null;
        }

        if (move.Step == MoveStep.Finishing)
        {
            return $"{move.To} does not know this move";
        }

        return target.BlocksArrival ? $"{move.To} has other mail of the user" : null;
    }

    private static async Task<Side> AskAsync(MoveContext context, string store, StoreKind kind, string user, CancellationToken stop)
    {
        if (kind != StoreKind.Reference)
        {
            return new(store, null, null);
        }

        using var timeout = new CancellationTokenSource(Patience, context.Time);
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(stop, timeout.Token);
        try
        {
            var node = context.ServerOf(store, user, null);
            return new(store, await context.Clients.AskAsync(node, client => client.GetAsync(user, limit.Token)), null);
        }
        catch (OperationCanceledException) when (!stop.IsCancellationRequested)
        {
            return new(store, null, new MoveException($"{store} did not answer within {Patience.TotalSeconds:0} s"));
        }
        catch (MoveException exception)
        {
            return new(store, null, exception);
        }
    }

    private static async Task<string> DescribeAsync(MoveContext context, Side side, string user, CancellationToken stop) =>
        side.Silence is null ? (await StoreHolding.AskAsync(context, side.Store, user, stop)).Text : $"{side.Store} does not answer";

    private sealed record Side(string Store, UserMoveState? State, MoveException? Silence);
}

/// <param name="Fault">The contradiction and what each store has, or null.</param>
/// <param name="Silence">Why a store was not compared, or null.</param>
internal sealed record RecordVerdict(string? Fault, MoveException? Silence);
