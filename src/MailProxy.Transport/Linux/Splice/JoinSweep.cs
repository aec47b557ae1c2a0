namespace MailProxy.Transport.Linux.Splice;

/// <summary>Checks the time limits of all splices (joined pairs of connections) on one reactor thread. One timer is enough for all of them.</summary>
internal sealed class JoinSweep(Reactor reactor, TimeProvider time) : IDisposable
{
    // The time limits are minutes, so a check every second is precise enough.
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(1);

    // Sessions are ended in batches of this size, so that the thread can do other work in between. Ending a session takes some system calls and a log line.
    private const int MaxEndingsPerTurn = 64;

    private readonly List<SpliceJoin> _joins = [];
    private readonly ConcurrentQueue<SpliceJoin> _ending = new();
    private ITimer? _timer;
    private volatile bool _isEmpty = true;
    private bool _isPosted;
    private bool _isEndingPosted;

    public TimeProvider Time => time;

    /// <summary>The number of joined pairs of connections. Any thread may read this property.</summary>
    public int Count => _joins.Count;

    /// <summary>
    /// Checks the time limits of a joined pair of connections until <see cref="Remove"/> is called. Call Add and Remove on the reactor's thread.
    /// </summary>
    public void Add(SpliceJoin join)
    {
        join.SweepIndex = _joins.Count;
        _joins.Add(join);
        _isEmpty = false;
        _timer ??= time.CreateTimer(static self => ((JoinSweep)self!).OnTimer(), this, Period, Period);
    }

    public void Remove(SpliceJoin join)
    {
        var last = _joins[^1];
        _joins[join.SweepIndex] = last;
        last.SweepIndex = join.SweepIndex;
        _joins.RemoveAt(_joins.Count - 1);
        _isEmpty = _joins.Count == 0;
    }

    /// <summary>Ends a joined pair of connections soon, at the next boundary between two commands. Any thread may call this method.</summary>
    public void EndSoon(SpliceJoin join)
    {
        _ending.Enqueue(join);
        PostEndings();
    }

    public void Dispose() => _timer?.Dispose();

    private void PostEndings()
    {
        if (!Interlocked.Exchange(ref _isEndingPosted, true))
        {
            reactor.Post(static self => ((JoinSweep)self!).BeginEndings(), this);
        }
    }

    private void BeginEndings()
    {
        // The flag is reset before the queue is read, so that a pair of connections that is added at the same moment is not missed.
        Interlocked.Exchange(ref _isEndingPosted, false);
        try
        {
            for (var left = MaxEndingsPerTurn; left > 0 && _ending.TryDequeue(out var join); left--)
            {
                join.BeginEnding();
            }
        }
        finally
        {
            if (!_ending.IsEmpty)
            {
                PostEndings();
            }
        }
    }

    private void OnTimer()
    {
        if (!_isEmpty && !Interlocked.Exchange(ref _isPosted, true))
        {
            reactor.Post(static self => ((JoinSweep)self!).Pass(), this);
        }
    }

    private void Pass()
    {
        Volatile.Write(ref _isPosted, false);
        var now = time.GetTimestamp();
        // The loop runs backwards, because the list changes: when a splice ends, the list's last entry moves into its place.
        for (var i = _joins.Count - 1; i >= 0; i--)
        {
            if (i < _joins.Count)
            {
                _joins[i].CheckLimits(now);
            }
        }
    }
}
