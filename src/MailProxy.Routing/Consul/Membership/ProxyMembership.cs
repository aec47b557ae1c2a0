namespace MailProxy.Routing.Consul.Membership;

/// <summary>
/// Lists this proxy in Consul with the key <c>mailproxy/proxies/NODE</c>. The proxy writes the key before it reads the routes. At shutdown, it deletes the key
/// after its last mail session has ended. A command that moves a user waits for the confirmation of every listed proxy. The key belongs to a Consul session, so
/// Consul deletes it if the proxy dies.
/// </summary>
internal sealed class ProxyMembership(
    IConsulClient consul, ConsulKeys keys, MoveParticipation options, Func<AppliedRoutes> applied, TimeProvider time, ILogger logger) : IAsyncDisposable
{
    /// <summary>The TTL of the session. If the proxy dies, Consul ends its session within twice this time.</summary>
    internal static readonly TimeSpan Ttl = TimeSpan.FromSeconds(15);

    private static readonly TimeSpan RetryPause = TimeSpan.FromSeconds(1);

    // If another Consul session holds this proxy's key, the proxy ends that session. It then waits this long before it locks the key. Without the pause, two
    // proxies with the same name would end each other's sessions nonstop.
    private static readonly TimeSpan EvictPause = TimeSpan.FromMilliseconds(100);

    // After this time, the proxy writes its key again even without a change, because somebody may have deleted the key.
    private static readonly TimeSpan RewriteEvery = TimeSpan.FromMinutes(1);

    // When the proxy begins to use new routes, it reports their version to Consul within this time. A command that changes the routes of many users waits for
    // this report from every proxy.
    private static readonly TimeSpan TellPause = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan StopLimit = TimeSpan.FromSeconds(3);

    private readonly BackgroundLoop _loop = new();
    private readonly TaskCompletionSource _listed = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly DateTimeOffset _started = time.GetUtcNow();
    private string? _session;
    private string? _problem;
    private AppliedRoutes? _told;
    private ReachReport? _toldReach;
    private (string? Session, bool HasOwnUsers) _toldCopy;
    private long _written;
    private bool _toldServes;
    private (string? Session, bool Serves, long At) _toldKnown;
    private bool _mayBeKnown;

    /// <summary>Completes when the proxy is listed in Consul. Also completes if Consul refuses that, because the token lacks the permission.</summary>
    public Task ListedAsync => _listed.Task;

    /// <summary>For /readyz: the reason why the proxy cannot be listed in Consul. Null if the proxy is listed.</summary>
    public string? Problem => Volatile.Read(ref _problem);

    /// <summary>Supplies a part of the proxy's key. Set this before <see cref="Start"/>.</summary>
    public StoreReach? Reach { get; set; }

    public void Start() => _loop.Run(RunAsync);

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

    private async Task PauseAsync(TimeSpan pause)
    {
        var began = time.GetTimestamp();
        do
        {
            var left = pause - time.GetElapsedTime(began);
            await Task.Delay(left < TimeSpan.Zero ? TimeSpan.Zero : left < TellPause ? left : TellPause, time, _loop.Token);
        }
        while (time.GetElapsedTime(began) < pause
            && (Problem is not null || (_told, _toldReach, _toldServes) == (applied(), Reach?.Report, options.ServesUsers())));
    }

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

            var (routes, reach, serves) = (applied(), Reach?.Report, options.ServesUsers());
            var isTold = (_told, _toldReach, _toldServes) == (routes, reach, serves);
            if (_session is not null && isTold && Problem is null && time.GetElapsedTime(_written) < RewriteEvery)
            {
                return Ttl / 3;
            }

            _session ??= await consul.Session.CreateAsync(ConsulLease.Definition($"mailproxy proxy {options.NodeId}", "delete", Ttl), _loop.Token);
            var value = JsonSerializer.SerializeToUtf8Bytes(
                new ProxyDocument
                {
                    Version = options.Version,
                    Started = _started,
                    Applied = routes.Pins,
                    Slots = routes.Slots,
                    SlotCount = routes.SlotCount,
                    Reach = reach,
                    ServesNobody = serves ? null : true,
                    Admin = options.Admin
                }, RoutingJson.Default.ProxyDocument);
            if (!await consul.Kv.AcquireAsync(keys.Proxy(options.NodeId), value, _session, _loop.Token))
            {
                return await EvictAsync();
            }

            await TellCopyAsync();
            await JoinRosterAsync(serves);
            (_told, _toldReach, _toldServes, _written) = (routes, reach, serves, time.GetTimestamp());
            Volatile.Write(ref _problem, null);
            _listed.TrySetResult();
            return Ttl / 3;
        }
        catch (ConsulException e)
        {
            return Failed(e);
        }
        catch (OutOfMemoryException)
        {
            // The session outlasts some failed turns. If this loop ended, the proxy would seem to have lost Consul.
            return RetryPause;
        }
    }

    // This key outlasts the session, so that commands still know a proxy that has lost Consul (see Roster).
    private async Task JoinRosterAsync(bool serves)
    {
        if (_toldKnown.Session == _session && _toldKnown.Serves == serves && time.GetElapsedTime(_toldKnown.At) < RewriteEvery)
        {
            return;
        }

        var document = new ProxyDocument { Version = options.Version, Started = _started, Admin = options.Admin, ServesNobody = serves ? null : true };
        _mayBeKnown = true;
        await consul.Kv.PutAsync(
            keys.Known + options.NodeId, JsonSerializer.SerializeToUtf8Bytes(document, RoutingJson.Default.ProxyDocument), _loop.Token);
        _toldKnown = (_session, serves, time.GetTimestamp());
    }

    private async Task LeaveRosterAsync(CancellationToken limit)
    {
        if (!_mayBeKnown)
        {
            return;
        }

        try
        {
            var departure = options.Departure();
            if (departure == ProxyDeparture.ForGood)
            {
                await consul.Kv.DeleteAsync(keys.Known + options.NodeId, limit);
                return;
            }

            var mark = new ProxyDocument
            {
                Version = options.Version,
                Started = _started,
                IsForgotten = true,
                Stopped = time.GetUtcNow(),
                HasFailedToStart = departure == ProxyDeparture.FailedToStart ? true : null,
            };
            await consul.Kv.PutAsync(keys.Known + options.NodeId, JsonSerializer.SerializeToUtf8Bytes(mark, RoutingJson.Default.ProxyDocument), limit);
        }
        catch (Exception e) when (e is ConsulException or OperationCanceledException)
        {
            logger.LogWarning(
                "Consul has not heard that this proxy stops ({Problem}). If it does not start again, run: mailproxy proxies forget {Node}", e.Message,
                options.NodeId);
        }
    }

    // While this key exists and the proxy does not answer, no pin is removed: the proxy could return with homes from before a move.
    // It is written again for each session, because Consul may have lost it with the old one.
    private async Task TellCopyAsync()
    {
        if (options.HasOwnUsers?.Invoke() is not { } hasOwnUsers || _toldCopy == (_session, hasOwnUsers))
        {
            return;
        }

        var key = keys.Copies + options.NodeId;
        if (hasOwnUsers)
        {
            await consul.Kv.PutAsync(key, Encoding.UTF8.GetBytes(options.Version), _loop.Token);
        }
        else
        {
            await consul.Kv.DeleteAsync(key, _loop.Token);
        }

        _toldCopy = (_session, hasOwnUsers);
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
        else if (e.Fault is ConsulFault.Denied or ConsulFault.Permanent)
        {
            _listed.TrySetResult();
        }

        var text = $"moves: this node cannot keep {keys.Proxy(options.NodeId)}: {e.Message}";
        if (Interlocked.Exchange(ref _problem, text) != text)
        {
            logger.LogWarning("This node cannot keep {Key}, so no user can be moved until it can: {Problem}", keys.Proxy(options.NodeId), e.Message);
        }

        return RetryPause;
    }
}

/// <summary>The versions of the routes that a proxy uses.</summary>
/// <param name="Slots">The ModifyIndex of the slot table, or 0 if there is no table.</param>
/// <param name="SlotCount">The number of slots in the slot table, or null if there is no table.</param>
internal sealed record AppliedRoutes(ulong Pins, ulong Slots, int? SlotCount);
