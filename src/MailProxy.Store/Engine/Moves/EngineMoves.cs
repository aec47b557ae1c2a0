namespace MailProxy.Store.Engine.Moves;

/// <summary>
/// Runs the steps that move a user to or from this store. A refused step throws <see cref="StoreFaultException"/> of kind MoveConflict. A step is durable when
/// its task completes. Only a hold (a pause in serving the user) is not durable: it ends when the process ends.
/// </summary>
internal sealed class EngineMoves(StoreParts parts)
{
    /// <summary>Null if the mail is on another machine's disk.</summary>
    public long? FreeOctets => parts.Options.Engine == EngineKind.Database ? null : parts.Room.Free;

    public UserMoveState Get(string user, string store)
    {
        // A resumed move takes this state as the answer to its last step.
        parts.Committer.MustBeConfirmed();
        var record = parts.Gate.Record(user);
        var hold = record.Fence is null ? parts.Gate.Hold(user) : null;
        return new(
            user,
            store,
            record.Fence is not null ? UserServing.Fenced : hold is not null ? UserServing.Held : UserServing.Serving,
            parts.Users.Read(user, state => !state.Mailboxes.IsEmpty),
            record.Fence?.Move ?? hold?.Move,
            record.Fence?.Hold ?? hold?.Id,
            hold?.Ends,
            record.Fence?.To,
            record.Stage is { } stage ? new(stage.Move, stage.From, stage.Hold) : null,
            record.Activated);
    }

    /// <summary>Begins or renews a hold, during which the user's mail does not change. The caller must end the user's sessions.</summary>
    public Task HoldAsync(string user, string move, TimeSpan lease, CancellationToken cancellationToken)
        => parts.Committer.SubmitAsync(group => ChangeMoves.Hold(group, user, move, lease), cancellationToken);

    public Task ReleaseAsync(string user, string move, CancellationToken cancellationToken)
        => parts.Committer.SubmitAsync(group => ChangeMoves.Release(group, user, move), cancellationToken);

    public Task FenceAsync(string user, FenceRequest request, CancellationToken cancellationToken)
        => parts.Committer.SubmitAsync(group => ChangeMoves.Fence(group, user, request), cancellationToken);

    public Task UnfenceAsync(string user, string move, CancellationToken cancellationToken)
        => parts.ChangeUserAsync(user, (group, state) => ChangeMoves.Unfence(group, state, move), cancellationToken);

    public Task PurgeAsync(string user, string move, CancellationToken cancellationToken)
        => parts.ChangeUserAsync(user, (group, state) => ChangeMoves.Purge(group, state, move), cancellationToken);

    /// <summary>Begins or continues to copy a user's mail from another store.</summary>
    public async Task<StagedCopy> BeginStageAsync(string user, string move, string from, CancellationToken cancellationToken)
    {
        await parts.ChangeUserAsync(user, (group, state) => ChangeMoves.BeginStage(group, state, move, from, parts.Deliveries.Now), cancellationToken);
        return new StagedCopy(parts, user, move);
    }

    public Task DropStageAsync(string user, string move, CancellationToken cancellationToken) => parts.ChangeUserAsync(
        StagedCopy.StagedUserOf(user), (group, staged) => ChangeMoves.DropStage(group, user, staged, move), cancellationToken);

    /// <summary>
    /// Deletes the mail that a move has copied here. Returns false and deletes nothing if <paramref name="stage"/> is no longer the copy's current record.
    /// </summary>
    public Task<bool> DropStageAsync(string user, StageRecord stage, CancellationToken cancellationToken) => parts.ChangeUserAsync(
        StagedCopy.StagedUserOf(user),
        (group, staged) => group.MoveOf(user).Stage == stage && ChangeMoves.DropStage(group, user, staged, stage.Move),
        cancellationToken);

    /// <summary>Returns the copies of users' mail that no move has used for the given time. These copies may have been abandoned.</summary>
    public IReadOnlyList<(string User, StageRecord Stage)> StaleStages(TimeSpan age) =>
        [.. parts.Gate.Stages.Where(one => parts.Deliveries.Now - one.Stage.Touched >= age.TotalSeconds)];

    public async Task ActivateAsync(string user, string move, string hold, CancellationToken cancellationToken)
    {
        var staged = parts.Users.Acquire(StagedCopy.StagedUserOf(user));
        try
        {
            await parts.ChangeUserAsync(
                user,
                (group, state) =>
                {
                    // The mailbox names are written to the database only when the copy of the user's mail is complete. So null means that the copy is
                    // incomplete.
                    var names = group.Database.Get(StoreTable.Staged, Encoding.UTF8.GetBytes(user)) is { } value
                        ? JsonSerializer.Deserialize(value, StoredMoveJson.Default.StagedNames) : null;
                    return ChangeMoves.Activate(group, state, staged, names, move, hold);
                },
                cancellationToken);
        }
        finally
        {
            parts.Users.Release(staged);
        }
    }

    public UserList UserList => new(parts);

    /// <summary>Refuses new users for a limited time. When the task completes, <see cref="UserList"/> contains all users who were accepted earlier.</summary>
    public Task CloseToNewcomersAsync(string move, TimeSpan lease, CancellationToken cancellationToken)
        => parts.Committer.SubmitAsync(group => group.Gate.Newcomers.Close(move, lease), cancellationToken);

    /// <summary>Accepts new users again, unless another move is still blocking them.</summary>
    public Task OpenToNewcomersAsync(string move, CancellationToken cancellationToken)
        => parts.Committer.SubmitAsync(group => group.Gate.Newcomers.Open(move), cancellationToken);

    public UserExport Export(string user) => new(parts, user);
}
