using MailProxy.Directory;

namespace MailProxy.Moves;

/// <summary>Runs <c>mailproxy user move</c>, which begins, resumes, undoes or shows the move of one user.</summary>
internal sealed class UserMove(MoveContext context, MoveReport report)
{
    /// <returns>The exit code.</returns>
    /// <exception cref="MoveException">The request cannot be carried out, and the message tells the operator what to do.</exception>
    /// <exception cref="OperationCanceledException">The operator interrupted the command.</exception>
    public async Task<int> RunAsync(MoveRequest request, CancellationToken stop)
    {
        await context.StartAsync(stop);
        var user = await context.FindUserAsync(request.User, stop);
        var unfinished = await FindMoveAsync(user.Name, stop);
        switch (request.Kind)
        {
            case MoveRequestKind.Status:
                report.Status(unfinished, user.Name);
                return 0;
            case MoveRequestKind.Begin:
                return await BeginAsync(request, user, unfinished, stop);
            default:
                return await ResumeAsync(request, unfinished ?? throw new MoveException($"{user.Name} is not being moved."), stop);
        }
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

    private async Task<int> BeginAsync(MoveRequest request, DirectoryUser user, MoveListing? unfinished, CancellationToken stop)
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
            throw new MoveException($"{user.Name} lives at {request.To} already ({route.Detail}).");
        }

        var from = route.StoreId ?? throw new MoveException($"{user.Name} has no store to move from: {route.Detail}.");
        var to = context.RequireTarget(request.To!).Id;
        context.RequireStore(from);
        var result = await Runner(request).BeginAsync(user.Name, from, to, isPinned: pin is not null, isPlanned: false, ProgressOf(request), stop);
        report.End(user.Name, from, request.Settings.Server is { } chosen ? $"{chosen} of {to}" : to, result);
        return result.Outcome == MoveOutcome.Moved ? 0 : 1;
    }

    // A move to another server of the same store copies no mail. The only step that is reported is the wait for the proxies' confirmations.
    private Action<MoveProgress> ProgressOf(MoveRequest request) => request.Settings.Server is null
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

        return route.Store?.Servers.FirstOrDefault(known => known.Server == server || known.Address == server) is not { } found
            ? throw new MoveException(
                $"{store} has no server '{server}'. It has: {string.Join(", ", route.Store?.Servers.Select(known => $"{known.Server} ({known.Address})") ?? [])}.")
            : route.Store.Server == found.Server && route.IsPinnedToServer
            ? throw new MoveException($"The user is on {found.Server} already.") : found.Server;
    }

    private async Task<int> ResumeAsync(MoveRequest request, MoveListing unfinished, CancellationToken stop)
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

        var isAbort = request.Kind == MoveRequestKind.Abort;
        var result = await Runner(request).ResumeAsync(move, isAbort, report.Report, stop);
        report.End(move.User, move.From, move.To, result);
        return (result.Outcome == MoveOutcome.Moved) != isAbort ? 0 : 1;
    }

    private MoveRunner Runner(MoveRequest request) => new(context, request.Settings, report.CopierOutput);

    // The user's pin (per-user route) normally contains the id of the move. If somebody has changed the pin, the move is looked up in the list of all moves.
    private async Task<MoveListing?> FindMoveAsync(string user, CancellationToken stop)
    {
        var pin = await context.Moves.PinAsync(user, stop);
        return pin?.Move is { } id && await context.Moves.FindAsync(id, stop) is { } found
            ? found
            : (await context.Moves.ListAsync(stop)).FirstOrDefault(listing => listing.Move.User == user);
    }
}

/// <summary>The options of <c>mailproxy user move</c>.</summary>
/// <param name="User">The user's name or address, as the operator typed it.</param>
/// <param name="To">The new store, or null if the command does not begin a move.</param>
internal sealed record MoveRequest(string User, string? To, MoveRequestKind Kind, MoveSettings Settings);

internal enum MoveRequestKind
{
    Begin,
    Resume,
    Abort,
    Status,
}
