namespace MailProxy.Proxy.Login.Connect;

/// <summary>
/// The addresses of a store, in the order in which one session tries them. Each address gets a part of the time in <c>Limits:StoreConnect</c>, so that an
/// address that never answers leaves time for the others.
/// </summary>
/// <param name="candidates">The addresses to try, with the best one first. The list is empty if all addresses are down.</param>
/// <param name="key">
/// The user's name, or the session's id if the session serves several users. The health monitor uses this key to recognise logins of the same user.
/// </param>
/// <param name="health">The health monitor to notify when the store does not answer a login, or null if there is no monitor.</param>
internal sealed class ConnectAttempts(
    StoreNode node, ServicePort port, IReadOnlyList<StoreCandidate> candidates, string key, LimitOptions limits, SessionDeadline deadline, TimeProvider time,
    StoreHealthMonitor? health, Lateness? lateness)
{
    // An attempt to connect to one address of a store gets at least this much time. A round trip around the world takes 0.3 s, and a lost first packet is sent
    // again after 1 s (RFC 6298 2).
    private static readonly TimeSpan LeastShare = TimeSpan.FromSeconds(1.5);

    // If a server sends no greeting within this time, the proxy tests the server. If the test fails, the server's users soon go to another server with the same
    // mailboxes.
    private static readonly TimeSpan SilentServer = TimeSpan.FromSeconds(1);

    private long _begun = time.GetTimestamp();
    private long _askedAt;
    private Turn _turn;
    private bool _isUnderWay;
    private bool _isUnanswered;
    private int _next;

    public StoreNode Node => node;

    public ServicePort Port => port;

    public string Key => key;

    /// <summary>
    /// True if anybody could have sent this attempt. Stores delay their answers to brute force, and odd names break their
    /// queries, so nothing after the greeting counts against the server.
    /// </summary>
    public bool IsUnproven { get; set; }

    public SessionDeadline Deadline => deadline;

    private SessionDeadline OfSession => deadline.Outer ?? deadline;

    /// <summary>The address that the session is trying, or null before the first attempt.</summary>
    public EndpointHealth? Endpoint { get; private set; }

    public bool HasMore => _next < candidates.Count;

    public bool IsGreeted { get; private set; }

    /// <summary>Watches the login at the user's own server. Null if the store has no other server.</summary>
    public ServerLogin? Server { get; set; }

    /// <summary>The time limit for the store's greeting. The limit is shorter while other addresses remain to be tried.</summary>
    public TimeSpan GreetingLimit => HasMore ? Share(1, time.GetTimestamp()) : limits.StoreGreeting;

    /// <summary>True if the user's own server was found full at this service.</summary>
    public bool IsFull => Server is not null && node.Candidates[0].For(port.Service)?.Load.IsFull == true;

    private EndpointHealth? Coming => HasMore ? candidates[_next].For(port.Service) : null;

    /// <summary>Takes a turn at the first address, or returns false if the session must wait. The caller must call <see cref="EndTurn"/>.</summary>
    public bool TryTakeTurn() => health is null || Coming is not { IsDown: false } endpoint || health.Queues.Of(endpoint).TryTake(_begun, out _turn);

    /// <summary>Waits for a turn, and passes over addresses that go down meanwhile. Returns null if the session may connect.</summary>
    /// <param name="isNeedless">Is called from other threads during the wait.</param>
    public async Task<FailureReport?> WaitForTurnAsync(IStoreClient client, Func<bool> isNeedless)
    {
        var asker = new Asker(key, client.Client?.Address);
        for (var began = _begun; Coming is { } endpoint; _next++)
        {
            var turn = await health!.Queues.WaitAsync(
                node, endpoint, asker, limits.StoreLogin - time.GetElapsedTime(began), () => OfSession.IsHalfClosed || isNeedless(), deadline.Token);
            await client.ReturnHomeAsync();
            (_turn, _begun) = (turn ?? default, time.GetTimestamp());
            if (turn is not null)
            {
                break;
            }

            if (!endpoint.IsDown)
            {
                var why = OfSession.IsHalfClosed ? "the client left before its turn" : $"no permit within {time.GetElapsedTime(began).TotalSeconds:0} s";
                return new(ProxyFailure.StoreUnreachable, $"it is busy with other logins or mail: {why}", null) { Store = node.Id };
            }
        }

        return null;
    }

    /// <summary>Lets the next session begin. Idempotent.</summary>
    public void EndTurn(bool isAnswered = false)
    {
        _turn.End(isAnswered);
        _turn = default;
    }

    /// <summary>Returns the next address to try, or null if there are no more.</summary>
    public EndpointHealth? Next()
    {
        IsGreeted = _isUnanswered = false;
        return Endpoint = HasMore ? candidates[_next++].For(port.Service) : null;
    }

    /// <summary>
    /// Starts the timer for the next step at this address, e.g. for connecting. Each step gets a part of the time in <c>Limits:StoreConnect</c>.
    /// </summary>
    /// <param name="steps">The number of steps that are left at this address, including the next one.</param>
    public PhaseLimit Limit(int steps, out TimeSpan share)
    {
        // The time limit of the first step began when this object was made.
        var now = _isUnderWay ? time.GetTimestamp() : _begun;
        _isUnderWay = true;
        _askedAt = now;
        share = Share(steps, now);
        var limit = deadline.Within(share, now);
        WatchServer(now);
        return limit;
    }

    /// <summary>
    /// Starts the timer that detects a server that sends no greeting. After connecting to the store, first set the time limit for the greeting, and then call
    /// this.
    /// </summary>
    public void WatchServer(long now)
    {
        if (Server is not null)
        {
            deadline.WatchAfter(SilentServer, this, now);
        }
    }

    /// <summary>
    /// Call this when the store has sent its greeting. Errors before the greeting count as faults of the store's address. After the greeting,
    /// <c>Limits:StoreLogin</c> is the time limit.
    /// </summary>
    public void Greeted()
    {
        IsGreeted = true;
        var now = _askedAt = time.GetTimestamp();
        deadline.Within(Server?.Greeted(Endpoint!, now) ?? limits.StoreLogin, now);
        if (Server is not null)
        {
            WatchServer(now);
        }
        else if (health is not null)
        {
            deadline.WatchAfter(health.SilentAfter, this, now);
        }
    }

    /// <summary>Tells the health monitor or the router that the store has not answered for a while. The session itself continues to wait.</summary>
    public void PhaseIsSlow()
    {
        if (!IsGreeted)
        {
            Server?.Suspect();
        }
        else if (Server is not null)
        {
            Server.StillWaits(this);
        }
        else if (health is not null)
        {
            TellHealth(TimedOut($"no answer to a login for {health.SilentAfter.TotalSeconds:0.#} s"));
        }
    }

    /// <summary>Ends the try at an address that has accepted the connection. Returns how far it got.</summary>
    /// <param name="failure">Null for a success.</param>
    public Reach Conclude(FailureReport? failure)
    {
        TellHealth(failure);
        EndTurn(isAnswered: failure is null);
        return AddressPolicy.ReachOf(failure is null ? null : OutcomeCodes.Of(failure.Failure), IsGreeted);
    }

    /// <summary>Returns the report of a wait for the current address that has lasted too long.</summary>
    public FailureReport TimedOut(string reason) =>
        new(ProxyFailure.StoreTimeout, reason, null) { WasLate = lateness?.WasLateSince(_askedAt) == true };

    /// <summary>Lets the policy for addresses read how the try at the current one has ended.</summary>
    /// <param name="failure">Null for a success.</param>
    public void TellHealth(FailureReport? failure)
    {
        if (failure is null)
        {
            health?.Succeeded(Endpoint!);
            return;
        }

        var attempt = RecordOf(failure);
        var contact = ContactOf(failure);
        if (IsGreeted && failure.Failure == ProxyFailure.StoreTimeout && !failure.WasLate && !contact.IsCrowdedOut)
        {
            // One silence is seen several times, and counts once.
            if (_isUnanswered)
            {
                return;
            }

            _isUnanswered = true;
        }

        AddressPolicy.Read(attempt, contact, health);
    }

    /// <summary>Returns the record of the try at the current address.</summary>
    /// <param name="failure">Null for a success.</param>
    public Attempt RecordOf(FailureReport? failure)
    {
        var kind = port.Service is StoreService.Lmtp or StoreService.Smtp ? AttemptKind.IncomingMail : AttemptKind.Login;
        var session = OfSession.Session;
        var attempt = new Attempt(kind, session?.Listener.Name ?? "", session?.Client)
        {
            Store = node.Id,
            Server = node.Server,
            MayBeProvoked = IsUnproven && IsGreeted,
        };
        return failure is null ? attempt : attempt.Failed(failure, failure.Reason);
    }

    /// <summary>Returns where that try has led.</summary>
    public ServerContact ContactOf(FailureReport? failure) => new(node, port.Service, Endpoint!, key, _askedAt)
    {
        IsGreeted = IsGreeted,
        IsCrowdedOut = failure?.Failure == ProxyFailure.StoreTimeout && health?.Queues.Of(Endpoint!).WasBusySince(_begun) == true,
    };

    private TimeSpan Share(int steps, long now)
    {
        var tries = steps + candidates.Count - _next;
        var share = (limits.StoreConnect - time.GetElapsedTime(_begun, now)) / tries;
        return share > LeastShare || (tries == 1 && share > TimeSpan.Zero) ? share : LeastShare < limits.StoreConnect ? LeastShare : limits.StoreConnect;
    }
}
