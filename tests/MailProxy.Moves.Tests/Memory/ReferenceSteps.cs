using System.Diagnostics.CodeAnalysis;
using MailProxy.Moves.ForeignStores;

namespace MailProxy.Moves.Tests.Memory;

/// <summary>The rules of the real store's <c>ChangeMoves</c>. A refusal is a <see cref="StoreMoveException"/>.</summary>
internal sealed class ReferenceSteps(MemoryReferenceStore store)
{
    private readonly Dictionary<string, Lease> _holds = [];

    private MemoryDisk Disk => store.Disk;

    public static void RequireValid([DoesNotReturnIf(false)] bool isValid, string what)
    {
        if (!isValid)
        {
            throw new StoreMoveException(HttpStatusCode.BadRequest, $"Not valid: {what}.");
        }
    }

    public static string Checked(string? move)
    {
        RequireValid(move is { Length: > 0 and <= 64 }, "the move");
        RequireValid(move.All(letter => char.IsAsciiLetterOrDigit(letter) || letter is '.' or '_' or '-'), "the move");
        return move;
    }

    public DateTimeOffset EndOf(int leaseSeconds)
    {
        RequireValid(leaseSeconds is >= 1 and <= 600, "the lease");
        return store.Network.Time.GetUtcNow().AddSeconds(leaseSeconds);
    }

    public UserMoveState State(string user)
    {
        var stored = Disk[user];
        var staged = stored.Stage is { } stage ? new StagedMail(stage.Move, stage.From, stage.Hold, stage.HasGaps) : null;
        var state = new UserMoveState(
            user, store.Id, UserServing.Serving, !stored.Folders.IsEmpty, null, null, null, null, staged, stored.Activated)
        {
            HasOnlyEmptyMailboxes = !stored.Folders.IsEmpty && store.Gate.HoldingOf(user).Own!.IsEmpty,
        };
        if (stored.Fence is { } fence)
        {
            return state with { Serving = UserServing.Fenced, Move = fence.Move, Hold = fence.Hold, To = fence.To };
        }

        if (HoldOf(user) is { } hold)
        {
            return state with { Serving = UserServing.Held, Move = hold.Move, Hold = hold.Id, LeaseEnds = hold.Ends };
        }

        return state;
    }

    public UserMoveState State(string user, DeletionResult result) =>
        State(user) with { SetAside = result.Files.Count == 0 ? null : result.Files };

    public UserMoveState Hold(string user, HoldRequest request)
    {
        var ends = EndOf(request.LeaseSeconds);
        RequireNoOther(State(user).Move, Checked(request.Move));
        if (Disk[user].Fence is null)
        {
            Require(Disk[user].Stage is null, "The user is not served here yet.");
            _holds[user] = new(request.Move, HoldOf(user)?.Id ?? $"hold{store.Network.NextNumber()}", ends);
        }

        store.EndSessions(user);
        return State(user);
    }

    public UserMoveState Release(string user, string move)
    {
        RequireNoOther(HoldOf(user)?.Move, move);
        _holds.Remove(user);
        return State(user);
    }

    public UserMoveState Fence(string user, FenceRequest request)
    {
        RequireValid(request.Hold is { Length: > 0 } && request.To.Store != store.Id, "the hold or the target");
        var state = State(user);
        Require(state.Move == Checked(request.Move) && state.Hold == request.Hold, "The user is not held by this hold.");
        if (state.Serving == UserServing.Fenced)
        {
            return state;
        }

        _holds.Remove(user);
        var time = store.Network.Time.GetUtcNow();
        return Write(user, Disk[user] with { Fence = new(request.Move, request.Hold, request.To, false, time, request.HasGaps) });
    }

    public UserMoveState Unfence(string user, string move, bool evenIfPurged)
    {
        if (Disk[user].Fence is { } fence)
        {
            RequireNoOther(fence.Move, move);
            Require(!fence.IsPurged || evenIfPurged, "The mail has been removed.");
            Require(Disk[user].Stage is null, "A move is bringing the user back.");
        }

        return Write(user, Disk[user] with { Fence = null });
    }

    public DeletionResult Purge(string user, string move, DeletionRequest request)
    {
        var old = Disk[user];
        Require(old.Fence is not null, "The user has not left this store.");
        RequireNoOther(old.Fence.Move, move);
        var result = store.Gate.ClearOld(user, request);
        if (request is not { IsDryRun: true })
        {
            var fence = old.Fence with { IsPurged = true };
            Disk[user] = new() { Fence = fence, Stage = old.Stage, Activated = old.Activated, SetAside = Disk[user].SetAside };
        }

        return result;
    }

    public UserMoveState NoteMerged(string user, InboxCounters into)
    {
        var fence = Disk[user].Fence;
        Require(fence is not null, "The user has not left this store.");
        return Write(user, Disk[user] with { Fence = fence with { MergedInto = into } });
    }

    public DeletionResult Erase(string user, string move)
    {
        Require(Disk[user].Stage is null, "The user has a staged copy.");
        Require(Disk[user].Fence is not null || HoldOf(user)?.Move == move, "The user is not held.");
        var result = store.Gate.ClearAll(user);
        Disk[user] = new() { SetAside = Disk[user].SetAside };
        return result;
    }

    public StoredStage BeginStage(string user, string move, string from)
    {
        var stored = Disk[user];
        RequireNoOther(stored.Stage?.Move, Checked(move));
        if (stored.Fence is null)
        {
            Require(stored.Activated != move, "This move has brought the user here already.");
            var isEmpty = !State(user).HasMail || State(user).HasOnlyEmptyMailboxes;
            Require(stored.Stage is not null || (isEmpty && HoldOf(user) is null), "The user has mail here that no move left behind.");
        }

        store.EndSessions(user);
        var stage = (stored.Stage ?? new(move, from, [])) with { From = from, Hold = null, Touched = store.Network.Time.GetUtcNow() };
        Disk[user] = stored with { Stage = stage };
        return stage;
    }

    public DeletionResult DropStage(string user, string move, LiveMail? source)
    {
        RequireNoOther(Disk[user].Stage?.Move, move);
        if (Disk[user].Stage is null)
        {
            return DeletionResult.None;
        }

        var result = store.Gate.ClearStaged(user, source);
        Disk[user] = Disk[user] with { Stage = null };
        return result;
    }

    public DeletionResult Prepare(string user, string move)
    {
        Require(Disk[user].Stage is { Head: not null } stage && stage.Move == move, "There is no staged copy.");
        return store.Gate.ClearReplaced(user, move, isEarly: true);
    }

    public UserMoveState Activate(string user, ActivateRequest request)
    {
        Checked(request.Move);
        RequireValid(request.Hold is { Length: > 0 }, "the hold");
        var stored = Disk[user];
        if (stored.Stage is not { } stage)
        {
            Require(stored.Activated == request.Move && stored.Fence is null, "There is no staged copy.");
            return State(user);
        }

        RequireNoOther(stage.Move, request.Move);
        Require(stage.Hold == request.Hold && stage.Head is not null, "The copy is not complete under this hold.");
        var result = store.Gate.ClearReplaced(user, request.Move, isEarly: false);
        Disk[user] = new()
        {
            SetAside = Disk[user].SetAside,
            Subscriptions = StoredUser.None.Subscriptions.Union(stage.Head.Subscriptions),
            Scripts = stage.Head.Scripts ?? UserScripts.None,
            Uidls = stage.Head.Uidls,
            Activated = request.Move,
        };
        foreach (var name in stage.Head.Names.Where(name => name.Mailbox != 0))
        {
            Disk[user, name.Name] = stage.Folders[name.Mailbox] with { Use = (SpecialUse)name.SpecialUse };
        }

        return State(user, result);
    }

    private static void Require([DoesNotReturnIf(false)] bool isAllowed, string otherwise)
    {
        if (!isAllowed)
        {
            throw new StoreMoveException(HttpStatusCode.Conflict, otherwise);
        }
    }

    private static void RequireNoOther(string? present, string move) => Require(present is null || present == move, "Another move runs.");

    private Lease? HoldOf(string user) => _holds.GetValueOrDefault(user) is { } hold && hold.Ends > store.Network.Time.GetUtcNow() ? hold : null;

    private UserMoveState Write(string user, StoredUser next)
    {
        Disk[user] = next;
        return State(user);
    }

    private sealed record Lease(string Move, string Id, DateTimeOffset Ends);
}
