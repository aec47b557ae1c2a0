using MailProxy.Moves.Stores;

namespace MailProxy.Moves;

/// <summary>Moves one user, or resumes a move that an earlier command did not finish. Bulk moves use this class for each of their users.</summary>
/// <param name="copierOutput">Receives the output of the operator's <c>--via</c> command.</param>
internal sealed class MoveRunner(MoveContext context, MoveSettings settings, TextWriter copierOutput)
{
    /// <param name="user">The user's canonical name.</param>
    /// <param name="isPinned">True if the user already has a pin (per-user route).</param>
    /// <param name="isPlanned">True if the user's pin (per-user route) was written by a bulk move.</param>
    /// <param name="stop">Cancel this to stop the move immediately. A stopped move can be resumed later.</param>
    /// <exception cref="MoveException">The move cannot begin, or cannot continue.</exception>
    public async Task<MoveResult> BeginAsync(
        string user, string from, string to, bool isPinned, bool isPlanned, Action<MoveProgress> progress, CancellationToken stop)
    {
        var move = new MoveRecord(Guid.NewGuid().ToString("N"), user, from, to, MoveStep.Copying, context.Time.GetUtcNow(), Terminal.Operator)
        {
            Via = settings.Via,
            Pinned = isPinned,
            Planned = isPlanned,
            Purge = settings.Purge,
            Server = settings.Server,
        };
        var stores = MoverFor(settings.Via, settings.Server);
        await stores.CheckAsync(move, stop);
        await using var handle = await context.Moves.BeginAsync(move, stop);
        return await DriveAsync(handle, stores, progress, stop);
    }

    /// <param name="isAbort">True to undo the move, false to continue it.</param>
    /// <param name="stop">Cancel this to stop the move immediately. A stopped move can be resumed later.</param>
    /// <exception cref="MoveException">Another command is working on the move, or the move cannot continue.</exception>
    public async Task<MoveResult> ResumeAsync(MoveRecord unfinished, bool isAbort, Action<MoveProgress> progress, CancellationToken stop)
    {
        // The move's record in Consul names the --via command, but anybody who can write to Consul could change the record. So the recorded command is never
        // run, and the operator must give --via again.
        if (unfinished.Via is not null && settings.Via is null && !isAbort && !unfinished.Undo)
        {
            throw new MoveException($"A command copies the mail of this move. Give it again with --via. {MoveReport.HowToContinue(unfinished)}");
        }

        var stores = MoverFor(unfinished.Via is null ? null : settings.Via ?? "", unfinished.Server);
        await using var handle = await context.Moves.TakeOverAsync(unfinished.Id, Terminal.Operator, stop);
        if (isAbort && !handle.Move.Undo)
        {
            if (!MoveMachine.MayUndo(handle.Move.Step))
            {
                throw new MoveException(
                    $"{handle.Move.To} serves {handle.Move.User} already, so the move cannot be undone. Finish it with --resume, then move the user back to {handle.Move.From}.");
            }

            await handle.WriteAsync(handle.Move with { Undo = true }, stop);
        }

        return await DriveAsync(handle, stores, progress, stop);
    }

    private Task<MoveResult> DriveAsync(IMoveHandle handle, IStoreMover stores, Action<MoveProgress> progress, CancellationToken stop) =>
        new MoveDriver(handle, stores, new MoveTimes { Hold = settings.Hold }, context.Time, progress).RunAsync(stop);

    private IStoreMover MoverFor(string? via, string? server) =>
        server is not null ? new NoMover() : via is null ? new StoreApiMover(context.Clients, context.NodeOf) : new CommandMover(via, copierOutput);
}

/// <param name="Via">The command that copies the mail, or null if the stores copy it themselves.</param>
/// <param name="Purge">True if the old store deletes its copy of the mail at the end of the move.</param>
/// <param name="Hold">The longest time that the move is allowed to make the user's logins wait. If the move needs longer, it is undone.</param>
/// <param name="Server">The user's new server, if the user moves between two servers of one store. Null if the user moves to another store.</param>
internal sealed record MoveSettings(string? Via, bool Purge, TimeSpan Hold, string? Server = null);
