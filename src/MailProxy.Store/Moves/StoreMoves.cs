namespace MailProxy.Store.Moves;

/// <summary>
/// Moves users to and from this store. A move changes the user's state in the engine, ends the user's sessions, and copies (pulls) the user's mail from another
/// store. The caller passes the move's id with every step. A refused step throws <see cref="StoreFaultException"/> of kind MoveConflict, with a sentence for
/// the operator.
/// </summary>
/// <param name="engine">Stores the mail. The caller must dispose the engine.</param>
/// <param name="newClient">Makes the HTTP client for one pull, with the current certificate of this store.</param>
public sealed class StoreMoves(StoreEngine engine, MoveOptions options, string storeId, Func<HttpClient> newClient, ILogger logger, TimeProvider time) :
    IAsyncDisposable
{
    // The maximum number of pulls that are remembered, so that their progress can be read after they have ended.
    private const int MostJobs = 1_000;

    // How long the store waits for a session to end. The store first asks the session to end, and waits. If the session still runs, the store closes the
    // connection and waits once more. If the session runs even then, the step of the move fails.
    private static readonly TimeSpan Grace = TimeSpan.FromSeconds(2);

    private readonly Lock _gate = new();
    private readonly Dictionary<string, PullJob> _jobs = new(StringComparer.Ordinal);
    private readonly CancellationTokenSource _stop = new();
    private readonly DeletingSteps _deleting = new(engine.Parts, storeId);
    private ITimer? _timer;
    private Task _sweeping = Task.CompletedTask;

    internal StoreEngine Engine => engine;

    internal string StoreId => storeId;

    internal StoreCensus Census => LazyInitializer.EnsureInitialized(ref field, () => new(engine, time, _stop.Token));

    /// <summary>Begins or continues a copy that the moving command sends. The copy counts as incomplete until the command ends its pass.</summary>
    internal async Task<UserPush> OpenPushAsync(string user, string move, CancellationToken cancellationToken) =>
        new(engine, await BeginStageAsync(user, move, UserPush.Source, cancellationToken));

    /// <summary>Starts an hourly search for copied mail that no move needs. Call this method once.</summary>
    public void Start() => _timer = time.CreateTimer(static self => ((StoreMoves)self!).Sweep(), this, StagedSweep.Interval, StagedSweep.Interval);

    /// <summary>Deletes copied mail that no move needs. Returns the number of users whose copy was deleted.</summary>
    internal Task<int> DropStaleCopiesAsync(CancellationToken cancellationToken) =>
        new StagedSweep(engine, _deleting, options, IsPulling, newClient, logger).RunAsync(cancellationToken);

    public UserMoveState Get(string user) => engine.Moves.Get(user, storeId);

    internal UserMoveState Get(string user, IReadOnlyList<SetAsideFile> files) => Get(user) with { SetAside = files.Count == 0 ? null : files };

    /// <summary>Lists the users whom this store serves.</summary>
    /// <param name="since">The mark of an earlier list, to get only the users who are new since. If these are not known, the first page of all comes.</param>
    public StoreUserPage List(string after, int most, bool withSizes, CancellationToken cancellationToken, string since = "")
    {
        var mark = engine.Moves.UserList.Mark;
        var (users, isLast) = engine.Moves.UserList.Since(since) is { } arrived
            ? (arrived, true) : engine.Moves.UserList.Read(after, most, withSizes, cancellationToken);
        return new StoreUserPage(storeId, users, isLast, options.MaxPulls) { Mark = mark };
    }

    /// <summary>Refuses new users for a limited time. Logins of new users, and mail to them, get a temporary failure.</summary>
    public async Task<NewcomersState> CloseToNewcomersAsync(string move, TimeSpan lease, CancellationToken cancellationToken)
    {
        await engine.Moves.CloseToNewcomersAsync(move, lease, cancellationToken);
        MoveLog.Newcomers(logger, move, "refused for now");
        return new NewcomersState(storeId, move, IsClosed: true);
    }

    /// <summary>Accepts new users again, unless another move is still blocking them.</summary>
    public async Task<NewcomersState> OpenToNewcomersAsync(string move, CancellationToken cancellationToken)
    {
        await engine.Moves.OpenToNewcomersAsync(move, cancellationToken);
        MoveLog.Newcomers(logger, move, "accepted again");
        return new NewcomersState(storeId, move, IsClosed: false);
    }

    /// <summary>Begins or renews a hold: for a while, this store does not serve the user. When the task completes, the user has no session here.</summary>
    public async Task<UserMoveState> HoldAsync(string user, string move, TimeSpan lease, CancellationToken cancellationToken)
    {
        await engine.Moves.HoldAsync(user, move, lease, cancellationToken);
        await EndSessionsAsync(user, cancellationToken);
        return Report(user, move, "held");
    }

    public async Task<UserMoveState> ReleaseAsync(string user, string move, CancellationToken cancellationToken)
    {
        await engine.Moves.ReleaseAsync(user, move, cancellationToken);
        return Report(user, move, "released");
    }

    /// <summary>Refuses the user permanently. The user's clients are referred to the new store.</summary>
    public async Task<UserMoveState> FenceAsync(string user, FenceRequest request, CancellationToken cancellationToken)
    {
        await engine.Moves.FenceAsync(user, request, cancellationToken);
        await EndSessionsAsync(user, cancellationToken);
        return Report(user, request.Move, "fenced");
    }

    public async Task<UserMoveState> UnfenceAsync(string user, string move, CancellationToken cancellationToken, bool evenIfPurged = false)
    {
        await engine.Moves.UnfenceAsync(user, move, cancellationToken, evenIfPurged);
        return Report(user, move, "unfenced");
    }

    /// <summary>Makes the copied mail the user's mail, so that this store can serve the user.</summary>
    public async Task<UserMoveState> ActivateAsync(string user, string move, string hold, CancellationToken cancellationToken)
    {
        var result = await _deleting.ActivateAsync(user, move, hold, cancellationToken);
        Forget(user, move);
        MoveLog.Done(logger, move, user, "activated");
        return Get(user, result.Files);
    }

    /// <summary>Compares an old copy with the staged one before the hold, and sets aside what that lacks.</summary>
    public Task<DeletionResult> PrepareAsync(string user, string move, CancellationToken cancellationToken) =>
        _deleting.PrepareAsync(user, move, cancellationToken);

    /// <summary>Stops copying the user's mail to this store, and deletes what has arrived.</summary>
    /// <param name="source">What the source has. If null, this store asks it, and sets all aside if it gets no answer.</param>
    public async Task<DeletionResult> DropStagedAsync(string user, string move, LiveMail? source, CancellationToken cancellationToken)
    {
        if (Find(user, move) is { } job)
        {
            await job.CancelAsync();
        }

        source ??= await AskSourceAsync(user, move, cancellationToken);
        var result = await _deleting.DropAsync(user, move, source, only: null, cancellationToken);
        Forget(user, move);
        MoveLog.Done(logger, move, user, "staged copy dropped");
        return result;
    }

    /// <summary>Deletes the old mail of a user who has moved away. Without <paramref name="proof"/>, all is set aside first.</summary>
    public async Task<DeletionResult> PurgeAsync(string user, DeletionRequest proof, CancellationToken cancellationToken)
    {
        var result = await _deleting.PurgeAsync(user, proof, cancellationToken);
        if (!proof.IsDryRun)
        {
            MoveLog.Done(logger, proof.Move, user, "left-behind mail removed");
        }

        return result;
    }

    /// <summary>Sets aside and deletes all mail of a user who is held by <paramref name="move"/>, or fenced.</summary>
    public async Task<DeletionResult> EraseAsync(string user, string move, CancellationToken cancellationToken)
    {
        var result = await _deleting.EraseAsync(user, move, cancellationToken);
        MoveLog.Done(logger, move, user, "erased");
        return result;
    }

    /// <summary>Begins to copy a user's mail from another store. If the mail is already being copied, returns the progress.</summary>
    public async Task<PullProgress> PullAsync(string user, string move, Uri from, CancellationToken cancellationToken, bool skipDamaged = false)
    {
        var job = new PullJob(move, time, _stop.Token);
        if (Reserve(user, move, job) is { } running)
        {
            job.Dispose();
            return running.Progress;
        }

        try
        {
            var staged = await BeginStageAsync(user, move, from.AbsoluteUri, cancellationToken);
            job.Start(
                async stop =>
                {
                    using (staged)
                    {
                        using var client = newClient();
                        var source = new PullSource(client, from, user, move);
                        var pull = new UserPull(engine, source, staged, job.Counts, options.PullConnections, job.DeliveriesSince)
                        {
                            SkipsDamaged = skipDamaged,
                        };
                        var hold = await pull.RunAsync(stop);
                        job.DeliveriesSince = pull.DeliveriesSince;
                        LogEnd(job.Progress, user, from, hold);
                        return hold;
                    }
                },
                exception => Explain(exception, user, move, from));
        }
        catch
        {
            job.GiveUp();
            Forget(user, move);
            throw;
        }

        return job.Progress;
    }

    /// <summary>Returns the progress of copying a user's mail. First waits up to <paramref name="wait"/> for the copying to end.</summary>
    public async Task<PullProgress> GetPullAsync(string user, string move, TimeSpan wait, CancellationToken cancellationToken)
    {
        if (Find(user, move) is not { } job)
        {
            return new(move, PullPhase.None, null, 0, 0, 0, 0, 0, 0, 0, 0, null);
        }

        if (wait > TimeSpan.Zero)
        {
            await Task.WhenAny(job.Done, Task.Delay(wait, time, cancellationToken));
        }

        return job.Progress;
    }

    /// <summary>Stops copying mail, and ends the requests that are waiting for a copy to finish. Mail that has already arrived is kept.</summary>
    public async Task StopAsync()
    {
        await (_timer?.DisposeAsync() ?? ValueTask.CompletedTask);
        await _stop.CancelAsync();
        await Task.WhenAll([.. Jobs().Select(job => job.Done), _sweeping]);
        await Census.Idle.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    public async ValueTask DisposeAsync()
    {
        await StopAsync();
        foreach (var job in Jobs())
        {
            job.Dispose();
        }

        _stop.Dispose();
    }

    // A wrong route may have left a session in the empty mailboxes that the copy will replace.
    private async Task<StagedCopy> BeginStageAsync(string user, string move, string from, CancellationToken stop)
    {
        var staged = await engine.Moves.BeginStageAsync(user, move, from, storeId, stop);
        try
        {
            await EndSessionsAsync(user, stop);
            return staged;
        }
        catch
        {
            staged.Dispose();
            throw;
        }
    }

    private async Task<LiveMail> AskSourceAsync(string user, string move, CancellationToken cancellationToken)
    {
        if (ChangeMoves.StageOf(user, engine.Parts.Gate.Record(user), move) is not { } stage || !engine.Moves.CopiesOf(user).HasStagedMail)
        {
            return DeletionCases.NoProof;
        }

        try
        {
            return await StagedSource.ReadAsync(newClient, user, stage, cancellationToken);
        }
        catch (PullFailedException)
        {
            // This request is also the operator's way to end a copy whose source is gone for good.
            return DeletionCases.NoProof;
        }
    }

    private void Sweep()
    {
        if (_sweeping.IsCompleted)
        {
            _sweeping = SweepAsync();
        }
    }

    private async Task SweepAsync()
    {
        try
        {
            _deleting.ForgetOld();
            await DropStaleCopiesAsync(_stop.Token);
        }
        catch (OperationCanceledException) when (_stop.IsCancellationRequested)
        {
            MoveLog.SweepEnds(logger);
        }
        catch (Exception exception)
        {
            // An exception on a timer's thread would end the process, so it is caught and logged.
            MoveLog.SweepBroke(logger, exception);
        }
    }

    private bool IsPulling(string user)
    {
        lock (_gate)
        {
            return _jobs.TryGetValue(user, out var job) && !job.IsOver;
        }
    }

    private async Task EndSessionsAsync(string user, CancellationToken cancellationToken)
    {
        if (!await engine.Sessions.EndAsync(user, Grace, cancellationToken))
        {
            throw new StoreFaultException(StoreFaultKind.Failed, $"Some sessions of {user} have not ended yet. New sessions are refused; repeat the request.");
        }
    }

    private UserMoveState Report(string user, string move, string step)
    {
        MoveLog.Done(logger, move, user, step);
        return Get(user);
    }

    private string Explain(Exception exception, string user, string move, Uri from)
    {
        MoveLog.PullFailed(logger, exception, move, user, from.AbsoluteUri);
        return exception switch
        {
            PullFailedException or StoreFaultException => exception.Message,
            OperationCanceledException => "The pull was stopped. Mail that has arrived stays; pull again to continue.",
            _ => $"The pull failed: {exception.Message} See the store's log. Mail that has arrived stays.",
        };
    }

    private void LogEnd(PullProgress end, string user, Uri from, string? hold) => MoveLog.Pulled(
        logger, end.Move, user, from.AbsoluteUri, end.Seconds, end.Messages, end.Octets, end.Reused, end.Changed, end.Removed, hold ?? "no hold");

    private PullJob? Find(string user, string move)
    {
        lock (_gate)
        {
            return _jobs.TryGetValue(user, out var job) && job.Move == move ? job : null;
        }
    }

    private List<PullJob> Jobs()
    {
        lock (_gate)
        {
            return [.. _jobs.Values];
        }
    }

    private void Forget(string user, string move)
    {
        lock (_gate)
        {
            if (_jobs.TryGetValue(user, out var job) && job.Move == move && job.IsOver)
            {
                _jobs.Remove(user);
                job.Dispose();
            }
        }
    }

    // If a pull is already running for this user and move, returns its job. If no pull is running, adds the new job and returns null.
    private PullJob? Reserve(string user, string move, PullJob job)
    {
        lock (_gate)
        {
            if (_stop.IsCancellationRequested)
            {
                throw new StoreFaultException(StoreFaultKind.Failed, "The store is stopping. Repeat the request when it runs again.");
            }

            if (_jobs.TryGetValue(user, out var present) && !present.IsOver)
            {
                return present.Move == move
                    ? present
                    : throw new StoreFaultException(
                        StoreFaultKind.MoveConflict, $"{user} is being pulled by another move, '{present.Move}': finish or abort that one first.");
            }

            // A later pass is short, and its user may be on hold. It must not wait for the first passes of other commands.
            if (_jobs.Values.Count(other => !other.IsOver) >= options.MaxPulls * (present?.Move == move ? 2 : 1))
            {
                throw new StoreFaultException(
                    StoreFaultKind.TooManyPulls, $"{options.MaxPulls} users are being pulled already (Moves:MaxPulls): try again later.");
            }

            if (_jobs.Count >= MostJobs)
            {
                foreach (var (other, old) in _jobs.Where(pair => pair.Value.IsOver).ToList())
                {
                    _jobs.Remove(other);
                    old.Dispose();
                }
            }

            job.DeliveriesSince = present?.Move == move ? present.DeliveriesSince : 0;
            present?.Dispose();
            _jobs[user] = job;
            return null;
        }
    }
}
