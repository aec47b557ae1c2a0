namespace MailProxy.Moves;

/// <summary>
/// The steps of a move in their order, as pure functions. Three rules hold even if a command dies at any point.
/// (1) The old store must block the user permanently (a "fence") before the new store serves the user. So two stores never serve the same user.
/// (2) The user's route changes only when the new store serves the user.
/// (3) A move can be undone only until the new store serves the user. The undo first deletes the copy of the mail, so that the new store can never serve it.
/// </summary>
internal static class MoveMachine
{
    public static IReadOnlyList<MoveAction> Actions(MoveStep step) => step switch
    {
        MoveStep.Copying => [MoveAction.CopyAhead, MoveAction.CallProxies],
        MoveStep.Confirming => [MoveAction.AwaitProxies],
        MoveStep.Freezing => [MoveAction.HoldSource, MoveAction.CopyRest],
        MoveStep.Fencing => [MoveAction.FenceSource],
        MoveStep.Activating => [MoveAction.Activate],
        MoveStep.Finishing => [MoveAction.TakeLateMail, MoveAction.ReleaseSaved, MoveAction.Purge, MoveAction.Forget],
        _ => throw new ArgumentOutOfRangeException(nameof(step)),
    };

    /// <summary>
    /// The user's pin during the move's current step. The pin is the Consul key that routes this one user, and every proxy watches it. While the pin is
    /// held, the proxies end the user's sessions and make new logins wait. When the pin names the new store, the waiting logins continue there. The logins wait
    /// in the proxy's class UserRouting, at most as long as the setting Limits:Hold allows.
    /// </summary>
    public static Pin PinOf(MoveRecord move) => move.Step switch
    {
        MoveStep.Copying => new Pin(move.From, PinState.Active, move.To, move.Id) { Server = move.FromServer },
        < MoveStep.Finishing => new Pin(move.From, PinState.Held, move.To, move.Id),
        _ => new Pin(move.To) { Server = move.Server },
    };

    /// <summary>
    /// The actions with which a later command resumes a move at this step. At <see cref="MoveStep.Fencing"/>, the rest of the mail is copied again, because the
    /// old store may have taken new mail after the last copy.
    /// </summary>
    public static IReadOnlyList<MoveAction> ResumeActions(MoveStep step) =>
        step == MoveStep.Fencing ? [.. Actions(MoveStep.Freezing), .. Actions(MoveStep.Fencing)] : Actions(step);

    /// <summary>
    /// The actions that undo a move, in this order:
    /// (1) The new store deletes its copy of the mail, so that it can never serve the user.
    /// (2) The old store ends its hold, which blocks the user for a limited time.
    /// (3) The old store removes its fence, if one was set. A fence blocks the user permanently.
    /// The hold must end first: while it lasts, a delayed request from a crashed command could set the fence again.
    /// </summary>
    public static IReadOnlyList<MoveAction> UndoActions(MoveStep step) => step switch
    {
        MoveStep.Copying or MoveStep.Confirming => [MoveAction.DropCopy, MoveAction.Restore],
        MoveStep.Freezing or MoveStep.Fencing or MoveStep.Activating => [MoveAction.DropCopy, MoveAction.ReleaseSource, MoveAction.Unfence, MoveAction.Restore],
        _ => throw new ArgumentOutOfRangeException(nameof(step), step, "the user is served by the new store already"),
    };

    public static MoveStep Next(MoveStep step) =>
        step != MoveStep.Finishing ? step + 1 : throw new ArgumentOutOfRangeException(nameof(step), step, "this is the last step");

    /// <summary>
    /// True if a move can be undone at this step. At <see cref="MoveStep.Activating"/> the new store is asked first, because it may already serve the user.
    /// </summary>
    public static bool MayUndo(MoveStep step) => step != MoveStep.Finishing;

    /// <summary>
    /// True if the undoing of a move can go on although this action has failed. Two failures are harmless:
    /// (1) The copy of the mail was not deleted, and the step is before <see cref="MoveStep.Activating"/>. The copy then only takes disk space.
    /// (2) The old store still blocks the user (a hold), and the step is before <see cref="MoveStep.Fencing"/>. The hold expires by itself.
    /// From <see cref="MoveStep.Fencing"/> on, the hold must really be ended. Otherwise a delayed request from a crashed command could make the old store block
    /// the user permanently, and nobody would undo that.
    /// </summary>
    public static bool MayFailInUndo(MoveAction action, MoveStep step) => action switch
    {
        MoveAction.DropCopy => step < MoveStep.Activating,
        MoveAction.ReleaseSource => step < MoveStep.Fencing,
        _ => false,
    };

    /// <summary>
    /// True if a failure or a timeout in the move's current step undoes the move. From the fence on, the step is retried instead. A move without a fence may
    /// copy again at <see cref="MoveStep.Fencing"/>.
    /// </summary>
    public static bool IsUndoneOnFailure(MoveRecord move) => move.Step < (move.HasFence ? MoveStep.Fencing : MoveStep.Activating);

    public static bool IsHeld(MoveStep step) => step is > MoveStep.Copying and < MoveStep.Finishing;
}

/// <summary>The steps of a move. Each step is recorded in Consul before it begins.</summary>
internal enum MoveStep
{
    Copying, // The old store serves the user while most of the mail is copied.
    Confirming, // The user's logins wait. Every proxy ends the user's sessions and confirms this.
    Freezing, // The old store refuses the user for a limited time, and the rest of the mail is copied.
    Fencing, // The old store refuses the user for good and names the new store.
    Activating, // The copy becomes the user's mail at the new store.
    Finishing, // The new store serves the user and the route names it. Only cleaning up is left.
}

/// <summary>An action at a store, at the proxies or in Consul. Every action is idempotent.</summary>
internal enum MoveAction
{
    CopyAhead, // The new store copies mail while the old store serves the user.
    CallProxies, // Wait until every running proxy has shown that it follows the routes in Consul.
    AwaitProxies, // Wait until every running proxy has confirmed that the user is on hold.
    HoldSource, // The old store refuses the user for a limited time and ends the user's sessions.
    CopyRest, // The new store copies the mail that has changed since the last copy.
    FenceSource, // The old store refuses the user for good and names the new store.
    Activate, // The copy becomes the user's mail at the new store.
    TakeLateMail, // Mail that reached an old store without a fence after the last copy is appended at the new store.
    ReleaseSaved, // What the passes saved before they deleted is read at the new store, and leaves its set-aside file.
    Purge, // The old store deletes its copy of the mail, if --purge was given.
    Forget, // Delete the move's record and the proxies' confirmations.
    DropCopy, // The new store deletes its copy, which it has not used yet.
    Unfence, // The old store ends the permanent refusal that FenceSource began.
    ReleaseSource, // The old store ends the temporary refusal that HoldSource began.
    Restore, // The route names the old store again, and the move's record is deleted.
}
