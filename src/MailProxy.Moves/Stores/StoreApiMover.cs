namespace MailProxy.Moves.Stores;

/// <summary>Moves mail between two of MailProxy's own stores (reference stores), through their HTTPS API.</summary>
/// <param name="damaged">Gets a line for each message that is damaged at the old store, and for each set-aside file.</param>
internal sealed class StoreApiMover(StoreApiClients clients, Func<string, StoreNode?> nodeOf, bool skipsDamaged, TextWriter damaged) : IStoreMover
{
    // The number of seconds between two progress reports of a store that is copying.
    private const int PollSeconds = 1;

    private static readonly TimeSpan BusyPause = TimeSpan.FromMilliseconds(100);

    // How long an undo may compare mail while the user is on hold.
    private static readonly TimeSpan HeldDropLimit = TimeSpan.FromSeconds(10);

    private LockCheck? _requireLock;
    private bool _hasSeenGate;

    /// <summary>The clock by which a copy waits while other commands use all of the new store's <c>Moves:MaxPulls</c>. Null to fail instead.</summary>
    public TimeProvider? WaitsBy { get; init; }

    /// <summary>Reads the mail at an old store that is no reference store.</summary>
    public Func<MoveRecord, CancellationToken, Task<LiveMail>>? ReadSource { get; init; }

    /// <summary>Is told of each file that a store sets aside.</summary>
    public LocalSetAside? SetAside { get; init; }

    /// <summary>A store remembers a move's id also after the user has left again, and then does not serve that move's copy.</summary>
    public static bool IsActivated(UserMoveState target, MoveRecord move) =>
        target.ActivatedMove == move.Id && target.Serving != UserServing.Fenced && target.Staged is null;

    public static string HasLiveMail(MoveRecord move) =>
        $"{move.To} has live mail of {move.User} already, which the move would replace. It may have been delivered there while a pin or slot named that store. "
        + $"First run 'mailproxy user merge {ShellWord.Of(move.User)} --from {ShellWord.Of(move.To)}'.";

    public void UseLock(LockCheck requireLock) => _requireLock = requireLock;

    public async Task<MovePreview> PreviewAsync(MoveRecord move, CancellationToken cancellationToken)
    {
        await CheckAsync(move, cancellationToken);
        await ForetellAsync(move, cancellationToken);
        return new(move.User, move.From, move.To, null, null, []);
    }

    /// <summary>The dry run of <see cref="EndPassAsync"/>.</summary>
    public async Task ForetellAsync(MoveRecord move, CancellationToken stop)
    {
        if (await StateAsync(move.To, move, stop) is { Serving: UserServing.Fenced, HasMail: true, Move: { } left })
        {
            await OldCopyAtTarget(move).PurgeAsync(new(left, await ReadSourceAsync(move, stop), IsDryRun: true), stop);
        }
    }

    /// <summary>Names what a pass has set aside. Before the hold, refuses a move back onto an old copy that the mail does not continue.</summary>
    public async Task EndPassAsync(MoveRecord move, bool isLast, IReadOnlyList<SetAsideFile>? files, CancellationToken stop)
    {
        await ReferenceOldCopy.ReportAsync(files, damaged, SetAside);
        if (isLast || await StateAsync(move.To, move, stop) is not { Serving: UserServing.Fenced, HasMail: true })
        {
            return;
        }

        await OldCopyAtTarget(move).PrepareAsync(move.Id, stop);
    }

    /// <summary>
    /// Refuses a new store of version 1.0.0 or older, which replaces an old copy without setting its mail aside. It lacks this route.
    /// A resumed move has had no check, so the copy and the activation call this too.
    /// </summary>
    public async Task RequireGateAsync(MoveRecord move, CancellationToken stop)
    {
        if (!_hasSeenGate)
        {
            await AskAsync(move.To, client => client.CopiesAsync(move.User, stop));
            _hasSeenGate = true;
        }
    }

    public async Task CheckAsync(MoveRecord move, CancellationToken cancellationToken)
    {
        var target = await StateAsync(move.To, move, cancellationToken);
        var source = await StateAsync(move.From, move, cancellationToken);
        if (target.BlocksArrival)
        {
            throw new MoveException(HasLiveMail(move));
        }

        if (source is { Serving: UserServing.Fenced, To: { } elsewhere })
        {
            throw new MoveException(
                $"{move.From} refers {move.User} to {elsewhere.Store}, so the user has moved. To see where the mail is, and how to "
                + $"correct the route: mailproxy locate {ShellWord.Of(move.User)}");
        }

        await RequireGateAsync(move, cancellationToken);

        // An old store without a gate could neither prove what it has, nor purge its copy.
        await AskAsync(move.From, client => client.CopiesAsync(move.User, cancellationToken));
    }

    public async Task CopyAsync(MoveRecord move, bool isLast, Action<CopyProgress> progress, CancellationToken cancellationToken)
    {
        if (isLast && await IsFencedAsync(move, cancellationToken))
        {
            // This move was interrupted after it had copied everything. The mail has not changed since then, because the old store refuses the user
            // permanently.
            return;
        }

        await CleanUpAsync(move, cancellationToken);
        var request = new PullRequest(move.Id, BaseOf(move.From).AbsoluteUri, skipsDamaged);
        var pull = await BeginPullAsync(move, request, cancellationToken);
        while (pull.Phase is PullPhase.Running or PullPhase.None)
        {
            progress(ProgressOf(pull));
            pull = await AskAsync(move.To, client => client.GetPullAsync(move.User, move.Id, PollSeconds, cancellationToken));
            if (pull.Phase == PullPhase.None)
            {
                throw new MoveException($"{move.To} was restarted while it copied. It keeps what it has copied.");
            }
        }

        progress(ProgressOf(pull));
        foreach (var message in pull.Damaged ?? [])
        {
            await damaged.WriteLineAsync($"Damaged at {move.From}, and not copied: {move.User}, {message}");
        }

        if (pull.Phase == PullPhase.Failed)
        {
            throw new MoveException($"{move.To} could not copy: {pull.Error}");
        }

        await EndPassAsync(move, isLast, pull.SetAside, cancellationToken);
        if (isLast && pull.Hold is null)
        {
            throw new MoveException($"{move.From} changed mail during the last copy; its hold may have run out");
        }
    }

    public async Task HoldSourceAsync(MoveRecord move, TimeSpan lease, CancellationToken cancellationToken)
    {
        if (!await IsFencedAsync(move, cancellationToken))
        {
            await AskAsync(move.From, client => client.HoldAsync(move.User, new HoldRequest(move.Id, (int)lease.TotalSeconds), cancellationToken));
        }
    }

    public Task ReleaseSourceAsync(MoveRecord move, CancellationToken cancellationToken) =>
        AskAsync(move.From, client => client.ReleaseAsync(move.User, move.Id, cancellationToken));

    public async Task FenceSourceAsync(MoveRecord move, CancellationToken cancellationToken)
    {
        if (await IsFencedAsync(move, cancellationToken))
        {
            return;
        }

        var target = await StateAsync(move.To, move, cancellationToken);
        var request = new FenceRequest(move.Id, HoldOfCopy(target, move), FenceTarget.Of(Node(move.To)), skipsDamaged || target.Staged!.HasGaps);
        await AskAsync(move.From, client => client.FenceAsync(move.User, request, cancellationToken));
    }

    /// <param name="hold">The id of the old store's hold, during which the copy was found to be complete.</param>
    public Task FenceAsync(MoveRecord move, string hold, CancellationToken cancellationToken) =>
        AskAsync(move.From, client => client.FenceAsync(move.User, new(move.Id, hold, FenceTarget.Of(Node(move.To)), skipsDamaged), cancellationToken));

    public async Task UnfenceAsync(MoveRecord move, CancellationToken cancellationToken)
    {
        if (await IsFencedAsync(move, cancellationToken))
        {
            await AskAsync(move.From, client => client.UnfenceAsync(move.User, move.Id, cancellationToken));
        }
    }

    public async Task ActivateAsync(MoveRecord move, CancellationToken cancellationToken)
    {
        var target = await StateAsync(move.To, move, cancellationToken);
        if (IsActivated(target, move))
        {
            return;
        }

        var hold = HoldOfCopy(target, move);
        await RequireGateAsync(move, cancellationToken);
        var state = await AskLongAsync(move, (client, stop) => client.ActivateAsync(move.User, new(move.Id, hold), stop), cancellationToken);
        await ReferenceOldCopy.ReportAsync(state.SetAside, damaged, SetAside);
    }

    public async Task<bool> DropCopyAsync(MoveRecord move, CancellationToken cancellationToken)
    {
        var before = await StateAsync(move.To, move, cancellationToken);
        if (IsActivated(before, move))
        {
            return false;
        }

        if (before.Staged?.Move == move.Id)
        {
            await DropInTimeAsync(move, before.Staged, cancellationToken);

            // Check again. An earlier run of this move may have asked the store to activate the copy, and then crashed. That request may have reached the store
            // after the first check.
            return !IsActivated(await StateAsync(move.To, move, cancellationToken), move);
        }

        return true;
    }

    /// <summary>Deletes a copy that an earlier move has left at the new store.</summary>
    public async Task DropOtherCopyAsync(MoveRecord move, CancellationToken cancellationToken)
    {
        await RequireGateAsync(move, cancellationToken);
        var target = await StateAsync(move.To, move, cancellationToken);
        if (target.Staged is { } staged && staged.Move != move.Id)
        {
            await DropAsync(move, staged, cancellationToken);
        }
    }

    private async Task DropInTimeAsync(MoveRecord move, StagedMail staged, CancellationToken stop)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(stop);
        if (MoveMachine.IsHeld(move.Step) && MoveMachine.MayFailInUndo(MoveAction.DropCopy, move.Step))
        {
            limit.CancelAfter(HeldDropLimit);
        }

        try
        {
            await DropAsync(move, staged, limit.Token);
        }
        catch (OperationCanceledException) when (limit.IsCancellationRequested && !stop.IsCancellationRequested)
        {
            throw new MoveException($"the copy stays at {move.To} for now, because comparing it would keep {move.User} on hold");
        }
    }

    private async Task DropAsync(MoveRecord move, StagedMail staged, CancellationToken stop)
    {
        var copies = await AskAsync(move.To, client => client.CopiesAsync(move.User, stop));

        // An empty copy can go while the source is down. But a pull that still runs may bring mail at any moment.
        var pull = await AskAsync(move.To, client => client.GetPullAsync(move.User, staged.Move, 0, stop));
        var source = new LiveMail(move.From, [], []);
        if (copies.HasStagedMail || pull.Phase == PullPhase.Running || pull.Messages > 0)
        {
            source = await ReadSourceAsync(move, stop);
        }

        var request = new DeletionRequest(staged.Move, source);
        var result = await AskLongAsync(move, (client, token) => client.DropStagedAsync(move.User, request, token), stop);
        await ReferenceOldCopy.ReportAsync(result.Files, damaged, SetAside);
    }

    private Task<LiveMail> ReadSourceAsync(MoveRecord move, CancellationToken stop) =>
        ReadSource?.Invoke(move, stop) ?? AskAsync(move.From, client => new StoreMailReader(client, move.User).DigestAsync(stop));

    private ReferenceOldCopy OldCopyAtTarget(MoveRecord move) => new(clients, Node(move.To), move.User, damaged) { SetAside = SetAside };

    /// <summary>Sends the new store a request for which it may read all of the user's mail.</summary>
    public Task<T> AskLongAsync<T>(MoveRecord move, Func<StoreMoveClient, CancellationToken, Task<T>> ask, CancellationToken stop) =>
        clients.AskLongAsync(Node(move.To), move.User, _requireLock, ask, stop);

    private async Task<PullProgress> BeginPullAsync(MoveRecord move, PullRequest request, CancellationToken cancellationToken)
    {
        while (true)
        {
            try
            {
                return await AskAsync(move.To, client => client.PullAsync(move.User, request, cancellationToken));
            }
            catch (MoveException refusal) when (WaitsBy is not null && refusal.InnerException is StoreMoveException { IsBusy: true })
            {
                await Task.Delay(BusyPause, WaitsBy, cancellationToken);
            }
        }
    }

    // Removes what earlier moves of this user have left at the stores. This is safe, because a user has only one move at a time.
    private async Task CleanUpAsync(MoveRecord move, CancellationToken cancellationToken)
    {
        await DropOtherCopyAsync(move, cancellationToken);
        var source = await StateAsync(move.From, move, cancellationToken);
        if (source is { Serving: UserServing.Held, Move: { } other } && other != move.Id)
        {
            await AskAsync(move.From, client => client.ReleaseAsync(move.User, other, cancellationToken));
        }
    }

    private static CopyProgress ProgressOf(PullProgress pull) => new(pull.Messages, pull.Octets);

    // The new store completes its copy during a hold, which is a period in which the old store refuses the user. Returns the id of that hold.
    private static string HoldOfCopy(UserMoveState target, MoveRecord move) => target.Staged is { Hold: { } hold } staged && staged.Move == move.Id
        ? hold
        : throw new MoveException($"{move.To} has no complete copy of {move.User}");

    public async Task<bool> IsFencedAsync(MoveRecord move, CancellationToken cancellationToken)
    {
        var source = await StateAsync(move.From, move, cancellationToken);
        return source.Serving == UserServing.Fenced && source.Move == move.Id;
    }

    private Uri BaseOf(string store) => StoreApiClients.BaseOf(Node(store));

    private StoreNode Node(string store) => nodeOf(store) ?? throw new MoveException($"Consul lists no store {store}");

    private Task<UserMoveState> StateAsync(string store, MoveRecord move, CancellationToken cancellationToken) =>
        AskAsync(store, client => client.GetAsync(move.User, cancellationToken));

    private Task<T> AskAsync<T>(string store, Func<StoreMoveClient, Task<T>> ask) => clients.AskAsync(Node(store), ask);
}
