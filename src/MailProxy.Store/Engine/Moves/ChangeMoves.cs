using MailProxy.Store.Engine.Filters;

namespace MailProxy.Store.Engine.Moves;

/// <summary>
/// The steps of a user's move to or from this store. The committer's thread runs each step, so nothing else can change the user's mail during a step. Each step
/// is idempotent.
/// </summary>
internal static class ChangeMoves
{
    public static bool Hold(CommitGroup group, string user, string move, TimeSpan lease)
    {
        var record = group.MoveOf(user);
        if (record.Fence is { } fence)
        {
            // The user has already moved away, so there is no need to pause service. The request must belong to the move that took the user away, or it is
            // refused.
            MustBeSameMove(user, "fenced", fence.Move, move);
            return false;
        }

        if (record.Stage is { } stage)
        {
            throw Conflict($"{user} is not served here yet: move '{stage.Move}' is bringing the mail. Finish or abort that one first.");
        }

        var hold = group.Gate.Hold(user);
        if (hold is not null)
        {
            MustBeSameMove(user, "held", hold.Move, move);
        }

        // A hold (a pause in serving the user) keeps its id when it is renewed. After a hold has expired, the store may have served the user, so the next hold
        // gets a new id.
        group.Gate.SetHold(user, move, hold?.Id ?? Guid.NewGuid().ToString("N"), lease);
        return true;
    }

    public static bool Release(CommitGroup group, string user, string move)
    {
        if (group.Gate.Hold(user) is not { } hold)
        {
            return false;
        }

        MustBeSameMove(user, "held", hold.Move, move);
        group.Gate.EndHold(user);
        return true;
    }

    /// <summary>
    /// Records that another store has the user's mail, so that this store refuses the user. The hold (a pause in serving the user) during which the mail was
    /// copied must still be in force. Otherwise, new mail could have arrived that the copy lacks.
    /// </summary>
    public static bool Fence(CommitGroup group, string user, FenceRequest request, DateTimeOffset now)
    {
        var record = group.MoveOf(user);
        if (record.Fence is { } fence)
        {
            return fence.Move == request.Move && fence.Hold == request.Hold ? false : throw OtherMove(user, "fenced", fence.Move);
        }

        var hold = group.Gate.Hold(user);
        if (hold is null || hold.Move != request.Move || hold.Id != request.Hold)
        {
            throw Conflict($"{user} is not held by hold '{request.Hold}' any more, so the copy may miss mail: hold and pull once more, then fence.");
        }

        group.SetMove(user, record with { Fence = new(request.Move, request.Hold, request.To, Time: now, HasGaps: request.HasGaps) });
        return true;
    }

    /// <summary>Undoes <see cref="Fence"/>: this store serves the user again at once.</summary>
    /// <param name="evenIfPurged">True if an operator wants the user served with an empty mailbox.</param>
    public static bool Unfence(CommitGroup group, UserState user, string move, bool evenIfPurged)
    {
        var record = group.MoveOf(user.Name);
        if (record.Fence is not { } fence)
        {
            return false;
        }

        MustBeSameMove(user.Name, "fenced", fence.Move, move);
        if (user.PendingMailboxes.IsEmpty && fence.IsPurged && !evenIfPurged)
        {
            throw Conflict($"The mail that {user.Name} left here has been removed: there is nothing to go back to.");
        }

        if (record.Stage is { } stage)
        {
            throw Conflict($"Move '{stage.Move}' is bringing {user.Name} back here: abort that one first.");
        }

        group.SetMove(user.Name, record with { Fence = null });
        return true;
    }

    /// <summary>Records that another mailbox has got all of the old copy.</summary>
    public static bool NoteMerged(CommitGroup group, string user, InboxCounters into)
    {
        var record = group.MoveOf(user);
        var fence = record.Fence ?? throw Conflict($"{user} has not left this store, so the mail here is no old copy.");
        group.SetMove(user, record with { Fence = fence with { MergedInto = into } });
        return true;
    }

    /// <summary>Returns the id of the fence or hold under which the user's mail cannot change. Throws if there is none.</summary>
    public static string HoldToErase(MoveGate gate, string user, StoredMove record, string move)
    {
        if (record.Stage is { } stage)
        {
            throw Conflict($"{user} has a staged copy of move '{stage.Move}': drop that first.");
        }

        if (record.Fence is { } fence)
        {
            return fence.Hold;
        }

        var hold = gate.Hold(user);
        return hold?.Move == move ? hold.Id : throw Conflict($"{user} is not held by '{move}'. Nothing was removed.");
    }

    /// <summary>Deletes all of a user's mail, and forgets the user's moves.</summary>
    /// <param name="hold">From <see cref="HoldToErase"/>, before the mail was listed.</param>
    public static void Erase(CommitGroup group, UserState user, string move, string hold, Clearance clearance)
    {
        if (HoldToErase(group.Gate, user.Name, group.MoveOf(user.Name), move) != hold)
        {
            throw UserCopyView.Changed();
        }

        CopyRemoval.RemoveOld(group, user, clearance, scripts: null);
        group.SetMove(user.Name, StoredMove.None);
        FilterRows.WriteAnswered(group, user.Name, null);
        FilterRows.WriteUidls(group, user.Name, null);
    }

    /// <summary>Throws unless this move has taken the user away.</summary>
    public static ForwardingRecord FenceToPurge(string user, StoredMove record, string move)
    {
        if (record.Fence is not { } fence)
        {
            throw Conflict($"{user} has not left this store, so nothing is left behind. Nothing was removed.");
        }

        MustBeSameMove(user, "fenced", fence.Move, move);
        return fence;
    }

    /// <summary>Deletes the old mail of a user who has moved away. The store continues to refuse the user.</summary>
    public static void Purge(CommitGroup group, UserState user, Clearance clearance)
    {
        var record = group.MoveOf(user.Name);
        CopyRemoval.RemoveOld(group, user, clearance, scripts: null);
        group.SetMove(user.Name, record with { Fence = record.Fence! with { IsPurged = true } });
        FilterRows.WriteAnswered(group, user.Name, null);
        FilterRows.WriteUidls(group, user.Name, null);
    }

    /// <summary>
    /// Begins to copy a user's mail from another store, or continues the copy that the same move has begun. The copy counts as incomplete until all mail has
    /// been fetched.
    /// </summary>
    public static bool BeginStage(CommitGroup group, UserState user, string move, string from, long now)
    {
        var record = group.MoveOf(user.Name);
        if (record.Stage is { } stage)
        {
            MustBeSameMove(user.Name, "staged", stage.Move, move);
        }

        if (record.Activated == move && record.Fence is null)
        {
            throw Conflict($"Move '{move}' has brought {user.Name} here already.");
        }

        // While there is a staged copy, the user's own mailboxes cannot change.
        if (record is { Fence: null, Stage: null } && (HasMail(group, user) || group.Gate.Hold(user.Name) is not null))
        {
            throw Conflict(
                $"{user.Name} has mail here that no finished move left behind: this store may be serving the user, or mail was delivered to it by mistake. "
                + "'mailproxy locate USER' tells which, and what to do.");
        }

        var begun = record.Stage ?? new(move, from, null);
        group.SetMove(user.Name, record with { Stage = begun with { From = from, Hold = null, Touched = now } });
        return true;
    }

    /// <summary>Records the id of the store from which the mail is copied. Throws if an earlier part of the copy came from another store.</summary>
    public static bool BindStage(CommitGroup group, string user, ExportHead head)
    {
        var record = group.MoveOf(user);
        var stage = record.Stage!;
        if (stage.Source is null)
        {
            stage = stage with { Source = head.Store, Run = head.Run };
        }

        if (stage.Source != head.Store)
        {
            throw Conflict(
                $"The staged copy of {user} of move '{stage.Move}' comes from {stage.Source}, but the store at {stage.From} is {head.Store}: give the right address, or drop the staged copy first.");
        }

        stage = stage with { SourceActivated = head.ActivatedMove };
        if (stage != record.Stage)
        {
            group.SetMove(user, record with { Stage = stage });
        }

        return true;
    }

    /// <summary>Throws if the copy of the user's mail was deleted or activated while mail was being fetched for it.</summary>
    public static void MustBeStaged(StoredMove record, string user, string move)
    {
        if (record.Stage?.Move != move)
        {
            throw Conflict($"The staged copy of {user} was dropped or activated meanwhile.");
        }
    }

    /// <summary>Returns null if there is no staged copy. Throws if it is another move's.</summary>
    public static StageRecord? StageOf(string user, StoredMove record, string move)
    {
        if (record.Stage is { } stage)
        {
            MustBeSameMove(user, "staged", stage.Move, move);
        }

        return record.Stage;
    }

    public static void DropStage(CommitGroup group, string user, UserState staged, Clearance clearance)
    {
        CopyRemoval.RemoveStaged(group, user, staged, clearance);
        group.SetMove(user, group.MoveOf(user) with { Stage = null });
    }

    /// <summary>Returns false if the copy is activated already. Throws if it cannot be. Any thread may call this.</summary>
    public static bool IsToActivate(UserState user, StoredMove record, StagedNames? names, string move, string hold)
    {
        if (StageOf(user.Name, record, move) is not { } stage)
        {
            return record.Activated == move && record.Fence is null ? false : throw NotStaged(user.Name, move);
        }

        if (stage.Hold is null || stage.Hold != hold || names is null)
        {
            throw Conflict($"The staged copy of {user.Name} is not complete under hold '{hold}': pull once more while the source is held or fenced.");
        }

        return true;
    }

    /// <summary>Starts to use the copied mail as the user's mail. Deletes old mail that stayed here when the user moved away earlier.</summary>
    public static void Activate(CommitGroup group, UserState user, UserState staged, StagedNames names, string move, Clearance old)
    {
        CopyRemoval.RemoveOld(group, user, old, names.Scripts);
        foreach (var name in names.Names)
        {
            var mailbox = name.Source == 0 ? null : staged.PendingMailboxes[StagedCopy.NameOf(name.Source)].Mailbox;
            user.SetPending(name.Name, new(name.SpecialUse, mailbox));
        }

        foreach (var name in names.Subscriptions)
        {
            user.SubscribePending(name, isSubscribed: true);
        }

        CopyRemoval.ForgetActivated(group, user.Name, staged);
        FilterRows.WriteAnswered(group, user.Name, names.Answered);
        FilterRows.WriteUidls(group, user.Name, names.Uidls);
        group.RaiseUidValidity(names.LastUidValidity);
        group.SetMove(user.Name, new(null, null, move));
    }

    public static StoreFaultException NotStaged(string user, string move) =>
        Conflict($"There is no staged copy of {user} of move '{move}': pull first.");

    // One login creates empty mailboxes. They are no mail.
    private static bool HasMail(CommitGroup group, UserState user) => group.Filters.ReadScripts(user.Name) is not null
        || user.PendingMailboxes.Values.Any(node => node.Mailbox?.CountPending(group).Messages > 0);

    private static StoreFaultException Conflict(string sentence) => new(StoreFaultKind.MoveConflict, sentence);

    private static StoreFaultException OtherMove(string user, string state, string move) =>
        Conflict($"{user} is {state} by another move, '{move}': finish or abort that one first.");

    private static void MustBeSameMove(string user, string state, string present, string requested)
    {
        if (present != requested)
        {
            throw OtherMove(user, state, present);
        }
    }
}
