namespace MailProxy.Routing.Consul.Snapshot;

/// <summary>
/// Saves the routes on disk. If Consul does not answer when a proxy starts, the proxy waits for a short time and then uses the saved routes. As soon as Consul
/// answers, its answers replace the saved routes.
/// </summary>
internal sealed class RoutingSnapshotWriter(
    RoutingSnapshotOptions keep, ConsulOptions consul, IReadOnlyList<IFeed> feeds, Router router, TimeProvider time, ILogger logger)
{
    // Changes are batched for this time, because the file can be large: 3 MB for 50,000 users with a pin (an individual route). If the proxy crashes, the file
    // lacks the last batch.
    private static readonly TimeSpan WriteEvery = TimeSpan.FromSeconds(5);

    // The time after which unchanged routes are written again, only to update their age.
    private static readonly TimeSpan ConfirmEvery = TimeSpan.FromMinutes(5);

    // The routes are saved only if Consul has confirmed all of them within this time. The limit is long, because a blocking query confirms the routes only when
    // it returns, which may take more than a minute.
    private static readonly TimeSpan ConfirmedWithin = TimeSpan.FromSeconds(90);

    private readonly Lock _writing = new();
    private readonly RoutingSnapshotFile _file = new(keep.File);
    private RoutingView? _written;
    private string? _writtenMark;
    private long _writtenAt;
    private volatile RoutingProblem? _writeFault;
    private RoutingSnapshot? _seed;
    private volatile bool _isInUse;

    public RouteLoss? Loss { private get; init; }

    /// <inheritdoc cref="Membership.ProxyMembership.IsRefused"/>
    public Func<bool> IsProxyRefused { get; init; } = () => false;

    /// <summary>Lists the problems with saving or using the file, for /readyz.</summary>
    public IEnumerable<RoutingProblem> Problems
    {
        get
        {
            if (_isInUse && !router.IsSuspended && _seed is { } saved && !feeds.All(feed => feed.Status.IsConfirmed))
            {
                yield return RoutingProblem.Other($"using saved routes of {saved.ConfirmedAt:yyyy-MM-dd HH:mm:ss}Z from {_file.Path} until Consul answers");
            }

            if (_writeFault is { } fault)
            {
                yield return fault;
            }
        }
    }

    /// <summary>
    /// Reads the saved routes. Call this before the feeds (the readers of Consul's data) start, because they compare Consul's first answers with the saved
    /// routes.
    /// </summary>
    public void Seed()
    {
        if (!_file.TryRead(out var saved, out var problem))
        {
            if (problem is not null)
            {
                logger.LogWarning("The saved routes in {File} are not used: {Problem}", _file.Path, problem);
            }

            return;
        }

        var age = time.GetUtcNow() - saved.ConfirmedAt;
        if (saved.Prefix != consul.Prefix || saved.StoreService != consul.StoreServiceName || saved.Datacenter != consul.Datacenter)
        {
            logger.LogWarning(
                "The saved routes in {File} are not used: they are for {Prefix} and {Service} in datacenter '{Datacenter}'",
                _file.Path, saved.Prefix, saved.StoreService, saved.Datacenter);
        }
        else if (age > keep.Limit)
        {
            logger.LogWarning(
                "The saved routes in {File} are not used: they are {Age} old, and Routing:LastGood:Limit is {Limit}", _file.Path, age, keep.Limit);
        }
        else
        {
            SeedFeeds(saved);
        }
    }

    /// <summary>
    /// Puts the saved routes into use if Consul does not answer at the start. Then keeps saving new routes until the token is cancelled. Call
    /// <see cref="WriteIfDue"/> afterwards.
    /// </summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        try
        {
            await OfferAsync(cancellationToken);
            for (; ; )
            {
                await Task.Delay(WriteEvery, time, cancellationToken);
                WriteIfDue();
            }
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            logger.LogDebug("Routes are no longer saved regularly");
        }
    }

    /// <summary>
    /// Saves the routes if they have changed and Consul has confirmed them lately. Call this once more after the feeds (the readers of Consul's data) have
    /// ended. A feed first publishes new routes and only then marks them as confirmed, so an earlier call of this method may have skipped them.
    /// </summary>
    public void WriteIfDue()
    {
        lock (_writing)
        {
            WriteChanges();
        }
    }

    /// <summary>Saves the routes without waiting for the next batch, so that a crash cannot bring back older ones.</summary>
    /// <exception cref="IOException">Older routes stay in the file.</exception>
    public void Flush()
    {
        WriteIfDue();
        if (_writeFault is { } fault && File.Exists(_file.Path))
        {
            throw new IOException($"the change applies, but a restart while Consul is down would undo it, because {fault.Text}");
        }
    }

    // The saved routes are used whole or not at all: without its pin, a user would be sent to an empty mailbox.
    private void SeedFeeds(RoutingSnapshot saved)
    {
        try
        {
            Loss?.Mark = saved.Origin;
            foreach (var feed in feeds)
            {
                feed.Seed(saved);
            }

            _seed = saved with { Maps = [] };
        }
        catch (Exception exception) when (exception is InvalidDataException or OutOfMemoryException)
        {
            logger.LogWarning("The saved routes in {File} are not used: {Problem}", _file.Path, exception.Message);
        }
    }

    private void WriteChanges()
    {
        var view = router.View;
        if (view.Loaded != ViewParts.All || router.IsSuspended || feeds.Any(feed => !feed.Status.IsConfirmed || feed.Status.Age > ConfirmedWithin)
            || (ReferenceEquals(view, _written) && _writtenMark == Loss?.Mark && time.GetElapsedTime(_writtenAt) < ConfirmEvery))
        {
            return;
        }

        try
        {
            var saved = Collect();
            _file.Write(saved);
            (_written, _writtenMark, _writtenAt) = (view, saved.Origin, time.GetTimestamp());
            _writeFault = null;
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException or OutOfMemoryException)
        {
            if (_writeFault is null)
            {
                logger.LogWarning(
                    "The routes cannot be saved: {Problem}. After a restart while Consul is away, this node will have old routes or none", exception.Message);
            }

            _writeFault = RoutingProblem.Of("the routes cannot be saved", exception);
        }
    }

    private RoutingSnapshot Collect()
    {
        var saved = new RoutingSnapshot
        {
            Prefix = consul.Prefix,
            StoreService = consul.StoreServiceName,
            Datacenter = consul.Datacenter,
            Origin = Loss?.Mark,
            ConfirmedAt = time.GetUtcNow() - feeds.Max(feed => feed.Status.Age),
        };
        foreach (var feed in feeds)
        {
            feed.Save(saved);
        }

        return saved;
    }

    private async Task OfferAsync(CancellationToken cancellationToken)
    {
        if (_seed is not { } saved)
        {
            return;
        }

        try
        {
            await RoutingReadiness.WaitAsync(router.Ready, () => feeds.Any(feed => feed.IsLoading), keep.After, time, cancellationToken);
        }
        catch (TimeoutException) when (router.IsSuspended)
        {
            logger.LogWarning("The saved routes in {File} are not used: {Problem}", _file.Path, "Consul has others, which this proxy could not load");
        }
        catch (TimeoutException) when (IsProxyRefused())
        {
            logger.LogWarning("The saved routes in {File} are not used: {Problem}", _file.Path, "Consul answers, but refuses to list this proxy");
        }
        catch (TimeoutException)
        {
            var age = time.GetUtcNow() - saved.ConfirmedAt;
            _isInUse = true;
            logger.LogWarning(
                "Consul has not answered for {Seconds} s: using saved routes that are {Age} old ({File})", keep.After.TotalSeconds, age,
                _file.Path);
            foreach (var feed in feeds)
            {
                feed.Status.Assume(age);
            }

            router.Publish(
                view => feeds.Where(feed => (view.Loaded & feed.Part) == 0).Aggregate(view, (next, feed) => feed.FillIn(next)), RouteChange.Anybody);
        }
    }
}
