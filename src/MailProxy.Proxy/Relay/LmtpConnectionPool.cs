namespace MailProxy.Proxy.Relay;

/// <summary>
/// Keeps idle LMTP connections to stores for the next transaction. Opening a connection takes longer than sending most messages. RFC 2033 does not limit the
/// number of messages on a connection. Each connection belongs to one thread, and only that thread uses it.
/// </summary>
internal sealed class LmtpConnectionPool(TimeProvider time) : IDisposable
{
    // The time for which an idle connection is kept. It is shorter than the stores' own idle timeouts (5 minutes in Dovecot), so the proxy seldom picks a
    // connection that the store has closed.
    private static readonly TimeSpan IdleLimit = TimeSpan.FromSeconds(30);

    // In Dovecot, each connection holds one of few processes, for which other proxies may wait. So only the newest on each thread are kept that long.
    private const int KeptLong = 2;
    private static readonly TimeSpan SurplusLimit = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan SweepPeriod = TimeSpan.FromSeconds(1);

    // A third of the shortest time limit for a greeting.
    private static readonly TimeSpan MakeRoomEvery = TimeSpan.FromMilliseconds(500);

    // A store with a free process greets sooner than this.
    private static readonly TimeSpan UsualOpening = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan ShortageLasts = TimeSpan.FromSeconds(10);

    // So many connections of slow senders stay idle even while new ones wait. Otherwise a store that is merely busy would have
    // to open a connection for each sender.
    private const int Reserve = 16;

    // A handshake and a new process cost many times as much as a transaction. In a burst, more of them at once only slow down
    // the connections that are open already.
    private const int EnoughOpenings = 2;
    private static readonly TimeSpan Lately = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan WaitInBurst = TimeSpan.FromSeconds(2);

    // A full store greets a new connection only when another has ended. Taking that one over is cheaper for both sides.
    private static readonly TimeSpan WaitInShortage = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan LookEvery = TimeSpan.FromMilliseconds(50);

    // The maximum number of idle connections to one store on one thread. Further connections are closed after their transaction.
    private const int MaxIdle = 32;

    private readonly Dictionary<Key, Stack<LmtpConnection>> _idle = [];
    private readonly Dictionary<string, long> _keptAt = [];
    private readonly List<Taker> _takers = [];
    private readonly List<Opening> _starving = [];
    private readonly List<Opening> _openings = [];
    private readonly Lock _gate = new();
    private ITimer? _timer;
    private bool _isDisposed;
    private long? _starvedAt;

    /// <summary>True if a new connection has lately waited for a store at which no connection was idle.</summary>
    public bool IsShortOfRoom
    {
        get
        {
            lock (_gate)
            {
                return _starvedAt is { } at && time.GetElapsedTime(at) < ShortageLasts;
            }
        }
    }

    /// <summary>
    /// Takes an idle connection that belongs to the client's thread. Returns null if there is none. The newest connection is taken first, so that the oldest
    /// ones can expire.
    /// </summary>
    /// <param name="tellsLogin">True if the caller tells the store a login, and so may take a connection that knows another.</param>
    public LmtpConnection? TryTake(StoreNode node, ConnectionContext client, StoreTlsIdentity tls, bool tellsLogin)
    {
        var key = new Key(client.Home(), node.Key, tellsLogin);
        while ((Pop(key) ?? (tellsLogin ? Pop(key with { KnowsLogin = false }) : null)) is { } idle)
        {
            if (CutUnlessUsable(idle, node, tls) is { } usable)
            {
                return usable;
            }
        }

        return null;
    }

    /// <summary>Like <see cref="TryTake"/>, but waits in line while that is better than a new connection.</summary>
    public async ValueTask<LmtpConnection?> TakeSoonAsync(
        StoreNode node, ConnectionContext client, StoreTlsIdentity tls, bool tellsLogin, CancellationToken stop)
    {
        if (TryTake(node, client, tls, tellsLogin) is { } idle)
        {
            return idle;
        }

        var taker = new Taker(new(client.Home(), node.Key, tellsLogin), new(TaskCreationOptions.RunContinuationsAsynchronously));
        lock (_gate)
        {
            _takers.Add(taker);
        }

        var (given, began) = (taker.Given.Task, time.GetTimestamp());
        while (!given.IsCompleted && !stop.IsCancellationRequested && time.GetElapsedTime(began) < PatienceAt(node))
        {
            await ((Task)given).WaitAsync(LookEvery, time, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            await client.ReturnHomeAsync();
        }

        lock (_gate)
        {
            _takers.Remove(taker);
        }

        return given.IsCompleted ? CutUnlessUsable(await given, node, tls) : null;
    }

    /// <summary>Keeps a connection whose transaction is complete. Returns false if it is closed, is old, must make room, or finds the pool full.</summary>
    public bool TryKeep(LmtpConnection idle)
    {
        var connection = idle.Connection.Connection;
        lock (_gate)
        {
            if (_isDisposed || connection.ConnectionClosed.IsCancellationRequested)
            {
                return false;
            }

            if (TakeStarving(idle.Node.Key) || time.GetElapsedTime(idle.OpenedAt) >= KeptConnections.GreatestAge - IdleLimit)
            {
                return false;
            }

            var key = new Key(connection.Home(), idle.Node.Key, idle.KnowsLogin);
            if (!_idle.TryGetValue(key, out var connections))
            {
                _idle[key] = connections = new Stack<LmtpConnection>();
            }

            if (connections.Count >= MaxIdle)
            {
                return false;
            }

            idle.WasUsed = true;
            idle.IdleSince = _keptAt[idle.Node.Key] = time.GetTimestamp();
            if (_takers.Find(taker => taker.Key == key || taker.Key == key with { KnowsLogin = true }) is { } first)
            {
                _takers.Remove(first);
                first.Given.SetResult(idle);
                return true;
            }

            connections.Push(idle);
            _timer ??= time.CreateTimer(static self => ((LmtpConnectionPool)self!).Sweep(), this, SweepPeriod, SweepPeriod);
            return true;
        }
    }

    /// <summary>Closes kept connections to a store, one by one, while a new one gets no greeting. Dispose the result when the opening is over.</summary>
    public IDisposable MakeRoomAt(ConnectAttempts attempts)
    {
        var opening = new Opening(this, attempts, time);
        lock (_gate)
        {
            _openings.Add(opening);
        }

        return opening;
    }

    /// <summary>Returns true, once for each, if a new connection waits for the store. The caller must then close its own.</summary>
    public bool TakeWaiting(StoreNode node)
    {
        lock (_gate)
        {
            if (_idle.Where(kept => kept.Key.Store == node.Key).Sum(static kept => kept.Value.Count) < Reserve)
            {
                return false;
            }

            var first = _openings.Find(opening => opening.NeedsRoomAt(node.Key) && !opening.HasGotRoom);
            if (first is null || time.GetElapsedTime(first.Began) <= UsualOpening)
            {
                return false;
            }

            first.HasGotRoom = true;
            return true;
        }
    }

    public void Dispose()
    {
        lock (_gate)
        {
            _isDisposed = true;
            _timer?.Dispose();
            foreach (var idle in _idle.Values.SelectMany(connections => connections))
            {
                idle.Connection.Connection.Abort();
            }

            _idle.Clear();
        }
    }

    // The catalog keeps the same object for an address as long as the address is listed. So it is enough to compare references.
    private static bool IsCurrent(LmtpConnection idle, StoreNode node)
    {
        foreach (var candidate in idle.Node.Tls == node.Tls && idle.Node.ProxyHeader == node.ProxyHeader ? node.Candidates : [])
        {
            if (candidate.For(StoreService.Lmtp) == idle.Connection.Endpoint)
            {
                return !candidate.IsOut;
            }
        }

        return false;
    }

    private LmtpConnection? Pop(Key key)
    {
        lock (_gate)
        {
            return _idle.TryGetValue(key, out var connections) && connections.TryPop(out var idle) ? idle : null;
        }
    }

    private TimeSpan PatienceAt(StoreNode node)
    {
        lock (_gate)
        {
            var areComingBack = _keptAt.TryGetValue(node.Key, out var at) && time.GetElapsedTime(at) < Lately;
            if (areComingBack && _openings.Count(opening => opening.Store == node.Key) >= EnoughOpenings)
            {
                return WaitInBurst;
            }
        }

        return IsShortOfRoom ? WaitInShortage : TimeSpan.Zero;
    }

    private LmtpConnection? CutUnlessUsable(LmtpConnection idle, StoreNode node, StoreTlsIdentity tls)
    {
        var isOpen = !idle.Connection.Connection.ConnectionClosed.IsCancellationRequested;
        if (isOpen && IsCurrent(idle, node) && IsTrusted(idle, tls) && !StoreResolver.IsOutdated(idle.Connection))
        {
            return idle;
        }

        // The store has closed the connection, its registration or address has changed, or the trust has ended.
        _ = idle.CutAsync().AsTask();
        return null;
    }

    private bool IsTrusted(LmtpConnection idle, StoreTlsIdentity tls)
    {
        if (idle.Connection.Connection.Tls() is not { IsEncrypted: true } encrypted)
        {
            return true;
        }

        var now = time.GetUtcNow().UtcDateTime;
        var hasExpired = encrypted.VerifiedPeerCertificate?.NotAfter.ToUniversalTime() < now;
        return idle.Trust == tls.Version && !hasExpired;
    }

    private void Sweep()
    {
        List<LmtpConnection> old = [];
        lock (_gate)
        {
            foreach (var (key, connections) in _idle.ToList())
            {
                var keep = connections.TakeWhile(IsFresh).Reverse().ToList();
                old.AddRange(connections.Skip(keep.Count));
                if (keep.Count == 0)
                {
                    _idle.Remove(key);
                }
                else if (keep.Count < connections.Count)
                {
                    _idle[key] = new Stack<LmtpConnection>(keep);
                }
            }
        }

        foreach (var idle in old)
        {
            _ = idle.QuitAsync().AsTask();
        }
    }

    private bool IsFresh(LmtpConnection idle, int newer) =>
        time.GetElapsedTime(idle.IdleSince) < (newer < KeptLong ? IdleLimit : SurplusLimit) && !StoreResolver.IsOutdated(idle.Connection);

    private bool TakeStarving(string store) => _starving.Find(opening => opening.NeedsRoomAt(store)) is { } first && _starving.Remove(first);

    private readonly record struct Key(object? Home, string Store, bool KnowsLogin);

    private sealed record Taker(Key Key, TaskCompletionSource<LmtpConnection> Given);

    private sealed class Opening : IDisposable
    {
        private readonly LmtpConnectionPool _pool;
        private readonly ConnectAttempts _attempts;
        private readonly ITimer _timer;
        private bool _isOver;

        public Opening(LmtpConnectionPool pool, ConnectAttempts attempts, TimeProvider time)
        {
            (_pool, _attempts, Store, Began) = (pool, attempts, attempts.Node.Key, time.GetTimestamp());
            _timer = time.CreateTimer(static self => ((Opening)self!).MakeRoom(), this, MakeRoomEvery, MakeRoomEvery);
        }

        public string Store { get; }

        public long Began { get; }

        public bool HasGotRoom { get; set; }

        // A store that has greeted has a process for this connection. The rest of the opening only takes round trips.
        public bool NeedsRoomAt(string store) => Store == store && !_attempts.IsGreeted;

        public void Dispose()
        {
            _timer.Dispose();
            lock (_pool._gate)
            {
                _isOver = true;
                _pool._starving.Remove(this);
                _pool._openings.Remove(this);
            }
        }

        // If no connection is idle, the next one that finishes its transaction is closed.
        private void MakeRoom()
        {
            LmtpConnection? idle;
            lock (_pool._gate)
            {
                if (_isOver || !NeedsRoomAt(Store) || _pool._starving.Contains(this))
                {
                    return;
                }

                idle = _pool._idle.FirstOrDefault(kept => kept.Key.Store == Store && kept.Value.Count > 0).Value?.Pop();
                if (idle is null)
                {
                    _pool._starving.Add(this);
                    _pool._starvedAt = Began;
                }
            }

            _ = idle?.QuitAsync().AsTask();
        }
    }
}
