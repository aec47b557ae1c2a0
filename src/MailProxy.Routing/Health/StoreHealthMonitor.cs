namespace MailProxy.Routing.Health;

/// <summary>
/// Marks an address of a store as down after several failed connections, and probes it until it works again. For some seconds after that, the number of
/// simultaneous logins at the store is limited.
/// </summary>
public sealed class StoreHealthMonitor(StoreHealthOptions options, ILogger logger, TimeProvider time, Random random) : IDisposable
{
    private static readonly TimeSpan TestEvery = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan TestAfter = TimeSpan.FromMilliseconds(100);
    private static readonly StoreService[] Services = Enum.GetValues<StoreService>();

    private readonly List<DownEndpoint> _down = [];
    private readonly Lock _gate = new();
    private readonly StoreHealthMetrics _metrics = new();
    private readonly CancellationTokenSource _stop = new();
    private IStoreProbe? _probe;
    private TimeSpan _traffic;
    private ITimer? _timer;
    private bool _isDisposed;

    public IReadOnlyList<DownAddress> Down
    {
        get
        {
            lock (_gate)
            {
                return
                [
                    .. _down.Select(down => new DownAddress(
                        down.Store.Id, NameOf(down.Service), down.Endpoint.ToString(), down.Endpoint.DownSince ?? time.GetUtcNow(), down.Endpoint.Reason)),
                ];
            }
        }
    }

    /// <summary>If a store has not answered a login within this time, the caller must call <see cref="Unanswered"/>.</summary>
    public TimeSpan SilentAfter => options.SilentAfter;

    public StoreQueues Queues => field ??= new(options, _metrics, time);

    public IOpenSessions? Sessions { get; set; }

    public Lateness Lateness { get; } = new(time);

    public FullnessTest Fullness => new(this, options);

    public TimeSpan ProbeTimeout => options.ProbeTimeoutFor(_traffic);

    /// <summary>One line for <c>/readyz?verbose</c> that lists the addresses that are down. Null if no address is down.</summary>
    public string? Notice => Down is { Count: > 0 } down
        ? string.Join(
            "; ", down.Select(
                look => $"{look.Store}: {look.Service} at {look.Address} has been down for {(time.GetUtcNow() - look.Since).TotalSeconds:0} s ({look.Reason})"))
        : null;

    public IUserTrial? Trial { get; set; }

    internal StoreHealthOptions Options => options;

    internal TimeProvider Time => time;

    /// <summary>Sets the probe that tests addresses. Without a probe, an address that has gone down stays down until it is removed from the store.</summary>
    /// <param name="traffic">How long a login or a delivery waits for the connection and the greeting.</param>
    public void ProbeWith(IStoreProbe probe, TimeSpan traffic = default) => (_probe, _traffic) = (probe, traffic);

    /// <summary>Tests an address for an operator, but does not change its state. Returns what is wrong, or null if the address works.</summary>
    public async Task<ProbeProblem?> LookAsync(StoreNode store, StoreService service, EndpointHealth endpoint, TimeSpan limit, CancellationToken stop)
    {
        var began = time.GetTimestamp();
        using var patience = new CancellationTokenSource(limit, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(patience.Token, stop);
        try
        {
            return _probe is null ? null : await _probe.ProbeAsync(store, service, endpoint, either.Token);
        }
        catch (Exception exception) when (exception is OperationCanceledException or ObjectDisposedException && !stop.IsCancellationRequested)
        {
            return TimedOut(endpoint, began, $"no greeting within {limit.TotalSeconds:0.#} s");
        }
        catch (TimeoutException exception)
        {
            return TimedOut(endpoint, began, exception.Message);
        }
    }

    /// <summary>Tries a user at a standby. Returns null if that works. A refusal proves nothing, so it is <see cref="ProbeProblem.IsLocal"/>.</summary>
    internal async Task<ProbeProblem?> TryUserAsync(StoreNode store, StoreService service, string user, CancellationToken stop)
    {
        using var timeout = new CancellationTokenSource(ProbeTimeout, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, stop);
        try
        {
            var isAccepted = Trial is not null && await Trial.AcceptsAsync(store, service, user, either.Token);
            return isAccepted ? null : new("the user is not accepted") { IsLocal = true };
        }
        catch (Exception exception) when (exception is OperationCanceledException or ObjectDisposedException && !stop.IsCancellationRequested)
        {
            return new("no answer");
        }
    }

    private ProbeProblem? TimedOut(EndpointHealth endpoint, long began, string text) => Queues.Of(endpoint).WasBusySince(began)
        ? null
        : Lateness.WasLateSince(began) ? new($"{text}, while this proxy was short of processor time") { IsLocal = true } : new(text);

    /// <summary>Probes an address, but does not change its state.</summary>
    internal async Task<bool> WorksAsync(StoreNode store, StoreService service, EndpointHealth endpoint, CancellationToken cancellationToken)
    {
        var look = LookAsync(store, service, endpoint, ProbeTimeout, cancellationToken);
        await ((Task)look).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        cancellationToken.ThrowIfCancellationRequested();
        return look.IsCompletedSuccessfully && await look is null;
    }

    /// <summary>True if a server greets at the first port that shows whether it is alive.</summary>
    internal async Task<bool> GreetsAsync(StoreNode store, StoreCandidate server, CancellationToken cancellationToken) =>
        WitnessServices.Of(store, server) is [var main, ..] && await WorksAsync(store, main, server.For(main)!, cancellationToken);

    /// <summary>Records that a connection failed before the store was ready for a login: there was no connection, no TLS or no greeting.</summary>
    public void Failed(StoreNode store, StoreService service, EndpointHealth endpoint, string reason)
    {
        _metrics.Failed(store, endpoint);
        if (endpoint.Fail(options.Failures, time.GetUtcNow(), reason) && TryWatch(store, service, endpoint))
        {
            StoreHealthLog.Opened(logger, store.Id, NameOf(service), endpoint.ToString(), endpoint.Failures, reason, options.ProbeEvery.TotalSeconds);
        }
    }

    /// <summary>
    /// Probes an address in the background. Call this when the server there has closed an idle session, and so might be dead. A dead address is thus marked as
    /// down before logins fail there. An address is probed at most once in two seconds; a probe that would come sooner is postponed.
    /// </summary>
    public void Suspect(StoreNode store, EndpointHealth endpoint)
    {
        var now = time.GetTimestamp();
        if (_probe is not null && !endpoint.IsDown && endpoint.PlanTest(now, TicksOf(TestAfter), TicksOf(TestEvery)) is { } at)
        {
            var service = Services.First(service => store.Candidates.Any(candidate => candidate.For(service) == endpoint));
            _ = TestAsync(store, service, endpoint, time.GetElapsedTime(now, at));
        }

        long TicksOf(TimeSpan span) => (long)(span.TotalSeconds * time.TimestampFrequency);
    }

    /// <summary>
    /// Probes all addresses of a store in the background. Call this method when this proxy has no session at the store. Without a session, the proxy would not
    /// notice that the store has died.
    /// </summary>
    public void Suspect(StoreNode store)
    {
        foreach (var candidate in store.Candidates.Where(candidate => !candidate.IsOut))
        {
            if (Services.Select(candidate.For).FirstOrDefault(endpoint => endpoint is not null) is { } endpoint)
            {
                Suspect(store, endpoint);
            }
        }
    }

    /// <summary>
    /// Records that the store sent a greeting but did not answer a login. If only one user gets no answer, the mailbox may be slow. If several users get no
    /// answer, the store is slow.
    /// </summary>
    /// <param name="user">The user's canonical name, which is not logged.</param>
    public void Unanswered(StoreNode store, StoreService service, EndpointHealth endpoint, string user, string reason)
    {
        _metrics.Failed(store, endpoint);
        if (endpoint.FailLogin(user, options.SilentUsers, options.SilentWindow, time, reason, options.ReturnLogins)
            && TryWatch(store, service, endpoint))
        {
            StoreHealthLog.Silent(logger, store.Id, NameOf(service), endpoint.ToString(), options.SilentUsers, reason, options.TrialEvery.TotalSeconds);
        }
    }

    /// <summary>Records that the store answered a login, even by refusing it.</summary>
    public void Succeeded(EndpointHealth endpoint)
    {
        if (endpoint.Succeed())
        {
            NoteReturn(endpoint);
        }
    }

    /// <summary>
    /// Records that the user's own server greeted, but did not serve a login or delivery. Returns true if so many users have failed that the server must be
    /// tested.
    /// </summary>
    /// <param name="began">The start of the login or delivery, as a timestamp.</param>
    public bool NotServed(EndpointHealth endpoint, string user, string reason, long began) => endpoint.Work.Failed(user, reason, began, options, time);

    private void NoteReturn(EndpointHealth endpoint)
    {
        DownEndpoint? down;
        TimeSpan outage;
        lock (_gate)
        {
            down = _down.Find(one => one.Endpoint == endpoint);
            if (_isDisposed || down is null)
            {
                return;
            }

            outage = BringUp(down);
        }

        LogReturn(down, outage);
    }

    private async Task TestAsync(StoreNode store, StoreService service, EndpointHealth endpoint, TimeSpan delay)
    {
        try
        {
            string? problem;
            do
            {
                await Task.Delay(delay, time, _stop.Token);
                delay = TestAfter;
                problem = await LookAsync(store, service, endpoint, ProbeTimeout, _stop.Token) is { IsLocal: false } found ? found.Text : null;
                if (problem is not null)
                {
                    Failed(store, service, endpoint, problem);
                }
            }
            while (problem is not null && !endpoint.IsDown);
        }
        catch (Exception) when (_stop.IsCancellationRequested)
        {
            // This proxy is stopping.
        }
        catch (Exception exception)
        {
            StoreHealthLog.ProbeBroke(logger, exception, store.Id, NameOf(service), endpoint.ToString());
        }
    }

    // Begins to probe an address that is down. Returns false if this proxy is stopping.
    private bool TryWatch(StoreNode store, StoreService service, EndpointHealth endpoint)
    {
        lock (_gate)
        {
            if (_isDisposed)
            {
                return false;
            }

            var down = new DownEndpoint(store, service, endpoint);
            Schedule(down, options.ProbeEvery);
            _down.Add(down);
            _timer ??= time.CreateTimer(static self => ((StoreHealthMonitor)self!).Sweep(), this, SweepPeriod, SweepPeriod);
        }

        _metrics.Opened(store, endpoint);
        return true;
    }

    /// <summary>
    /// Waits until a login may begin. Simultaneous logins are limited in two cases: the store was down recently, or the server is taking over users from a dead
    /// server. In all other cases there is no wait.
    /// </summary>
    /// <exception cref="OperationCanceledException">The login could not begin in time.</exception>
    public ValueTask<ReturnTurn> EnterAsync(StoreNode store, CancellationToken cancellationToken) =>
        store.Health.IsCalm && store.Server is null ? default : WaitAsync(store, cancellationToken);

    public void Dispose()
    {
        lock (_gate)
        {
            _isDisposed = true;
            _timer?.Dispose();
            _down.Clear();
        }

        _stop.Cancel();
        _stop.Dispose();
        _metrics.Dispose();
    }

    internal static string NameOf(StoreService service) => service.ToString().ToLowerInvariant();

    // A probe begins at most this much later than planned.
    private TimeSpan SweepPeriod => options.ProbeEvery / 4;

    private async ValueTask<ReturnTurn> WaitAsync(StoreNode store, CancellationToken cancellationToken)
    {
        var turns = store.Server is { } server
            ? store.Health.RampOf(server, health => new ReturnRamp(health, options, time, isTakeover: true))
            : store.Health.Ramp(health => new ReturnRamp(health, options, time, isTakeover: false));
        if (turns is not { } ramp)
        {
            return default;
        }

        _metrics.Waiting(store, 1);
        try
        {
            return await ramp.EnterAsync(cancellationToken) ? new ReturnTurn(ramp, false) : ReturnTurn.Refused;
        }
        finally
        {
            _metrics.Waiting(store, -1);
        }
    }

    // The caller must hold the lock if the address is already in _down.
    private void Schedule(DownEndpoint down, TimeSpan pause) =>
        down.NextProbe = time.GetTimestamp() + (long)(pause.TotalSeconds * (0.75 + (0.5 * random.NextDouble())) * time.TimestampFrequency);

    private void Sweep()
    {
        List<DownEndpoint> due;
        lock (_gate)
        {
            foreach (var gone in _down.Where(down => down.Endpoint.IsRetired).ToList())
            {
                _down.Remove(gone);
                _metrics.Closed(gone.Store, gone.Endpoint);
                StoreHealthLog.Dropped(logger, gone.Store.Id, NameOf(gone.Service), gone.Endpoint.ToString());
            }

            var now = time.GetTimestamp();
            due = [.. _down.Where(down => !down.IsProbed && now >= down.NextProbe)];
            due.ForEach(down => down.IsProbed = true);
            if (_down.Count == 0)
            {
                _timer?.Dispose();
                _timer = null;
            }
        }

        // The probes are not awaited, so that they run at the same time.
        foreach (var down in due)
        {
            _ = ProbeAsync(down);
        }
    }

    private async Task ProbeAsync(DownEndpoint down)
    {
        string? problem;
        var outage = TimeSpan.Zero;
        bool isSilent;
        try
        {
            problem = _probe is null ? "there is no probe"
                : (await LookAsync(down.Store, down.Service, down.Endpoint, ProbeTimeout, _stop.Token))?.Text;
        }
        catch (Exception) when (_stop.IsCancellationRequested)
        {
            // This proxy is stopping.
            return;
        }
        catch (Exception exception)
        {
            problem = exception.Message;
            StoreHealthLog.ProbeBroke(logger, exception, down.Store.Id, NameOf(down.Service), down.Endpoint.ToString());
        }

        lock (_gate)
        {
            if (_isDisposed)
            {
                return;
            }

            down.IsProbed = false;
            if (problem is not null)
            {
                down.Endpoint.FailProbe(problem);
            }

            isSilent = down.Endpoint.IsSilent && problem is null;
            Schedule(down, isSilent ? options.TrialEvery : options.ProbeEvery);
            if (!_down.Contains(down))
            {
                return;
            }

            if (problem is null && !isSilent)
            {
                outage = BringUp(down);
            }
        }

        if (isSilent)
        {
            // The address sends a greeting, but it went down because it did not answer logins. Only a login can show whether it works again.
            down.Endpoint.AllowTrial();
            StoreHealthLog.StillDown(
                logger, down.Store.Id, NameOf(down.Service), down.Endpoint.ToString(), "it accepts connections; the next login is tried there");
            return;
        }

        if (problem is not null)
        {
            StoreHealthLog.StillDown(logger, down.Store.Id, NameOf(down.Service), down.Endpoint.ToString(), problem);
            return;
        }

        LogReturn(down, outage);
    }

    // Marks an address as up, and returns the length of its outage. The caller must hold the lock. Otherwise, another thread could see an address that is no
    // longer in _down but still has IsDown set.
    private TimeSpan BringUp(DownEndpoint down)
    {
        var now = time.GetUtcNow();
        _down.Remove(down);

        // The limit for logins must begin before the address counts as up, or too many logins could begin at once.
        down.Store.Health.MarkBack();
        return down.Endpoint.MarkUp(now);
    }

    private void LogReturn(DownEndpoint down, TimeSpan outage)
    {
        _metrics.Closed(down.Store, down.Endpoint);
        StoreHealthLog.Closed(logger, down.Store.Id, NameOf(down.Service), down.Endpoint.ToString(), outage.TotalSeconds);
    }

    // An address that is down, and the store's data from the moment when the address went down.
    private sealed class DownEndpoint(StoreNode store, StoreService service, EndpointHealth endpoint)
    {
        public StoreNode Store => store;

        public StoreService Service => service;

        public EndpointHealth Endpoint => endpoint;

        /// <summary>The time of the next probe, as a timestamp of the time provider.</summary>
        public long NextProbe { get; set; }

        public bool IsProbed { get; set; }
    }
}

/// <summary>A store's address that is down for this proxy.</summary>
/// <param name="Service">The service, e.g. <c>imap</c> or <c>lmtp</c>.</param>
public sealed record DownAddress(string Store, string Service, string Address, DateTimeOffset Since, string Reason);
