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
        var hasMailboxes = parts.Users.Read(user, own => !own.Mailboxes.IsEmpty);
        var state = new UserMoveState(
            user,
            store,
            record.Fence is not null ? UserServing.Fenced : hold is not null ? UserServing.Held : UserServing.Serving,
            hasMailboxes,
            record.Fence?.Move ?? hold?.Move,
            record.Fence?.Hold ?? hold?.Id,
            hold?.Ends,
            record.Fence?.To,
            record.Stage is { } stage ? new(stage.Move, stage.From, stage.Hold, stage.HasGaps) : null,
            record.Activated);
        var quota = parts.Quotas.LimitOf(user);
        return state with
        {
            HasOnlyEmptyMailboxes = hasMailboxes && Holdings.IsEmpty(user),
            QuotaMessages = quota.Messages,
            QuotaOctets = quota.Octets,
        };
    }

    /// <summary>Begins or renews a hold, during which the user's mail does not change. The caller must end the user's sessions.</summary>
    public Task HoldAsync(string user, string move, TimeSpan lease, CancellationToken cancellationToken)
        => parts.Committer.SubmitAsync(group => ChangeMoves.Hold(group, user, move, lease), cancellationToken);

    public Task ReleaseAsync(string user, string move, CancellationToken cancellationToken)
        => parts.Committer.SubmitAsync(group => ChangeMoves.Release(group, user, move), cancellationToken);

    public Task FenceAsync(string user, FenceRequest request, CancellationToken cancellationToken)
        => parts.Committer.SubmitAsync(group => ChangeMoves.Fence(group, user, request, parts.Time.GetUtcNow()), cancellationToken);

    public Task UnfenceAsync(string user, string move, CancellationToken cancellationToken, bool evenIfPurged = false)
        => parts.ChangeUserAsync(user, (group, state) => ChangeMoves.Unfence(group, state, move, evenIfPurged), cancellationToken);

    public Task NoteMergedAsync(string user, InboxCounters into, CancellationToken stop)
        => parts.Committer.SubmitAsync(group => ChangeMoves.NoteMerged(group, user, into), stop);

    /// <summary>Begins or continues to copy a user's mail from another store.</summary>
    public async Task<StagedCopy> BeginStageAsync(string user, string move, string from, string store, CancellationToken cancellationToken)
    {
        await parts.ChangeUserAsync(user, (group, state) => ChangeMoves.BeginStage(group, state, move, from, parts.Deliveries.Now), cancellationToken);
        return new StagedCopy(parts, user, move, new CopyDisk(parts, store));
    }

    /// <summary>Returns the copies of users' mail that no move has used for the given time. These copies may have been abandoned.</summary>
    public IReadOnlyList<(string User, StageRecord Stage)> StaleStages(TimeSpan age) =>
        [.. parts.Gate.Stages.Where(one => parts.Deliveries.Now - one.Stage.Touched >= age.TotalSeconds)];

    public KeptCopies CopiesOf(string user)
    {
        using var view = new UserCopyView(parts, user);
        var hasStagedMail = view.ReadNames()?.Scripts is { Texts.IsEmpty: false }
            || view.Staged.Mailboxes.Values.Any(node => parts.Database.ReadMessages(node.Mailbox!.Id, most: 1).Count > 0);
        var copies = new KeptCopies(null, hasStagedMail)
        {
            IsMaildirBehind = parts.Database.Get(StoreTable.Unwritten, Encoding.UTF8.GetBytes(user)) is not null,
            HasMaildirs = parts.Engine.Kind == EngineKind.Maildir,
        };
        if (view.Record.Fence is not { } fence || !UserList.HasAnything(user))
        {
            return copies;
        }

        var (messages, octets) = UserList.Weigh(user);
        return copies with { Old = new(fence.Time, messages, octets) };
    }

    public UserList UserList => new(parts);

    public Holdings Holdings => new(parts);

    /// <summary>Refuses new users for a limited time. When the task completes, <see cref="UserList"/> contains all users who were accepted earlier.</summary>
    public Task CloseToNewcomersAsync(string move, TimeSpan lease, CancellationToken cancellationToken)
        => parts.Committer.SubmitAsync(group => group.Gate.Newcomers.Close(move, lease), cancellationToken);

    /// <summary>Accepts new users again, unless another move is still blocking them.</summary>
    public Task OpenToNewcomersAsync(string move, CancellationToken cancellationToken)
        => parts.Committer.SubmitAsync(group => group.Gate.Newcomers.Open(move), cancellationToken);

    public UserExport Export(string user) => new(parts, user);
}
