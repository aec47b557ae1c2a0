namespace MailProxy.Moves;

/// <summary>
/// Carries out or undoes one move, step by step. <see cref="MoveMachine"/> has the order of the steps. Each step is recorded in Consul before it begins. If the
/// command dies, the next command can therefore continue at that step.
/// </summary>
internal sealed class MoveDriver(IMoveHandle handle, IStoreMover stores, MoveTimes times, TimeProvider time, Action<MoveProgress> progress)
{
    private readonly long _started = time.GetTimestamp();
    private long? _heldSince;
    private TimeSpan _held;
    private string _reason = "";
    private bool _isCopyLeft;
    private bool _awaitsProxies;

    public PullTurns? Turns { get; init; }

    /// <summary>Lends the move's turn to another until a task ends, or null.</summary>
    public Func<Task, Task>? LendTurn { get; init; }

    /// <summary>Deletes the old copy. A move with <see cref="MoveRecord.Purge"/> needs it.</summary>
    public Func<MoveRecord, CancellationToken, Task<PurgeResult>>? Purge { get; init; }

    /// <summary>Verifies and releases what the move has saved. Returns a sentence if a file has stayed unverified, or null.</summary>
    public Func<MoveRecord, CancellationToken, Task<string?>>? ReleaseSaved { get; init; }

    /// <exception cref="OperationCanceledException">The command was stopped. The move can be resumed.</exception>
    /// <exception cref="MoveException">At the moment, the move can neither continue nor be undone. The exception's message tells the operator what to
    /// do.</exception>
    public async Task<MoveResult> RunAsync(CancellationToken cancellationToken)
    {
        using var either = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, handle.Lost);
        try
        {
            return await RunStepsAsync(either.Token);
        }
        catch (OperationCanceledException) when (handle.Lost.IsCancellationRequested && !cancellationToken.IsCancellationRequested)
        {
            throw new MoveException(
                $"This command lost its lock on the move, because Consul did not answer for too long. Continue with 'mailproxy user move {ShellWord.Of(handle.Move.User)} --resume'.");
        }
    }

    private async Task<MoveResult> RunStepsAsync(CancellationToken cancellationToken)
    {
        using var holdLimit = new CancellationTokenSource(Timeout.InfiniteTimeSpan, time);
        var actions = MoveMachine.ResumeActions(handle.Move.Step);
        while (true)
        {
            if (handle.Move.Undo)
            {
                if (await TryUndoAsync(cancellationToken))
                {
                    return new MoveResult(MoveOutcome.Undone, _reason, _held) { IsCopyLeft = _isCopyLeft, HasMissedProxy = _awaitsProxies };
                }

                // The new store serves the user already, so the move is finished instead of undone.
                actions = MoveMachine.Actions(handle.Move.Step);
            }

            BeginHold(holdLimit);
            if (!await TryStepAsync(actions, holdLimit.Token, cancellationToken))
            {
                await WriteAsync(handle.Move with { Undo = true }, cancellationToken);
                continue;
            }

            if (handle.Move.Step == MoveStep.Finishing)
            {
                return new MoveResult(MoveOutcome.Moved, "", _held);
            }

            await WriteAsync(handle.Move with { Step = MoveMachine.Next(handle.Move.Step) }, cancellationToken);
            actions = MoveMachine.Actions(handle.Move.Step);
        }
    }

    private void BeginHold(CancellationTokenSource holdLimit)
    {
        if (MoveMachine.IsHeld(handle.Move.Step) && _heldSince is null)
        {
            _heldSince = time.GetTimestamp();
            holdLimit.CancelAfter(times.Hold);
        }
    }

    // Runs the actions of one step. Returns false if the step failed and the move can still be undone.
    private async Task<bool> TryStepAsync(IReadOnlyList<MoveAction> actions, CancellationToken holdLimit, CancellationToken cancellationToken)
    {
        if (!MoveMachine.IsUndoneOnFailure(handle.Move))
        {
            await RunWithRetriesAsync(actions, cancellationToken);
            return true;
        }

        using var either = CancellationTokenSource.CreateLinkedTokenSource(holdLimit, cancellationToken);
        try
        {
            foreach (var action in actions)
            {
                await DoAsync(action, either.Token);
            }

            return true;
        }
        catch (OperationCanceledException) when (holdLimit.IsCancellationRequested && !cancellationToken.IsCancellationRequested)
        {
            _reason = handle.Move.Step == MoveStep.Confirming
                ? $"not every proxy confirmed within {times.Hold.TotalSeconds:0} s; missing: {string.Join(", ", await handle.UnconfirmedAsync(cancellationToken))}"
                : $"the rest of the mail was not copied within {times.Hold.TotalSeconds:0} s of hold; move the user at a quieter time, or with a longer --timeout";
        }
        catch (MoveException e) when (!handle.Lost.IsCancellationRequested)
        {
            _reason = e.Message;
        }

        Report($"{_reason}; the move is undone");
        return false;
    }

    // From the step Fencing on, the old store may already refuse the user permanently. Undoing the move is then no safer than continuing it, so failed requests
    // are retried instead. After the time of --timeout, the command gives up, and the operator must resume the move.
    private async Task RunWithRetriesAsync(IReadOnlyList<MoveAction> actions, CancellationToken cancellationToken)
    {
        var began = time.GetTimestamp();
        var reported = "";
        for (var next = 0; next < actions.Count; next++)
        {
            try
            {
                await DoAsync(actions[next], cancellationToken);
            }
            catch (MoveException e) when (actions[next] == MoveAction.Purge && e.Cause == MoveCauses.SameFiles)
            {
                progress(new(handle.Move.Step, Elapsed, $"the purge at {handle.Move.From} has stopped: {e.Message}") { IsRemark = true });
            }
            catch (MoveException e) when (actions[next] == MoveAction.Purge)
            {
                var again = $"To try again: mailproxy user purge {ShellWord.Of(handle.Move.User)} --from {handle.Move.From}";
                progress(new(handle.Move.Step, Elapsed, $"the old copy at {handle.Move.From} was not deleted: {e.Message.TrimEnd('.')}. {again}") { IsRemark = true });
            }
            catch (MoveException e) when (actions[next] != MoveAction.Forget && time.GetElapsedTime(began) < times.Hold)
            {
                if (reported != e.Message)
                {
                    Report($"{e.Message}; trying again");
                    reported = e.Message;
                }

                await Task.Delay(times.Retry, time, cancellationToken);

                // The old store's hold (a pause in serving the user) may have expired in the meantime. So the step starts again from its first action.
                actions = MoveMachine.ResumeActions(handle.Move.Step);
                next = -1;
            }
        }
    }

    private async Task<bool> TryUndoAsync(CancellationToken cancellationToken)
    {
        var step = handle.Move.Step;

        // Nothing deletes what a copy command or a Dovecot has written.
        _isCopyLeft = (handle.Move.Via is not null && step >= MoveStep.Freezing) || handle.Move.ToKind == StoreKind.Dovecot;
        foreach (var action in MoveMachine.UndoActions(step))
        {
            try
            {
                if (action != MoveAction.DropCopy)
                {
                    await DoAsync(action, cancellationToken);
                }
                else if (!await stores.DropCopyAsync(handle.Move, cancellationToken))
                {
                    Report($"{handle.Move.To} serves {handle.Move.User} already, so the move is finished instead of undone. To undo it, move the user back afterwards.");
                    await WriteAsync(handle.Move with { Undo = false, Step = MoveStep.Activating }, cancellationToken);
                    return false;
                }
            }
            catch (MoveException e) when (MoveMachine.MayFailInUndo(action, step))
            {
                _isCopyLeft |= action == MoveAction.DropCopy;
                Report($"{e.Message}; this does no harm");
            }
        }

        return true;
    }

    private async Task DoAsync(MoveAction action, CancellationToken cancellationToken)
    {
        var move = handle.Move;
        switch (action)
        {
            case MoveAction.CopyAhead when move.Via is null:
                Report($"copying from {move.From} to {move.To}; {move.From} serves {move.User} meanwhile");
                await InTurnAsync(isLast: false, () => CopyAheadAsync(cancellationToken), cancellationToken);
                break;
            case MoveAction.CallProxies:
                await WaitAsync(CallProxiesAsync(cancellationToken));
                break;
            case MoveAction.AwaitProxies:
                await WaitAsync(AwaitProxiesAsync(cancellationToken));
                break;
            case MoveAction.HoldSource:
                await stores.HoldSourceAsync(move, times.Lease, cancellationToken);
                break;
            case MoveAction.CopyRest:
                Report(move.Via is null ? "copying the rest" : "the copy command is next");
                await CopyRestAsync(cancellationToken);
                break;
            case MoveAction.FenceSource:
                Report(move.HasFence ? $"{move.From} refers {move.User} to {move.To} from now on"
                    : move.Via is null ? "both stores have the same mail" : "the copy command has succeeded");
                await stores.FenceSourceAsync(move, cancellationToken);
                break;
            case MoveAction.Activate:
                Report(move.Via is null ? $"the copy becomes the mail of {move.User} at {move.To}" : "the route changes");
                await stores.ActivateAsync(move, cancellationToken);
                break;
            case MoveAction.TakeLateMail when await stores.TakeLateMailAsync(move, cancellationToken) is { } said:
                progress(new(move.Step, Elapsed, said) { IsRemark = true });
                break;
            case MoveAction.ReleaseSaved when ReleaseSaved is not null && await ReleaseSaved(move, cancellationToken) is { } problem:
                progress(new(move.Step, Elapsed, problem) { IsRemark = true });
                break;
            case MoveAction.Purge when move is { Purge: true, Via: not null }:
                Report($"the old copy stays at {move.From}: with --via, --purge deletes nothing");
                break;
            case MoveAction.Purge when move.Purge:
                Report($"deleting the old copy at {move.From}");
                var purged = await Purge!(move, cancellationToken);
                var isPlain = purged is { Brought: 0, SetAside: 0, Left.Count: 0 };
                progress(new(move.Step, Elapsed, PurgeReport.Describe(purged, isDryRun: false)) { IsRemark = !isPlain });
                break;
            case MoveAction.Unfence:
                await stores.UnfenceAsync(move, cancellationToken);
                break;
            case MoveAction.ReleaseSource:
                await stores.ReleaseSourceAsync(move, cancellationToken);
                break;
            case MoveAction.Forget or MoveAction.Restore:
                await handle.ForgetAsync(restore: action == MoveAction.Restore, cancellationToken);
                NoteHoldTime();
                Report(action == MoveAction.Restore ? $"{move.User} stays at {move.From}" : $"{move.User} lives at {move.To}");
                break;
        }
    }

    // New mail arrives while a large mailbox is copied, so the mailbox is copied again. Each round is faster than the one before, so only a little mail remains
    // for the final round. During that round, the user's logins must wait.
    private async Task CopyAheadAsync(CancellationToken cancellationToken)
    {
        for (var round = 1; round <= times.Rounds; round++)
        {
            var began = time.GetTimestamp();
            await CopyAsync(isLast: false, cancellationToken);
            if (stores.IsCaughtUp || time.GetElapsedTime(began) < times.ShortCopy)
            {
                return;
            }
        }
    }

    private Task WaitAsync(Task waiting) => waiting.IsCompleted || LendTurn is null ? waiting : LendTurn(waiting);

    private async Task CallProxiesAsync(CancellationToken cancellationToken)
    {
        var began = time.GetTimestamp();
        var (isReported, isLast) = (false, false);
        _awaitsProxies = true;
        while (await handle.AbsentAsync(isLast, cancellationToken) is { Count: > 0 } absent)
        {
            if (isLast)
            {
                throw new MoveException(RollCall.Explain(absent));
            }

            if (!isReported && time.GetElapsedTime(began) >= times.Report)
            {
                Report($"no report from {string.Join(", ", absent)} yet; {handle.Move.User} is not on hold meanwhile");
                isReported = true;
            }

            await Task.Delay(times.Look, time, cancellationToken);
            isLast = time.GetElapsedTime(began) >= times.Hold + times.Report;
        }

        _awaitsProxies = false;
    }

    private async Task AwaitProxiesAsync(CancellationToken cancellationToken)
    {
        Report($"{handle.Move.User} is on hold; sessions are ended, logins wait");
        var reported = "";
        var pause = times.FirstLook;
        _awaitsProxies = true;
        while (await handle.UnconfirmedAsync(cancellationToken) is { Count: > 0 } missing)
        {
            var text = string.Join(", ", missing);
            if (text != reported)
            {
                Report($"waiting for {text}");
                reported = text;
            }

            await Task.Delay(pause, time, cancellationToken);
            pause = pause * 2 < times.Look ? pause * 2 : times.Look;
        }

        _awaitsProxies = false;
        Report("every proxy has confirmed");
    }

    // Copies the rest of the mail, and meanwhile renews the hold, which keeps the old store from serving the user.
    private async Task CopyRestAsync(CancellationToken cancellationToken)
    {
        using var done = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var renewing = RenewHoldAsync(done.Token);
        var copying = InTurnAsync(isLast: true, () => CopyAsync(isLast: true, done.Token), done.Token);
        try
        {
            await await Task.WhenAny(copying, renewing);
            await copying;
        }
        finally
        {
            // Both tasks must end before this method returns, because the old store might serve the user again afterwards. The copying must have stopped by
            // then.
            await done.CancelAsync();
            await Task.WhenAll(copying, renewing).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private async Task RenewHoldAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            await Task.Delay(times.Lease / 3, time, cancellationToken);
            await stores.HoldSourceAsync(handle.Move, times.Lease, cancellationToken);
        }
    }

    private Task InTurnAsync(bool isLast, Func<Task> copy, CancellationToken cancellationToken) => Turns?.RunAsync(isLast, copy, cancellationToken) ?? copy();

    private Task CopyAsync(bool isLast, CancellationToken cancellationToken) =>
        stores.CopyAsync(handle.Move, isLast, copied => progress(new MoveProgress(handle.Move.Step, Elapsed, "copied", copied)), cancellationToken);

    // One Consul transaction writes the move's record and the user's pin (MoveMachine.PinOf). This is how the proxies learn of each step. The last step's pin
    // names the new store, which releases the user's waiting logins.
    private async Task WriteAsync(MoveRecord next, CancellationToken cancellationToken)
    {
        await handle.WriteAsync(next, cancellationToken);
        if (next.Step == MoveStep.Finishing)
        {
            NoteHoldTime();
        }
    }

    private void NoteHoldTime()
    {
        if (_heldSince is { } since && _held == TimeSpan.Zero)
        {
            _held = time.GetElapsedTime(since);
        }
    }

    private TimeSpan Elapsed => time.GetElapsedTime(_started);

    private void Report(string text) => progress(new MoveProgress(handle.Move.Step, Elapsed, text));
}

/// <param name="Reason">The reason why the move was undone, or empty if it was not undone.</param>
/// <param name="Held">The time for which this command made the user's logins wait.</param>
internal sealed record MoveResult(MoveOutcome Outcome, string Reason, TimeSpan Held)
{
    /// <summary>True if the move was undone, and the new store may still have mail that was copied.</summary>
    public bool IsCopyLeft { get; init; }

    /// <summary>True if the move was undone while it waited for a proxy.</summary>
    public bool HasMissedProxy { get; init; }
}

internal enum MoveOutcome
{
    Moved, // The new store serves the user.
    Undone, // The old store serves the user.
}

/// <summary>A line of output that shows the progress of the move.</summary>
/// <param name="Elapsed">The time since the command began.</param>
/// <param name="Copied">The amount of mail that the current copy has fetched, or null if this line is not about copying.</param>
internal sealed record MoveProgress(MoveStep Step, TimeSpan Elapsed, string Text, CopyProgress? Copied = null)
{
    /// <summary>True if a bulk move prints this too.</summary>
    public bool IsRemark { get; init; }
}

/// <summary>The amount of mail that the current copy has fetched.</summary>
internal readonly record struct CopyProgress(long Messages, long Octets);
