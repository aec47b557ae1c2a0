namespace MailProxy.Store.Engine.Moves;

/// <summary>The steps of a move that delete a whole copy. Each checks the user's state, asks the gate, and commits.</summary>
internal sealed class DeletingSteps(StoreParts parts, string store)
{
    private readonly CopyDisk _disk = new(parts, store);
    private readonly PreparedGates _prepared = new(parts.Time);

    /// <param name="request">Null if the request brings no proof.</param>
    public Task<DeletionResult> PurgeAsync(string user, DeletionRequest request, CancellationToken stop) =>
        RunAsync(user, view => PurgeAsync(view, request, stop), stop);

    /// <param name="only">If not null, the copy stays unless this is still its record.</param>
    public Task<DeletionResult> DropAsync(string user, string move, LiveMail source, StageRecord? only, CancellationToken stop) =>
        RunAsync(user, view => DropAsync(view, move, source, only, stop), stop);

    /// <summary>Does the slow part of an activation ahead, or refuses the move.</summary>
    public Task<DeletionResult> PrepareAsync(string user, string move, CancellationToken stop) =>
        RunAsync(user, view => PrepareAsync(view, move, stop), stop);

    public Task<DeletionResult> ActivateAsync(string user, string move, string hold, CancellationToken stop) =>
        RunAsync(user, view => ActivateAsync(view, move, hold, stop), stop);

    /// <summary>Sets all of a user's mail aside, and deletes it.</summary>
    public Task<DeletionResult> EraseAsync(string user, string move, CancellationToken stop) =>
        RunAsync(user, view => EraseAsync(view, move, stop), stop);

    public void ForgetOld() => _prepared.ForgetOld();

    private async Task<DeletionResult> RunAsync(string user, Func<UserCopyView, Task<DeletionResult>> step, CancellationToken stop)
    {
        using var view = new UserCopyView(parts, user);
        await view.SettleAsync(stop);
        try
        {
            // The gate may read for minutes, which must not occupy a thread of the pool.
            return await Task.Factory.StartNew(() => step(view), stop, TaskCreationOptions.LongRunning, TaskScheduler.Default).Unwrap();
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw StoreFaultException.From(error, "reading a copy");
        }
    }

    private async Task<DeletionResult> PurgeAsync(UserCopyView view, DeletionRequest request, CancellationToken stop)
    {
        var user = view.Own.Name;
        var terms = DeletionCases.OfPurge(ChangeMoves.FenceToPurge(user, view.Record, request.Move), request);
        var gate = new DeletionGate(user, _disk);
        if (request.IsDryRun)
        {
            return gate.Foretell(view.ListOwn(), request.Live, terms, stop);
        }

        var clearance = await gate.ClearAsync(view.ListOwn(), request.Live, terms, stop);
        await view.CommitAsync(group => ChangeMoves.Purge(group, view.Own, clearance), stop);
        return clearance.Result;
    }

    private async Task<DeletionResult> EraseAsync(UserCopyView view, string move, CancellationToken stop)
    {
        var user = view.Own.Name;
        var hold = ChangeMoves.HoldToErase(parts.Gate, user, view.Record, move);
        var clearance = await new DeletionGate(user, _disk).ClearAsync(view.ListOwn(), DeletionCases.NoProof, new(IsInDoubt: true), stop);
        await view.CommitAsync(group => ChangeMoves.Erase(group, view.Own, move, hold, clearance), stop);
        return clearance.Result;
    }

    private async Task<DeletionResult> DropAsync(UserCopyView view, string move, LiveMail source, StageRecord? only, CancellationToken stop)
    {
        var user = view.Own.Name;
        if (only is not null && view.Record.Stage != only)
        {
            throw UserCopyView.Changed();
        }

        if (ChangeMoves.StageOf(user, view.Record, move) is not { } stage)
        {
            return DeletionResult.None;
        }

        var gate = _prepared.Take(user, move) ?? new(user, _disk);
        var clearance = await gate.ClearAsync(view.ListStaged(), source, DeletionCases.OfDrop(stage, source), stop);
        await view.CommitAsync(group => ChangeMoves.DropStage(group, user, view.Staged, clearance), stop);
        return clearance.Result;
    }

    private async Task<DeletionResult> PrepareAsync(UserCopyView view, string move, CancellationToken stop)
    {
        var user = view.Own.Name;
        if (ChangeMoves.StageOf(user, view.Record, move) is null || view.ReadNames() is null)
        {
            throw ChangeMoves.NotStaged(user, move);
        }

        return (await ClearReplacedAsync(view, move, isEarly: true, stop)).Result;
    }

    private async Task<DeletionResult> ActivateAsync(UserCopyView view, string move, string hold, CancellationToken stop)
    {
        var names = view.ReadNames();
        if (!ChangeMoves.IsToActivate(view.Own, view.Record, names, move, hold))
        {
            return DeletionResult.None;
        }

        var clearance = await ClearReplacedAsync(view, move, isEarly: false, stop);
        await view.CommitAsync(group => ChangeMoves.Activate(group, view.Own, view.Staged, names!, move, clearance), stop);
        _prepared.Take(view.Own.Name, move);
        return clearance.Result;
    }

    private async Task<Clearance> ClearReplacedAsync(UserCopyView view, string move, bool isEarly, CancellationToken stop)
    {
        var user = view.Own.Name;
        var gate = _prepared.Take(user, move) ?? new(user, _disk);
        try
        {
            return await DeletionCases.ClearReplacedAsync(gate, view.Record, view.ListOwn(), view.ListStaged, isEarly, stop);
        }
        finally
        {
            // Also after a failure: the next request goes on from here.
            _prepared.Put(user, move, gate);
        }
    }
}
