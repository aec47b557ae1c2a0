namespace MailProxy.Moves.Stores;

/// <summary>Moves mail between two of MailProxy's own stores (reference stores), through their HTTPS API.</summary>
/// <param name="damaged">Gets a line for each message that is damaged at the old store.</param>
internal sealed class StoreApiMover(StoreApiClients clients, Func<string, StoreNode?> nodeOf, bool skipsDamaged, TextWriter damaged) : IStoreMover
{
    // The number of seconds between two progress reports of a store that is copying.
    private const int PollSeconds = 1;

    private static readonly TimeSpan BusyPause = TimeSpan.FromMilliseconds(100);

    /// <summary>The clock by which a copy waits while other commands use all of the new store's <c>Moves:MaxPulls</c>. Null to fail instead.</summary>
    public TimeProvider? WaitsBy { get; init; }

    /// <summary>Reads the mail at an old store that is no reference store.</summary>
    public Func<MoveRecord, CancellationToken, Task<LiveMail>>? ReadSource { get; init; }

    public static string HasLiveMail(MoveRecord move) =>
        $"{move.To} has live mail of {move.User} already, which the move would replace. It may have been delivered there while a pin or slot named that store. Move or delete it first.";

    public async Task CheckAsync(MoveRecord move, CancellationToken cancellationToken)
    {
        var target = await StateAsync(move.To, move, cancellationToken);
        var source = await StateAsync(move.From, move, cancellationToken);
        if (target is { Serving: UserServing.Serving, HasMail: true })
        {
            throw new MoveException(HasLiveMail(move));
        }

        if (source is { Serving: UserServing.Fenced, To: { } elsewhere })
        {
            throw new MoveException($"{move.From} refers {move.User} to {elsewhere.Store}, so the user has moved. If 'mailproxy route' still names {move.From}, correct the route first.");
        }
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

        await FenceAsync(move, HoldOfCopy(await StateAsync(move.To, move, cancellationToken), move), cancellationToken);
    }

    /// <param name="hold">The id of the old store's hold, during which the copy was found to be complete.</param>
    public Task FenceAsync(MoveRecord move, string hold, CancellationToken cancellationToken) =>
        AskAsync(move.From, client => client.FenceAsync(move.User, new FenceRequest(move.Id, hold, FenceTargetOf(move.To)), cancellationToken));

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
        if (target.ActivatedMove == move.Id)
        {
            return;
        }

        var hold = HoldOfCopy(target, move);
        await AskAsync(move.To, client => client.ActivateAsync(move.User, new ActivateRequest(move.Id, hold), cancellationToken));
    }

    public async Task<bool> DropCopyAsync(MoveRecord move, CancellationToken cancellationToken)
    {
        var before = await StateAsync(move.To, move, cancellationToken);
        if (before.ActivatedMove == move.Id)
        {
            return false;
        }

        if (before.Staged?.Move == move.Id)
        {
            await AskAsync(move.To, client => client.DropStagedAsync(move.User, move.Id, cancellationToken));

            // Check again. An earlier run of this move may have asked the store to activate the copy, and then crashed. That request may have reached the store
            // after the first check.
            return (await StateAsync(move.To, move, cancellationToken)).ActivatedMove != move.Id;
        }

        return true;
    }

    public Task PurgeAsync(MoveRecord move, CancellationToken cancellationToken) =>
        AskAsync(move.From, client => client.PurgeLeftBehindAsync(move.User, move.Id, cancellationToken));

    /// <summary>Deletes a copy that an earlier move has left at the new store.</summary>
    public async Task DropOtherCopyAsync(MoveRecord move, CancellationToken cancellationToken)
    {
        var target = await StateAsync(move.To, move, cancellationToken);
        if (target.Staged is { } staged && staged.Move != move.Id)
        {
            await AskAsync(move.To, client => client.DropStagedAsync(move.User, staged.Move, cancellationToken));
        }
    }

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

    private FenceTarget FenceTargetOf(string store)
    {
        var node = Node(store);
        int? Port(params StoreService[] services) => services.Where(node.Ports.ContainsKey).Select(service => (int?)node.Ports[service]).FirstOrDefault();
        return new FenceTarget(
            store, node.Address, Port(StoreService.Imap, StoreService.Imaps), Port(StoreService.Pop3, StoreService.Pop3s), Port(StoreService.Lmtp));
    }

    private StoreNode Node(string store) => nodeOf(store) ?? throw new MoveException($"Consul lists no store {store}");

    private Task<UserMoveState> StateAsync(string store, MoveRecord move, CancellationToken cancellationToken) =>
        AskAsync(store, client => client.GetAsync(move.User, cancellationToken));

    private Task<T> AskAsync<T>(string store, Func<StoreMoveClient, Task<T>> ask) => clients.AskAsync(Node(store), ask);
}
