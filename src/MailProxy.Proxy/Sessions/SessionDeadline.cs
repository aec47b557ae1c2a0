namespace MailProxy.Proxy.Sessions;

/// <summary>
/// Cancels a session that is not logged in at a store yet. This happens when a time limit passes, the client closes the connection, an operator ends the
/// session, the session is evicted, or the node stops. All reasons share one token, because separate timers and linked tokens for each phase would make
/// logins slower.
/// </summary>
internal sealed class SessionDeadline : IEvictable, IDisposable
{
    private const long Never = long.MaxValue;

    private readonly Lock _gate = new();
    private readonly SessionDeadlines _sweep;
    private CancellationTokenSource _source = new();
    private CancellationTokenRegistration _clientGone;
    private readonly CancellationTokenRegistration _stop;
    private long _preLoginEnd;
    private long _phaseEnd = Never;
    private long _slowAt = Never;
    private long _usualHandshakeEnd = Never;
    private long _latestHandshakeEnd;
    private ITlsFeature? _tls;
    private ConnectAttempts? _watcher;
    private readonly TimeSpan _halfClose;
    private bool _isHalfClosed;
    private bool _awaitsStore;
    private bool _isEvictionDue;
    private bool _isOver;

    /// <param name="now">The current timestamp, or null to read the time here.</param>
    public SessionDeadline(SessionDeadlines sweep, TimeSpan preLogin, CancellationToken clientGone, CancellationToken stop, long? now = null)
    {
        _sweep = sweep;
        _preLoginEnd = sweep.After(preLogin, now);
        _clientGone = clientGone.UnsafeRegister(static self => ((SessionDeadline)self!).Cancel(DeadlineCause.ClientGone), this);
        _stop = stop.UnsafeRegister(static self => ((SessionDeadline)self!).Cancel(DeadlineCause.NodeStops), this);
        sweep.Add(this);
    }

    public SessionDeadline(SessionDeadlines sweep, SessionContext session, LimitOptions limits, long now, CancellationToken stop)
        : this(sweep, limits.PreLogin, CancellationToken.None, stop, now)
    {
        (Session, _halfClose) = (session, limits.HalfClose);
        _clientGone = session.Connection.ConnectionClosed.UnsafeRegister(static self => ((SessionDeadline)self!).ClientEnds(), this);
        Charge = session.Connection.Features.Get<PreLoginCharge>();
        Charge?.Tell(this);
    }

    /// <summary>The index of this object in the list of <see cref="SessionDeadlines"/>.</summary>
    public int SweepIndex { get; set; }

    /// <summary>
    /// The session that this deadline belongs to. It is needed to list the sessions for an operator. Null if the deadline is not for a client's session.
    /// </summary>
    public SessionContext? Session { get; }

    /// <summary>What the session takes from the budget for connections without a login. Null if it is in none.</summary>
    public PreLoginCharge? Charge { get; }

    /// <summary>True if the session must end for the budget. The token may not be cancelled yet.</summary>
    public bool IsEvicted => Charge is { IsEvicted: true, IsCounted: true };

    /// <summary>The deadline of the client's session, if this one is only for a part of its login.</summary>
    public SessionDeadline? Outer { get; init; }

    /// <summary>True if the client has closed its sending side. Most such clients have gone.</summary>
    public bool IsHalfClosed => Volatile.Read(ref _isHalfClosed);

    /// <summary>While this is true, a client whose connection breaks counts as half closed, so the current step can finish.</summary>
    public bool OutlastsClient { get; set; }

    public bool IsInHandshake => Volatile.Read(ref _usualHandshakeEnd) != Never;

    /// <summary>True if the handshake causes work, for which others may have to wait.</summary>
    public bool IsBusyWithHandshake => IsInHandshake && _tls!.HasHello;

    public DeadlineCause Cause { get; private set; }

    /// <summary>How a session ends whose token is cancelled.</summary>
    public ProxyFailure Ending => Cause switch
    {
        DeadlineCause.NodeStops => ProxyFailure.Draining,
        DeadlineCause.Kicked => ProxyFailure.EndedByOperator,
        DeadlineCause.PreLogin => ProxyFailure.PreLoginTimeout,
        DeadlineCause.Evicted => ProxyFailure.Evicted,
        _ => ProxyFailure.ClientLeft,
    };

    /// <summary>
    /// The token that cancels the session. Read this property again in each phase. If a phase's time limit has cancelled the token, a new token replaces it.
    /// </summary>
    public CancellationToken Token => _source.Token;

    /// <summary>
    /// Sets the time limit of the phase that begins now. The limit applies until the result is disposed. Only one phase can have a limit at a time.
    /// </summary>
    /// <param name="now">The current timestamp, or null to read the time here.</param>
    public PhaseLimit Within(TimeSpan limit, long? now = null)
    {
        Volatile.Write(ref _phaseEnd, _sweep.After(limit, now));
        return new PhaseLimit(this);
    }

    /// <summary>
    /// Like <see cref="Within"/>, for a store's answer to LMTP or SMTP. An eviction waits for the end of this phase, because a cancelled wait counts against
    /// the store, and any client can bring an eviction about.
    /// </summary>
    public PhaseLimit WithinAtStore(TimeSpan limit)
    {
        lock (_gate)
        {
            _awaitsStore = true;
            if (Cause == DeadlineCause.Evicted)
            {
                (Cause, _source, _isEvictionDue) = (DeadlineCause.None, new CancellationTokenSource(), true);
            }
        }

        return Within(limit);
    }

    /// <summary>Like <see cref="Within"/>, for the TLS handshake with the client. Its limit grows in a storm.</summary>
    public PhaseLimit WithinHandshake(LimitOptions limits, ITlsFeature tls)
    {
        _tls = tls;
        var limit = Within(limits.Handshake);
        _latestHandshakeEnd = _sweep.After(limits.PreLogin - limits.Handshake, _phaseEnd);
        Volatile.Write(ref _usualHandshakeEnd, _phaseEnd);
        return limit;
    }

    /// <summary>Gives a handshake this much more than its usual time. Time is never taken back, because the last of a storm has waited longest.</summary>
    public void ExtendHandshake(TimeSpan extra)
    {
        lock (_gate)
        {
            if (IsInHandshake)
            {
                _phaseEnd = Math.Max(_phaseEnd, Math.Min(_sweep.After(extra, _usualHandshakeEnd), _latestHandshakeEnd));
            }
        }
    }

    /// <summary>Calls the watcher if the current phase is not over after this time.</summary>
    public void WatchAfter(TimeSpan time, ConnectAttempts watcher, long now)
    {
        _watcher = watcher;
        Volatile.Write(ref _slowAt, _sweep.After(time, now));
    }

    /// <summary>
    /// Call this when the client has logged in. From then on, the token is cancelled only by the node's shutdown or by a phase's timeout. A client that closes
    /// the connection no longer cancels the token, because the next read or write notices the close.
    /// </summary>
    public void LoggedIn()
    {
        // The code below clears the time limit. The callback in _clientGone would set a limit again if the client closed its connection, so remove the callback
        // first.
        _clientGone.Dispose();
        _clientGone = default;
        Volatile.Write(ref _preLoginEnd, Never);
    }

    /// <summary>
    /// Sets a new time limit, which begins now and replaces the limit from the constructor. The new limit applies until <see cref="LoggedIn"/> is called or
    /// this object is disposed. The limits of phases still apply.
    /// </summary>
    public void EndWithin(TimeSpan limit) => Volatile.Write(ref _preLoginEnd, _sweep.After(limit));

    /// <summary>Cancels the token. Does nothing if the session is over, or if the token was already cancelled for another reason.</summary>
    public void Cancel(DeadlineCause cause)
    {
        CancellationTokenSource source;
        lock (_gate)
        {
            if (_isOver || (cause == DeadlineCause.PhaseLimit && _phaseEnd == Never) || Cause > DeadlineCause.PhaseLimit)
            {
                return;
            }

            if (cause == DeadlineCause.Evicted && _awaitsStore)
            {
                _isEvictionDue = true;
                return;
            }

            Cause = cause;
            source = _source;
        }

        try
        {
            source.Cancel();
        }
        catch (ObjectDisposedException)
        {
            // The session's thread has ended the session in the meantime, so there is nothing to cancel.
        }
    }

    /// <summary>Tells the budget what the session holds for recipients and a message.</summary>
    /// <exception cref="OperationCanceledException">The session is evicted.</exception>
    public void ChargeMail(long bytes)
    {
        Charge?.Set(MemoryUse.Mail, bytes);
        if (IsEvicted)
        {
            Cancel(DeadlineCause.Evicted);
            throw new OperationCanceledException();
        }
    }

    // A step that outlasts the client goes on. The budget then aborts the connection, as the client could have done.
    void IEvictable.OnEvicted()
    {
        if (!OutlastsClient)
        {
            Cancel(DeadlineCause.Evicted);
        }
    }

    // A script may send all its commands, close its sending side and then read the answers. The proxy cannot tell such a script from a client that has left.
    // The session therefore gets a shorter timeout (Limits:HalfClose), and is not cancelled at once.
    private void ClientEnds()
    {
        if (!OutlastsClient && Session!.Connection is not IHalfCloseFeature { MayListen: true })
        {
            Cancel(DeadlineCause.ClientGone);
            return;
        }

        _isHalfClosed = true;
        Volatile.Write(ref _preLoginEnd, Math.Min(Volatile.Read(ref _preLoginEnd), _sweep.After(_halfClose)));
    }

    /// <summary>Called by <see cref="SessionDeadlines"/> every second.</summary>
    public void Check(long now)
    {
        if (now >= Volatile.Read(ref _slowAt))
        {
            Volatile.Write(ref _slowAt, Never);
            _watcher?.PhaseIsSlow();
        }

        if (now >= Volatile.Read(ref _preLoginEnd))
        {
            Cancel(_isHalfClosed ? DeadlineCause.ClientGone : DeadlineCause.PreLogin);
        }
        else if (now >= Volatile.Read(ref _phaseEnd))
        {
            Cancel(DeadlineCause.PhaseLimit);
        }
    }

    public void EndPhase()
    {
        lock (_gate)
        {
            (_phaseEnd, _slowAt, _usualHandshakeEnd) = (Never, Never, Never);
            if (Cause == DeadlineCause.PhaseLimit)
            {
                Cause = DeadlineCause.None;
                _source = new CancellationTokenSource();
            }

            _awaitsStore = false;
        }

        if (_isEvictionDue)
        {
            Cancel(DeadlineCause.Evicted);
        }
    }

    /// <summary>Ends all time limits. Idempotent.</summary>
    public void Dispose()
    {
        lock (_gate)
        {
            if (_isOver)
            {
                return;
            }

            _isOver = true;
        }

        _sweep.Remove(this);
        _clientGone.Dispose();
        _stop.Dispose();
        _source.Dispose();
    }
}
