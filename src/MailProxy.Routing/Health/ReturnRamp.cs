namespace MailProxy.Routing.Health;

/// <summary>
/// Limits the logins at a store that has just come back up, so that its returning users do not overload it. The same limit protects a server that takes over
/// users from another server. The allowed number of simultaneous logins doubles each second. Further logins wait in a queue. The limit ends after some seconds.
/// </summary>
internal sealed class ReturnRamp
{
    // The limit is doubled at most 20 times, which allows a million logins at a time.
    private const int LongestDoubling = 20;

    private static readonly TimeSpan Doubling = TimeSpan.FromSeconds(1);

    private readonly Lock _gate = new();
    private readonly LinkedList<TaskCompletionSource> _queue = [];
    private readonly StoreHealthOptions _options;
    private readonly StoreHealth _store;
    private readonly TimeProvider _time;
    private readonly long _begun;
    private readonly bool _isTakeover;
    private readonly ITimer _timer;
    private int _underWay;
    private bool _isOver;

    /// <param name="isTakeover">
    /// True if the limit protects a server that takes over another server's users. The limit after a takeover ends as soon as no login is waiting.
    /// </param>
    public ReturnRamp(StoreHealth store, StoreHealthOptions options, TimeProvider time, bool isTakeover)
    {
        (_store, _options, _isTakeover, _time, _begun) = (store, options, isTakeover, time, time.GetTimestamp());
        _timer = time.CreateTimer(static self => ((ReturnRamp)self!).Tick(), this, Doubling, Doubling);
    }

    public int Waiting
    {
        get
        {
            lock (_gate)
            {
                return _queue.Count;
            }
        }
    }

    private bool IsIdle
    {
        get
        {
            lock (_gate)
            {
                return _underWay == 0 && _queue.Count == 0;
            }
        }
    }

    // The caller must hold the lock.
    private int Allowed
    {
        get
        {
            var doublings = Math.Min((int)(_time.GetElapsedTime(_begun) / Doubling), LongestDoubling);

            // A server that takes over users must also serve its own users, and all proxies send it the new users at the same time. For the first two seconds,
            // each proxy therefore sends the server only one login at a time.
            return _isTakeover ? 1 << Math.Max(0, doublings - 1) : _options.ReturnLogins << doublings;
        }
    }

    /// <summary>
    /// Waits until the login may begin. Returns false if the queue is full. If the result is true, <see cref="Leave"/> must be called afterwards.
    /// </summary>
    /// <exception cref="OperationCanceledException">The login could not begin in time.</exception>
    public async ValueTask<bool> EnterAsync(CancellationToken cancellationToken)
    {
        LinkedListNode<TaskCompletionSource> place;
        lock (_gate)
        {
            if (_isOver || (_underWay < Allowed && _queue.Count == 0))
            {
                _underWay++;
                return true;
            }

            if (_queue.Count >= _options.ReturnWaiting)
            {
                return false;
            }

            place = _queue.AddLast(new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously));
        }

        try
        {
            await place.Value.Task.WaitAsync(cancellationToken);
            return true;
        }
        catch (OperationCanceledException)
        {
            GiveUp(place);
            throw;
        }
    }

    /// <summary>Records that a login has succeeded or failed, so that the next login may begin.</summary>
    public void Leave()
    {
        lock (_gate)
        {
            _underWay--;
            Admit();
        }
    }

    /// <summary>
    /// Lets all waiting logins begin. Call this when the store works normally again. Also call it when the store has gone down again: each login then finds
    /// that out for itself.
    /// </summary>
    public void End()
    {
        lock (_gate)
        {
            _isOver = true;
            Admit();
        }

        _timer.Dispose();
    }

    private void GiveUp(LinkedListNode<TaskCompletionSource> place)
    {
        lock (_gate)
        {
            if (place.List is not null)
            {
                _queue.Remove(place);
                return;
            }
        }

        // The login was cancelled just as its turn came, so the turn passes to the next login.
        Leave();
    }

    private void Tick()
    {
        if (_time.GetElapsedTime(_begun) >= _options.ReturnTime || (_isTakeover && IsIdle))
        {
            _store.Calm(this);
            End();
            return;
        }

        lock (_gate)
        {
            Admit();
        }
    }

    // The caller must hold the lock.
    private void Admit()
    {
        while (_queue.First is { } first && (_isOver || _underWay < Allowed))
        {
            _queue.RemoveFirst();
            _underWay++;
            first.Value.SetResult();
        }
    }
}
