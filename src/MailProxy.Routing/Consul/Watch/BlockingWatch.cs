namespace MailProxy.Routing.Consul.Watch;

/// <summary>
/// Watches Consul with repeated blocking queries, which wait until the data has changed since a given index. The first query has no index, so Consul answers it
/// at once. The index is also left out after a query that failed, that returned early without a change, or that returned a lower index. Each of these cases can
/// mean that Consul was restarted or restored from a backup. There is always a pause between two queries, so that no answer can cause a busy loop.
/// </summary>
internal sealed class BlockingWatch<T>(IWatchSource<T> source, WatchOptions options, TimeProvider time, Random random, ILogger logger)
{
    private readonly Backoff _backoff = new(options.FirstBackoff, options.MaxBackoff, random);
    private ulong _index;
    private int _earlyReturns;

    public WatchStatus Status { get; } = new(time);

    /// <summary>The router that is suspended while an answer cannot be loaded. Null if the answers are no routes.</summary>
    public Router? Routes { private get; init; }

    /// <summary>Watches until it is cancelled. Never throws.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        try
        {
            while (true)
            {
                try
                {
                    await TurnAndPauseAsync(cancellationToken);
                }
                catch (OutOfMemoryException e)
                {
                    // There was no memory even to report a failure, or to pause.
                    NoteLoadFailure(e);
                    cancellationToken.ThrowIfCancellationRequested();
                }
            }
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            logger.LogDebug("The watch of {Watch} ends", source.Name);
        }
    }

    private async Task TurnAndPauseAsync(CancellationToken cancellationToken)
    {
        var started = time.GetTimestamp();
        var pause = await TurnAsync(started, cancellationToken);
        var rest = (source.Interval > options.MinInterval ? source.Interval : options.MinInterval) - time.GetElapsedTime(started);
        pause = pause > rest ? pause : rest;
        if (pause > TimeSpan.Zero)
        {
            await Task.Delay(pause, time, cancellationToken);
        }
    }

    // Sends one query. Returns the time to wait before the next query.
    private async Task<TimeSpan> TurnAsync(long started, CancellationToken cancellationToken)
    {
        try
        {
            var asked = _index;
            var answer = await source.ReadAsync(new ConsulQuery(asked, options.Wait), cancellationToken);
            var verdict = WatchVerdict.Believed;
            if (asked == 0 || answer.Index != asked)
            {
                verdict = await source.TakeAsync(answer, cancellationToken);
            }

            if (verdict == WatchVerdict.Doubted)
            {
                source.FellBehind();
            }

            _index = verdict != WatchVerdict.Believed ? 0 : Next(asked, answer.Index, time.GetElapsedTime(started));
            _backoff.Reset();
            var outage = Status.Succeeded();
            if (Status.LoadFailure is not null)
            {
                Status.LoadFailure = null;
                Routes?.Resume();
                logger.LogInformation("Watch of {Watch}: Consul's answer is loaded again", source.Name);
            }
            else if (outage is not null)
            {
                logger.LogInformation("Watch of {Watch}: Consul answers again after {Outage:0.0} s", source.Name, outage.Value.TotalSeconds);
            }

            return verdict == WatchVerdict.Doubted ? options.DoubtInterval : EarlyPause();
        }
        catch (Exception e) when (e is not OperationCanceledException || !cancellationToken.IsCancellationRequested)
        {
            var isOfConsul = e is ConsulException { IsTooLarge: false } && !RoutingProblem.IsOutOfMemory(e);
            if (!isOfConsul)
            {
                NoteLoadFailure(e);
            }

            source.FellBehind();
            return Fail(e);
        }
    }

    // This allocates nothing, so it works without memory.
    private void NoteLoadFailure(Exception e)
    {
        var isFirst = Status.LoadFailure is null;
        (Status.LoadFailure, _index) = (e, 0);
        if (isFirst)
        {
            Routes?.Suspend();
        }
    }

    private ulong Next(ulong asked, ulong answered, TimeSpan elapsed)
    {
        if (answered < asked)
        {
            logger.LogInformation("Watch of {Watch}: Consul's index went back from {Asked} to {Answered}; reading all again", source.Name, asked, answered);
            return 0;
        }

        // Detect an early answer without a change. If nothing changes, Consul should answer only after the requested wait time. The factor 0.9 allows for
        // differences between the clocks.
        if (asked != 0 && answered == asked && elapsed < options.Wait * 0.9)
        {
            _earlyReturns++;
            return 0;
        }

        _earlyReturns = asked == 0 ? _earlyReturns : 0;
        return Math.Max(1, answered);
    }

    // If queries keep returning early, the pauses between them grow.
    private TimeSpan EarlyPause() => _earlyReturns == 0
        ? TimeSpan.Zero
        : TimeSpan.FromTicks(Math.Min(options.MaxEarlyPause.Ticks, options.MinInterval.Ticks << Math.Min(_earlyReturns, 16)));

    private TimeSpan Fail(Exception e)
    {
        // A restarted agent may have a lower index than before. A query with the old index would not notice changes for a long time.
        _index = 0;
        if (Routes is { IsSuspended: true } && Status.LoadFailure == e)
        {
            var problem = FeedProblems.OfLoad(source.Name, e);
            if (Status.Failed(problem.Text, null))
            {
                var isBug = e is not ConsulException && problem.Code != RoutingProblemCode.OutOfMemory;
                logger.LogError(isBug ? e : null, "New logins and mail are deferred until all routes are loaded: {Problem}", problem.Text);
            }
        }
        else if (e is ConsulException consul)
        {
            if (Status.Failed(e.Message, consul.Silence))
            {
                logger.LogWarning("Watch of {Watch}: {Problem}; the last known routes stay in use", source.Name, e.Message);
            }
        }
        else if (Status.Failed($"internal error: {e.Message}", null))
        {
            logger.LogError(e, "Watch of {Watch}: internal error; the last known routes stay in use", source.Name);
        }

        return _backoff.Next();
    }
}

/// <summary>Says whether an answer of Consul is used.</summary>
internal enum WatchVerdict
{
    Believed,

    /// <summary>The answer is used, and the next query has no index.</summary>
    BelievedOnce,

    /// <summary>The answer is not used. The ACL token may lack a permission, or the Consul server may be new and empty. The data is soon read again.</summary>
    Doubted,
}
