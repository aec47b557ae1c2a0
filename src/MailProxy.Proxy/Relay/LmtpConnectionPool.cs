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

    private static readonly TimeSpan SweepPeriod = TimeSpan.FromSeconds(5);

    // The maximum number of idle connections to one store on one thread. Further connections are closed after their transaction.
    private const int MaxIdle = 32;

    private readonly Dictionary<(object? Home, string Store), Stack<LmtpConnection>> _idle = [];
    private readonly Lock _gate = new();
    private ITimer? _timer;
    private bool _isDisposed;

    /// <summary>
    /// Takes an idle connection that belongs to the client's thread. Returns null if there is none. The newest connection is taken first, so that the oldest
    /// ones can expire.
    /// </summary>
    public LmtpConnection? TryTake(StoreNode node, ConnectionContext client)
    {
        while (true)
        {
            LmtpConnection? idle;
            lock (_gate)
            {
                if (!_idle.TryGetValue((client.Home(), node.Key), out var connections) || !connections.TryPop(out idle))
                {
                    return null;
                }
            }

            if (IsCurrent(idle, node) && !idle.Connection.Connection.ConnectionClosed.IsCancellationRequested)
            {
                return idle;
            }

            // The store has closed the connection, or the store's address is gone from the catalog.
            _ = idle.CutAsync().AsTask();
        }
    }

    /// <summary>Keeps a connection whose transaction is complete. Returns false if the store has closed the connection, or if the pool is full.</summary>
    public bool TryKeep(LmtpConnection idle)
    {
        var connection = idle.Connection.Connection;
        lock (_gate)
        {
            if (_isDisposed || connection.ConnectionClosed.IsCancellationRequested)
            {
                return false;
            }

            var key = (connection.Home(), idle.Node.Key);
            if (!_idle.TryGetValue(key, out var connections))
            {
                _idle[key] = connections = new Stack<LmtpConnection>();
            }

            if (connections.Count >= MaxIdle)
            {
                return false;
            }

            idle.WasUsed = true;
            idle.IdleSince = time.GetTimestamp();
            connections.Push(idle);
            _timer ??= time.CreateTimer(static self => ((LmtpConnectionPool)self!).Sweep(), this, SweepPeriod, SweepPeriod);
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
        foreach (var candidate in idle.Node.Tls == node.Tls ? node.Candidates : [])
        {
            if (candidate.For(StoreService.Lmtp) == idle.Connection.Endpoint)
            {
                return !candidate.IsOut;
            }
        }

        return false;
    }

    private void Sweep()
    {
        List<LmtpConnection> old = [];
        lock (_gate)
        {
            foreach (var (key, connections) in _idle.ToList())
            {
                var (keep, leave) = (connections.Where(IsFresh).Reverse().ToList(), connections.Where(idle => !IsFresh(idle)));
                old.AddRange(leave);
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

    private bool IsFresh(LmtpConnection idle) => time.GetElapsedTime(idle.IdleSince) < IdleLimit;
}
