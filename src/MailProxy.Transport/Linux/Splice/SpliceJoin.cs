namespace MailProxy.Transport.Linux.Splice;

/// <summary>
/// Joins two connections (a splice) on the thread that serves them, with a <see cref="SpliceLeg"/> for each direction. Records the reason why the splice ended;
/// later events do not change this reason. An idle session needs only this object and its sockets.
/// </summary>
internal sealed class SpliceJoin : ISplice
{
    // The idle time after which TCP keep-alive is turned on for a session's sockets. Most sessions of scripts and phones end before that, so they never need
    // the system calls that turn keep-alive on.
    private static readonly TimeSpan KeepAliveAge = TimeSpan.FromSeconds(5);

    private readonly SpliceSettings _settings;
    private readonly ISpliceOwner _owner;
    private readonly SpliceLeg _toStore;
    private readonly SpliceLeg _toClient;
    private SpliceEnd? _end;
    private long _lastActivity;

    // The timestamp at which the splice must end even if data still moves; 0 means never.
    private long _endAt;
    private bool _isHalfClosed;
    private bool _isStarted;
    private bool _isKeptAlive;
    private bool _isEnding;
    private bool _isCut;

    /// <summary>Prepares a splice. No octets are moved before <see cref="Start"/>.</summary>
    public SpliceJoin(LinuxConnection client, LinuxConnection store, SpliceSettings settings, ISpliceOwner owner, ISpliceFollower? follower)
    {
        (Client, Store, _settings, _owner, Follower) = (client, store, settings, owner, follower);
        Guard = follower as ISpliceGuard;
        _toStore = new SpliceLeg(this, isToStore: true);
        _toClient = new SpliceLeg(this, isToStore: false);
    }

    public LinuxConnection Client { get; }

    public LinuxConnection Store { get; }

    /// <summary>The object that finds the boundaries between commands. Null if the octets need not be examined.</summary>
    public ISpliceFollower? Follower { get; }

    public ISpliceGuard? Guard { get; }

    public bool HasStopped { get; private set; }

    /// <summary>Tells which connection has broken, or is null.</summary>
    public SpliceEnd? Break { get; private set; }

    public long MovedToStore => _toStore.Moved;

    public long MovedToClient => _toClient.Moved;

    public bool HasStoreLeft => _end is SpliceEnd.StoreClosed or SpliceEnd.StoreReset;

    public int SweepIndex { get; set; }

    private JoinSweep Sweep => Client.Reactor.Joins;

    /// <summary>Starts to move octets. The thread that calls this method must serve both connections.</summary>
    public void Start()
    {
        if (HasStopped)
        {
            // The splice was stopped before it began. The data in the connections' pipes is dropped.
            _owner.Ended(new SpliceResult(0, 0, SpliceEnd.Cancelled));
            return;
        }

        _isStarted = true;
        Touch();
        Sweep.Add(this);
        _toStore.TakeOver();
        _toClient.TakeOver();
        Client.EndDialogue();
        Store.EndDialogue();
        _toStore.OnReady();
        _toClient.OnReady();
    }

    public void Stop() => Client.Reactor.Post(static self => ((SpliceJoin)self!).Stop(SpliceEnd.Cancelled), this);

    public void StopAtBoundary() => Client.Reactor.Joins.EndSoon(this);

    /// <summary>Ends the splice at the next boundary between two commands. Call this method on the reactor's thread.</summary>
    public void BeginEnding()
    {
        if (_isEnding || HasStopped)
        {
            return;
        }

        _isEnding = true;
        Follower?.End();
        LimitBy(_settings.BoundaryLimit);
        // Waiting for a boundary is useless in two cases: the commands are not being tracked, or the store has already stopped sending.
        if (Follower is null or { Stand: SpliceStand.Opaque } || _end is SpliceEnd.StoreClosed or SpliceEnd.StoreReset)
        {
            Stop(SpliceEnd.Cancelled);
        }
        else if (_isStarted)
        {
            StopIfAtBoundary();
        }
    }

    /// <summary>
    /// Stops the splice if two conditions hold: it was asked to end, and it has sent all data up to a boundary between two commands. Returns true if the splice
    /// has stopped.
    /// </summary>
    public bool StopIfAtBoundary()
    {
        if (_isEnding && !HasStopped && Break is null && Follower is { Stand: SpliceStand.Boundary } && _toClient.HasSentAll)
        {
            Stop(SpliceEnd.AtBoundary);
        }

        return HasStopped;
    }

    /// <summary>Called after a leg has used the guard, which may now have work for the other leg.</summary>
    public void WakeOther(SpliceLeg leg) => (leg == _toStore ? _toClient : _toStore).WakeForGuard();

    /// <summary>Records activity, which restarts the idle timeout.</summary>
    public void Touch() => _lastActivity = Client.Reactor.Now;

    /// <summary>Called when one direction has ended cleanly. The other direction must then end within <see cref="SpliceSettings.HalfCloseLimit"/>.</summary>
    public void HalfClosed(SpliceEnd end)
    {
        _end ??= end;
        if (!_isHalfClosed)
        {
            _isHalfClosed = true;
            LimitBy(_settings.HalfCloseLimit);
        }
    }

    /// <summary>Returns true if the other direction has already ended, so that both connections will be closed next.</summary>
    public bool IsLastLeg(SpliceLeg leg) => (leg == _toStore ? _toClient : _toStore).HasEnded;

    public void LegEnded()
    {
        if (Break is not null)
        {
            StopIfDelivered();
        }
        else if (_toStore.HasEnded && _toClient.HasEnded && !HasStopped)
        {
            HasStopped = true;
            Client.CloseNow();
            Store.CloseNow();
            Finish();
        }
    }

    /// <summary>
    /// Called when a connection broke. What its peer has sent is still passed on, within <see cref="SpliceSettings.HalfCloseLimit"/>. Then the other
    /// connection is broken as well, because a truncated message could otherwise look complete.
    /// </summary>
    /// <param name="isCut">True if the peer has only left out close_notify, as many programs do. The other peer then gets the same end.</param>
    public void Broken(SpliceEnd end, bool isCut = false)
    {
        _end ??= end;
        if (Break is null)
        {
            (Break, _isCut) = (end, isCut);
            LimitBy(_settings.HalfCloseLimit);
        }
        else if (Break != end)
        {
            // Nobody is left to take anything.
            Stop(end);
        }

        StopIfDelivered();
        if (!HasStopped)
        {
            (end == SpliceEnd.ClientReset ? _toClient : _toStore).ContinueSoon();
        }
    }

    public void CheckLimits(long now)
    {
        // No event tells that the kernel has sent everything.
        StopIfDelivered();
        var quiet = Sweep.Time.GetElapsedTime(_lastActivity, now);
        if (_endAt != 0 && now >= _endAt)
        {
            Stop(_end ?? SpliceEnd.Cancelled);
        }
        else if (quiet >= _settings.IdleLimit)
        {
            Stop(SpliceEnd.Idle);
        }
        else if (!_isKeptAlive && quiet >= KeepAliveAge)
        {
            _isKeptAlive = true;
            Client.Socket.KeepAlive();
            Store.Socket.KeepAlive();
        }
    }

    /// <summary>Stops both directions immediately. Only the first cause is recorded. Call this method on the reactor's thread.</summary>
    public void Stop(SpliceEnd end)
    {
        if (!HasStopped)
        {
            HasStopped = true;
            _end ??= end;
            if (Break is not null)
            {
                PassBreakOn();
            }

            if (_isStarted)
            {
                Finish();
            }
        }
    }

    private void StopIfDelivered()
    {
        if (Break is { } end && (end == SpliceEnd.ClientReset ? _toStore : _toClient).HasDelivered)
        {
            Stop(end);
        }
    }

    private void PassBreakOn()
    {
        var (broken, other) = Break == SpliceEnd.ClientReset ? (Client, Store) : (Store, Client);
        broken.Abort();
        if (other == Store && _settings.KeepsStore)
        {
            return;
        }

        if (_isCut)
        {
            other.CloseNow();
        }
        else
        {
            other.Abort();
        }
    }

    // If there are several limits, the earliest applies.
    private void LimitBy(TimeSpan limit)
    {
        var time = Sweep.Time;
        var at = Math.Max(1, time.GetTimestamp() + (long)(limit.TotalSeconds * time.TimestampFrequency));
        _endAt = _endAt == 0 ? at : Math.Min(_endAt, at);
    }

    // The owner must be called last, because it may do anything with the connections.
    private void Finish()
    {
        Sweep.Remove(this);
        _toStore.Release();
        _toClient.Release();
        _owner.Ended(new SpliceResult(_toStore.Moved, _toClient.Moved, _end!.Value));
    }
}
