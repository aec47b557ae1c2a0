using Microsoft.Extensions.Logging.Abstractions;

namespace MailProxy.Routing.Consul.Membership;

/// <summary>
/// Lists this proxy in Consul with the key <c>mailproxy/proxies/NODE</c>. The proxy writes the key before it reads the routes. At shutdown, it deletes the key
/// after its last mail session has ended. A command that moves a user waits for the confirmation of every listed proxy. The key belongs to a Consul session, so
/// Consul deletes it if the proxy dies.
/// </summary>
internal sealed class ProxyMembership(
    IConsulClient consul, ConsulKeys keys, MoveParticipation options, Func<AppliedRoutes> applied, WatchOptions watch, TimeProvider time, ILogger logger)
    : IAsyncDisposable
{
    /// <summary>The TTL of the session. If the proxy dies, Consul ends its session within twice this time.</summary>
    internal static readonly TimeSpan Ttl = TimeSpan.FromSeconds(15);

    private static readonly TimeSpan RetryPause = TimeSpan.FromSeconds(1);

    // If another Consul session holds this proxy's key, the proxy ends that session. It then waits this long before it locks the key. Without the pause, two
    // proxies with the same name would end each other's sessions nonstop.
    private static readonly TimeSpan EvictPause = TimeSpan.FromMilliseconds(100);

    // When the proxy begins to use new routes, it reports their version to Consul within this time. A command that changes the routes of many users waits for
    // this report from every proxy.
    private static readonly TimeSpan TellPause = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan StopLimit = TimeSpan.FromSeconds(3);

    private readonly BackgroundLoop _loop = new();
    private readonly TaskCompletionSource _listed = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly DateTimeOffset _started = time.GetUtcNow();
    private volatile string? _session;
    private string? _problem;
    private AppliedRoutes? _told;
    private ReachReport? _toldReach;
    private bool _toldServes;
    private volatile bool _isKeyLost;
    private volatile bool _isRefused;

    /// <summary>Completes when the proxy is listed in Consul.</summary>
    public Task ListedAsync => _listed.Task;

    /// <summary>
    /// True if Consul would give this proxy routes, but has never listed it. Moves then go on without it, so it must not serve, even with saved routes.
    /// </summary>
    public bool IsRefused => _isRefused;

    /// <summary>For /readyz: the reason why the proxy cannot be listed in Consul. Null if the proxy is listed.</summary>
    public string? Problem => Volatile.Read(ref _problem);

    /// <summary>Supplies a part of the proxy's key. Set this before <see cref="Start"/>.</summary>
    public StoreReach? Reach { get; set; }

    private LastingKeys Lasting => field ??= new(consul, keys, options, _started, time);

    public void Start() => _loop.Run(() => Task.WhenAll(
        RunAsync(), WatchAsync(keys.Proxy(options.NodeId), pair => pair?.Session == _session), WatchAsync(Lasting.KnownKey, Lasting.IsOwn)));

    public async ValueTask DisposeAsync()
    {
        await _loop.DisposeAsync();
        using var limit = new CancellationTokenSource(StopLimit, time);
        await LeaveRosterAsync(limit.Token);
        if (_session is not null)
        {
            try
            {
                await consul.Session.DestroyAsync(_session, limit.Token);
            }
            catch (Exception e) when (e is ConsulException or OperationCanceledException)
            {
                logger.LogWarning(
                    "The key {Key} could not be deleted ({Problem}); Consul deletes it within {Seconds} s", keys.Proxy(options.NodeId), e.Message,
                    2 * Ttl.TotalSeconds);
            }
        }
    }

    private async Task RunAsync()
    {
        try
        {
            while (true)
            {
                await PauseAsync(await TurnAsync());
            }
        }
        catch (OperationCanceledException) when (_loop.IsStopping)
        {
            logger.LogDebug("{Node} is not listed as a live proxy any more", options.NodeId);
        }
    }

    private async Task WatchAsync(string key, Func<KvPair?, bool> isOwn)
    {
        await ListedAsync.WaitAsync(_loop.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (!_loop.IsStopping)
        {
            var source = new OwnKey(consul, key, pair => _isKeyLost = _isKeyLost || !isOwn(pair));
            await new BlockingWatch<KvPair?>(source, watch, time, Random.Shared, NullLogger.Instance).RunAsync(_loop.Token);
        }
    }

    private async Task PauseAsync(TimeSpan pause)
    {
        var began = time.GetTimestamp();
        do
        {
            var left = pause - time.GetElapsedTime(began);
            await Task.Delay(left < TimeSpan.Zero ? TimeSpan.Zero : left < TellPause ? left : TellPause, time, _loop.Token);
        }
        while (time.GetElapsedTime(began) < pause && (Problem is not null || IsTold()));
    }

    private bool IsTold() => !_isKeyLost && (_told, _toldReach, _toldServes) == (applied(), Reach?.Report, options.ServesUsers());

    // Renews the session, or writes the proxy's key. Returns the time to wait before the next call.
    private async Task<TimeSpan> TurnAsync()
    {
        try
        {
            if (_session is not null && !await consul.Session.RenewAsync(_session, _loop.Token))
            {
                logger.LogWarning("Consul has lost this node's session; {Key} is written again", keys.Proxy(options.NodeId));
                _session = null;
            }

            if (_session is not null && Problem is null && IsTold())
            {
                return Ttl / 3;
            }

            if (_session is null || _isKeyLost)
            {
                _isKeyLost = false;
                _told = null;
                Lasting.Doubt();
            }

            var (routes, reach, serves) = (applied(), Reach?.Report, options.ServesUsers());
            _session ??= await consul.Session.CreateAsync(ConsulLease.Definition($"mailproxy proxy {options.NodeId}", "delete", Ttl), _loop.Token);
            var value = LiveProxies.Write(new()
            {
                Version = options.Version,
                Started = _started,
                Applied = routes.Pins,
                Heard = routes.Heard,
                Slots = routes.Slots,
                SlotCount = routes.SlotCount,
                Reach = reach,
                ServesNobody = serves ? null : true,
                Admin = options.Admin,
                Group = options.Group,
            });
            if (!await consul.Kv.AcquireAsync(keys.Proxy(options.NodeId), value, _session, _loop.Token))
            {
                return await EvictAsync();
            }

            await Lasting.WriteAsync(serves, _loop.Token);
            (_told, _toldReach, _toldServes, _isRefused) = (routes, reach, serves, false);
            Volatile.Write(ref _problem, null);
            _listed.TrySetResult();
            return Ttl / 3;
        }
        catch (ConsulException e)
        {
            _isRefused = _isRefused || (e.Fault is ConsulFault.Denied or ConsulFault.Permanent && !ListedAsync.IsCompleted && await MayReadAsync());
            return Failed(e);
        }
        catch (OutOfMemoryException)
        {
            // The session outlasts some failed turns. If this loop ended, the proxy would seem to have lost Consul.
            return RetryPause;
        }
    }

    // A Consul that does not know the token at all, as after the loss of its data, counts as one that is down.
    private async Task<bool> MayReadAsync()
    {
        try
        {
            await consul.Kv.GetAsync(keys.Slots, default, _loop.Token);
            return true;
        }
        catch (ConsulException)
        {
            return false;
        }
    }

    private async Task LeaveRosterAsync(CancellationToken limit)
    {
        try
        {
            await Lasting.LeaveAsync(limit);
        }
        catch (Exception e) when (e is ConsulException or OperationCanceledException)
        {
            logger.LogWarning(
                "Consul has not heard that this proxy stops ({Problem}). If it does not start again, run: mailproxy proxies forget {Node}", e.Message,
                options.NodeId);
        }
    }

    // Ends the other Consul session that has locked this proxy's key. Node names are unique, so that session belongs to an earlier process of this proxy, which
    // has crashed.
    private async Task<TimeSpan> EvictAsync()
    {
        var holder = (await consul.Kv.GetAsync(keys.Proxy(options.NodeId), default, _loop.Token)).Value;
        if (holder?.Session is { } other && other != _session)
        {
            logger.LogWarning("{Key} is held by another session: this node has crashed, or another node has the same name. The key is taken over", holder.Key);
            await consul.Session.DestroyAsync(other, _loop.Token);
            return EvictPause;
        }

        return RetryPause;
    }

    private TimeSpan Failed(ConsulException e)
    {
        if (e.Fault is ConsulFault.Permanent && _session is not null)
        {
            // Consul has several different errors for a lost session. So after any permanent error, the proxy creates a new session.
            _session = null;
        }

        var text = $"moves: this node cannot keep {keys.Proxy(options.NodeId)}: {e.Message}";
        if (Interlocked.Exchange(ref _problem, text) != text)
        {
            var effect = ListedAsync.IsCompleted ? "no user can be moved" : "it does not load the routes";
            logger.LogWarning("This node cannot keep {Key}, so {Effect} until it can: {Problem}", keys.Proxy(options.NodeId), effect, e.Message);
        }

        return RetryPause;
    }

    private sealed class OwnKey(IConsulClient consul, string key, Action<KvPair?> take) : IWatchSource<KvPair?>
    {
        public string Name => key;

        public Task<ConsulAnswer<KvPair?>> ReadAsync(ConsulQuery query, CancellationToken cancellationToken) =>
            consul.Kv.GetAsync(key, query, cancellationToken);

        public ValueTask<WatchVerdict> TakeAsync(ConsulAnswer<KvPair?> answer, CancellationToken cancellationToken)
        {
            take(answer.Value);
            return new(WatchVerdict.Believed);
        }
    }
}

/// <summary>The versions of the routes that a proxy uses.</summary>
/// <param name="Slots">The ModifyIndex of the slot table, or 0 if there is no table.</param>
/// <param name="SlotCount">The number of slots in the slot table, or null if there is no table.</param>
/// <param name="Heard">See <see cref="ProxyDocument.Heard"/>.</param>
internal sealed record AppliedRoutes(ulong Pins, ulong Slots, int? SlotCount, ulong? Heard = null);
