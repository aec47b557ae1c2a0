using MailProxy.Directory;
using MailProxy.Moves.Pins;

namespace MailProxy.Moves;

/// <summary>
/// Begins, resumes or undoes the move of one user. <see cref="RunAsync"/> is the command <c>mailproxy user move</c>. Bulk moves call
/// <see cref="BeginAsync"/> and <see cref="ResumeAsync"/> for each of their users.
/// </summary>
/// <param name="copierOutput">Receives the output of the operator's <c>--via</c> command, and the names of damaged messages.</param>
internal sealed class UserMove(MoveContext context, TextWriter copierOutput)
{
    private readonly MirrorAftermath _aftermath = new(context, copierOutput);

    /// <returns>True if all that was asked for is done.</returns>
    /// <exception cref="MoveException">The request cannot be carried out, and the message tells the operator what to do.</exception>
    /// <exception cref="OperationCanceledException">The operator interrupted the command.</exception>
    public async Task<bool> RunAsync(MoveRequest request, MoveReport report, CancellationToken stop)
    {
        await context.StartAsync(stop);
        var user = await context.FindUserAsync(request.User, stop);
        var unfinished = await FindMoveAsync(user.Name, stop);
        switch (request.Kind)
        {
            case MoveRequestKind.Status:
                report.Status(unfinished, user.Name);
                return true;
            case MoveRequestKind.Begin or MoveRequestKind.DryRun:
                return await BeginCommandAsync(request, user, unfinished, report, stop);
            default:
                return await ResumeCommandAsync(request, unfinished ?? throw new MoveException($"{user.Name} is not being moved."), report, stop);
        }
    }

    /// <summary>Records a new move in Consul, and carries it out.</summary>
    /// <param name="user">The user's canonical name.</param>
    /// <param name="isPinned">True if the user already has a pin (per-user route).</param>
    /// <param name="isPlanned">True if the user's pin (per-user route) was written by a bulk move.</param>
    /// <param name="stop">Cancel this to stop the move immediately. A stopped move can be resumed later.</param>
    /// <exception cref="MoveException">The move cannot begin, or cannot continue.</exception>
    public async Task<MoveResult> BeginAsync(
        string user, string from, string to, bool isPinned, bool isPlanned, MoveSettings settings, Action<MoveProgress> progress, CancellationToken stop)
    {
        StoreNotes.RequireAccepted(context, from, to, settings.Losses);
        var move = Describe(user, from, to, settings) with { Pinned = isPinned, Planned = isPlanned };
        var stores = MoverFor(move, settings.Via, settings);
        await using var connections = stores as IAsyncDisposable;
        await RequirePasswordAtTargetAsync(move, stop);
        await _aftermath.BeforeBeginningAsync(move, settings.Hold, stop);
        await stores.CheckAsync(move, stop);
        await using var handle = await context.Moves.BeginAsync(move, stop);
        return await DriveAsync(handle, stores, settings, progress, stop);
    }

    /// <summary>Says what a move would do.</summary>
    /// <exception cref="MoveException">The move could not begin.</exception>
    public async Task<MovePreview> PreviewAsync(string user, string from, string to, MoveSettings settings, CancellationToken stop)
    {
        var move = Describe(user, from, to, settings);
        var stores = MoverFor(move, settings.Via, settings);
        await using var connections = stores as IAsyncDisposable;
        await RequirePasswordAtTargetAsync(move, stop);
        var preview = await stores.PreviewAsync(move, stop);
        foreach (var note in StoreNotes.Of(context, from, to))
        {
            preview = preview.With(note);
        }

        if (move.Server is null && await IsOfStoreAsync(user, stop))
        {
            preview = preview.With(new(MoveCauses.Login, $"The stores check the passwords, and a move copies none. The user needs one at {to}."));
        }

        return preview;
    }

    /// <summary>Takes over a move that an earlier command did not finish.</summary>
    /// <param name="isAbort">True to undo the move, false to continue it.</param>
    /// <param name="stop">Cancel this to stop the move immediately. A stopped move can be resumed later.</param>
    /// <exception cref="MoveException">Another command is working on the move, or the move cannot continue.</exception>
    public async Task<MoveResult> ResumeAsync(MoveRecord unfinished, bool isAbort, MoveSettings settings, Action<MoveProgress> progress, CancellationToken stop)
    {
        // The move's record in Consul names the --via command, but anybody who can write to Consul could change the record. So the recorded command is never
        // run, and the operator must give --via again.
        if (unfinished.Via is not null && settings.Via is null && !isAbort && !unfinished.Undo)
        {
            throw new MoveException($"A command copies the mail of this move. Give it again with --via. {MoveReport.HowToContinue(unfinished)}");
        }

        // Undoing a move copies nothing, so the command may then be empty.
        var stores = MoverFor(unfinished, unfinished.Via is null ? null : settings.Via ?? "", settings);
        await using var connections = stores as IAsyncDisposable;
        await using var handle = await context.Moves.TakeOverAsync(unfinished.Id, context.Operator, stop);
        var wanted = handle.Move with { Undo = handle.Move.Undo || (isAbort && MoveMachine.MayUndo(handle.Move.Step)) };
        void Say(string text) => progress(new(wanted.Step, TimeSpan.Zero, text));

        // This comes first, because a backup that still runs changes the mail that the next checks compare.
        var failure = await _aftermath.BeforeResumingAsync(wanted, settings.Hold, stop);
        if (context.Unattended is { } rights)
        {
            var fault = (handle.Move.Via, handle.Move.Server, handle.Move.IsForeign) != (unfinished.Via, unfinished.Server, unfinished.IsForeign)
                ? $"The record of the move of {unfinished.User} has changed."
                : await Jobs.JobRemains.CompareAsync(context, wanted, rights, stop);
            if (fault is not null)
            {
                throw new MoveException(fault);
            }
        }
        else if (await RecordComparison.IsOnlyBehindAsync(context, wanted, stop))
        {
            Say("both stores have finished this move, so only the route changes");
            wanted = wanted with { Step = MoveStep.Finishing, Purge = false };
        }
        else
        {
            var silence = await new StaleRecord(context).RefuseAsync(wanted with { Undo = wanted.Undo || failure is not null }, settings.Hold, Say, stop);
            failure ??= silence;
        }

        if (unfinished.Via is not null)
        {
            await GuardedCopy.EndLeftoversAsync(handle.Move, context.Time);
        }

        if (isAbort && !wanted.Undo)
        {
            throw new MoveException(
                $"{handle.Move.To} serves {handle.Move.User} already, so the move cannot be undone. Finish it with --resume, then move the user back to {handle.Move.From}.");
        }

        if (failure is not null)
        {
            Say($"{failure}; the move is undone");
            wanted = wanted with { Undo = true };
        }

        if (wanted != handle.Move)
        {
            await handle.WriteAsync(wanted, stop);
        }

        var result = await DriveAsync(handle, stores, settings, progress, stop);
        return failure is not null && result.Outcome == MoveOutcome.Undone ? result with { Reason = failure } : result;
    }

    /// <summary>
    /// Returns the text that the operator sees after interrupting the command. The text says how far the move has got, and how to continue it. Returns null if
    /// the user is not being moved.
    /// </summary>
    public async Task<string?> ExplainAsync(string user, CancellationToken cancellationToken) =>
        await FindMoveAsync(user, cancellationToken) is { Move: var move }
        ? $"The move of {move.User} from {move.From} to {move.To} stopped at step {MoveText.NameOf(move.Step)}; {(MoveMachine.IsHeld(move.Step) ? "logins wait" : "the user is served")}. "
            + MoveReport.HowToContinue(move)
        : null;

    private async Task<bool> BeginCommandAsync(MoveRequest request, DirectoryUser user, MoveListing? unfinished, MoveReport report, CancellationToken stop)
    {
        if (unfinished is not null)
        {
            throw MoveLedger.AlreadyMoving(unfinished);
        }

        var pin = await context.Moves.PinAsync(user.Name, stop);
        var route = context.Router.Route(user.Name, user.Home);
        if (request.Settings.Server is { } server)
        {
            request = request with { Settings = request.Settings with { Server = RequireServer(route, request.To!, server) } };
            await context.RequireUndrainedAsync(request.To!, request.Settings.Server, stop);
        }
        else if (route.StoreId == request.To && route.Outcome == RouteOutcome.Routed)
        {
            if (request.Kind == MoveRequestKind.DryRun)
            {
                throw new MoveException($"{user.Name} lives at {request.To} already ({route.Detail}).");
            }

            await new FinishedMove(context, report).ConfirmAsync(user.Name, request.To!, route.Detail, request.Settings.Purge, stop);
            return true;
        }

        var from = route.StoreId ?? throw new MoveException($"{user.Name} has no store to move from: {route.Detail}.");
        var to = context.RequireTarget(request.To!).Id;
        context.RequireStore(from);
        var notes = from == to ? [] : await StoreNotes.OfSourceAsync(context, from, [user.Name], stop);
        if (request.Kind == MoveRequestKind.DryRun)
        {
            var preview = await PreviewAsync(user.Name, from, to, request.Settings, stop);
            report.Preview(notes.Aggregate(preview, (all, note) => all.With(note)));
            return true;
        }

        StoreNotes.RequireAccepted(context, from, to, request.Settings.Losses);
        foreach (var note in notes.Concat(StoreNotes.Of(context, from, to)))
        {
            await copierOutput.WriteLineAsync(note.Text);
        }

        var result = await BeginAsync(
            user.Name, from, to, isPinned: pin is not null, isPlanned: false, request.Settings, ProgressOf(request.Settings.Server, report), stop);
        await RetirePinAsync(user.Name, to, result.Outcome == MoveOutcome.Moved && request.Settings.Server is null, stop);
        report.End(user.Name, from, request.Settings.Server is { } chosen ? $"{chosen} of {to}" : to, result);
        return result.Outcome == MoveOutcome.Moved;
    }

    // A move to another server of the same store copies no mail. The only step that is reported is the wait for the proxies' confirmations.
    private static Action<MoveProgress> ProgressOf(string? server, MoveReport report) => server is null
        ? report.Report
        : progress =>
        {
            if (progress.Step == MoveStep.Confirming)
            {
                report.Report(progress);
            }
        };

    private static string RequireServer(RouteDecision route, string store, string server)
    {
        if (route.StoreId != store)
        {
            throw new MoveException($"The user lives at {route.StoreId ?? "no store"}, not at {store}. --server moves a user within one store only.");
        }

        var found = route.Store?.Servers.FirstOrDefault(known => known.Server == server || known.Address == server) ?? throw new MoveException(
            $"{store} has no server '{server}'. It has: {string.Join(", ", route.Store?.Servers.Select(known => $"{known.Server} ({known.Address})") ?? [])}.");
        if (route.Store!.Server == found.Server && route.IsPinnedToServer)
        {
            throw new MoveException($"The user is on {found.Server} already.");
        }

        return found.Server;
    }

    private async Task<bool> ResumeCommandAsync(MoveRequest request, MoveListing unfinished, MoveReport report, CancellationToken stop)
    {
        var move = unfinished.Move;
        if (move.Via is null && request.Settings.Via is not null)
        {
            throw new MoveException("The stores copy the mail of this move: leave --via out.");
        }

        if (unfinished.IsDriven)
        {
            report.Report(
                new MoveProgress(move.Step, TimeSpan.Zero, $"another command, of {move.Operator}, has locked this move; waiting for its lock to end"));
        }

        if (request.Kind == MoveRequestKind.Discard)
        {
            await new StaleRecord(context).DiscardAsync(move, request.To!, report, stop);
            return true;
        }

        var isAbort = request.Kind == MoveRequestKind.Abort;
        var result = await ResumeAsync(move, isAbort, request.Settings, ProgressOf(move.Server, report), stop);
        await RetirePinAsync(move.User, move.To, result.Outcome == MoveOutcome.Moved && move.Server is null, stop);
        report.End(move.User, move.From, move.Server is { } server ? $"{server} of {move.To}" : move.To, result);
        return result.Outcome == (isAbort ? MoveOutcome.Undone : MoveOutcome.Moved);
    }

    // The move is complete, whatever becomes of its pin.
    private async Task RetirePinAsync(string user, string store, bool hasMoved, CancellationToken stop)
    {
        if (!hasMoved || context.PinTools.Homes is null)
        {
            return;
        }

        await using var retirement = new PinRetirement(context, copierOutput.WriteLine) { Patience = TimeSpan.FromSeconds(8), Guard = RequireNoPlanAsync };
        retirement.Add(new(user, store, MayWrite: true) { WantsHome = true });
        try
        {
            await copierOutput.WriteLineAsync(string.Join(' ', await retirement.EndAsync(stop)));
        }
        catch (OperationCanceledException)
        {
            await copierOutput.WriteLineAsync("Interrupted. The user has moved, and the pin may have stayed.");
        }
    }

    // A plan has listed its users, and learns only by their pins that they have moved since.
    private async Task RequireNoPlanAsync(CancellationToken stop)
    {
        if ((await context.Routes.Plans.ListAsync(stop)).FirstOrDefault(listing => listing.IsDriven) is { Plan.Id: var plan })
        {
            throw new MoveException($"the plan {plan} runs");
        }
    }

    private async Task<MoveResult> DriveAsync(
        IMoveHandle handle, IStoreMover stores, MoveSettings settings, Action<MoveProgress> progress, CancellationToken stop)
    {
        stores.UseLock(cancel => RequireLockAsync(handle, cancel));
        var driver = new MoveDriver(handle, stores, new MoveTimes { Hold = settings.Hold }, context.Time, progress)
        {
            Turns = settings.Turns,

            // Between reference stores, the new store's turns limit the work.
            LendTurn = handle.Move.IsForeign && settings.Work is { } work ? work.LendAsync : null,
            Purge = new UserPurge(context, copierOutput).RunAsync,
            ReleaseSaved = _aftermath.AfterSwitchingAsync,
        };
        var result = await driver.RunAsync(stop);
        if (result.Outcome == MoveOutcome.Undone)
        {
            await _aftermath.AfterUndoingAsync(handle.Move, stop);
        }

        return result;
    }

    private async Task RequireLockAsync(IMoveHandle handle, CancellationToken stop)
    {
        var move = handle.Move;
        if (!await HasRouteAsync(move, stop))
        {
            throw new MoveException($"the pin of {move.User} was changed during the move. See: mailproxy route {ShellWord.Of(move.User)}");
        }

        await handle.RequireLockAsync(stop);
    }

    private async Task<bool> HasRouteAsync(MoveRecord move, CancellationToken stop)
    {
        var pin = await context.Moves.PinAsync(move.User, stop);
        if (pin?.Move is { } id)
        {
            return id == move.Id && pin.Store == move.From;
        }

        // The pin of the last step names no move. And a move whose pin was changed can be undone, if the user is still at the old store.
        var route = await FreshRoute.ReadAsync(context, move.User, stop);
        return move.Step == MoveStep.Finishing ? route.Store == move.To : move.Undo && route.Store == move.From;
    }

    private async Task<bool> IsOfStoreAsync(string user, CancellationToken stop) =>
        context.AsksStores && await context.RereadAsync(user, stop) is { IsOfStore: true };

    private async Task RequirePasswordAtTargetAsync(MoveRecord move, CancellationToken stop)
    {
        if (move is { Via: null, Server: null, ToKind: StoreKind.Reference } && await IsOfStoreAsync(move.User, stop))
        {
            throw new MoveException(
                $"{move.User} could not log in at {move.To}: the stores check this user's password, and a reference store has none. "
                + "Add the user to a directory first.")
            {
                Cause = MoveCauses.Login,
            };
        }
    }

    private MoveRecord Describe(string user, string from, string to, MoveSettings settings)
    {
        var isBuiltIn = settings is { Via: null, Server: null };
        return new(Guid.NewGuid().ToString("N"), user, from, to, MoveStep.Copying, context.Time.GetUtcNow(), context.Operator)
        {
            Via = settings.Via,
            Purge = settings.Purge,
            Server = settings.Server,
            ToKind = isBuiltIn ? StoreKinds.OfTarget(context.ServerOf(to, user, null)) : default,
            FromKind = isBuiltIn ? StoreKinds.Of(context.ServerOf(from, user, null)) : default,
        };
    }

    private IStoreMover MoverFor(MoveRecord move, string? via, MoveSettings settings) =>
        settings.SkipDamaged && (move.Purge || via is not null)
            ? throw new MoveException("--skip-damaged goes neither with --via, nor with --purge, which would delete what is left of the damaged messages.")
        : move.Server is not null ? new NoMover()
        : via is not null ? new CommandMover(via, context, settings.Losses, copierOutput)
        : move.IsForeign ? context.Foreign.MoverFor(context, settings, copierOutput)
        : new StoreApiMover(context.Clients, context.NodeOf, settings.SkipDamaged, copierOutput)
        {
            WaitsBy = settings.Turns is null ? null : context.Time,
            SetAside = new(context),
        };

    // The user's pin (per-user route) normally contains the id of the move. If somebody has changed the pin, the move is looked up in the list of all moves.
    private async Task<MoveListing?> FindMoveAsync(string user, CancellationToken stop)
    {
        var pin = await context.Moves.PinAsync(user, stop);
        return pin?.Move is { } id && await context.Moves.FindAsync(id, stop) is { } found
            ? found
            : (await context.Moves.ListAsync(stop)).FirstOrDefault(listing => listing.Move.User == user);
    }
}
