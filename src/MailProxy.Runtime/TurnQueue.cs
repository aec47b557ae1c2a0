namespace MailProxy.Runtime;

/// <summary>
/// Limits the requests that are under way at one server, so that the queue forms here, and not at the server.
/// <see cref="TurnLimit"/> decides how many they are, and <see cref="FairLine"/> who is next. Thread-safe.
/// </summary>
/// <param name="least">The limit at the start, and its lowest value.</param>
/// <param name="mostWaiting">Further requests get no turn.</param>
public sealed class TurnQueue(int least, int mostWaiting, TimeProvider time)
{
    // A request counts for two to three seconds. Otherwise a few users with locked mailboxes would keep everybody else out.
    private const int CountedSeconds = 3;

    // The limit begins anew after this time, unless requests wait.
    private const int MemorySeconds = 300;

    private static readonly TimeSpan LookEvery = TimeSpan.FromMilliseconds(250);

    private readonly Lock _gate = new();
    private readonly FairLine _waiting = new(mostWaiting);
    private readonly int[] _begunIn = new int[CountedSeconds];
    private readonly long _frequency = time.TimestampFrequency;
    private readonly TurnLimit _limit = new(least);

    // Turns beyond the limit, for those who would otherwise wait because one user or address holds many.
    private readonly int _spare = least / 4;
    private long _second;
    private int _underWay;

    // Unlike _underWay, this includes the requests that no longer count.
    private int _unfinished;
    private long _lastAnswer = long.MinValue;
    private long _crowdedAnswer = long.MinValue;
    private ITimer? _timer;

    /// <summary>Takes the lock, so that a request counts only when its timer runs.</summary>
    public int Waiting
    {
        get
        {
            lock (_gate)
            {
                return _waiting.Count;
            }
        }
    }

    /// <summary>True if the server has answered a request after this timestamp, while others waited. A server that does so is busy, and not dead.</summary>
    public bool WasBusySince(long timestamp) => Volatile.Read(ref _crowdedAnswer) > timestamp;

    /// <summary>Takes a turn if nobody waits. The caller must end the turn once.</summary>
    /// <param name="now">The current timestamp.</param>
    public bool TryTake(long now, out Turn turn)
    {
        lock (_gate)
        {
            Advance(now);
            var isFree = _waiting.Count == 0 && _underWay < _limit.Value;
            turn = isFree ? Take(now) : default;
            return isFree;
        }
    }

    /// <summary>Waits for a request that has neither a user nor a client.</summary>
    public Task<Turn?> WaitAsync(TimeSpan patience, Func<bool> isNeedless, CancellationToken cancellationToken) =>
        WaitAsync(default, patience, isNeedless, cancellationToken);

    /// <summary>Returns a turn, or null if the queue is full, the patience is over, or the turn has become needless.</summary>
    /// <param name="isNeedless">Is called from any thread, four times a second and when the turn comes. It must not block.</param>
    public Task<Turn?> WaitAsync(Asker asker, TimeSpan patience, Func<bool> isNeedless, CancellationToken cancellationToken)
    {
        var now = time.GetTimestamp();
        TurnWaiter? waiter;
        lock (_gate)
        {
            waiter = _waiting.Add(asker, now + (long)(patience.TotalSeconds * _frequency), isNeedless);
            if (waiter is null)
            {
                return Task.FromResult<Turn?>(null);
            }

            _timer ??= time.CreateTimer(static self => ((TurnQueue)self!).Look(), this, LookEvery, LookEvery);
            Admit(now);
        }

        return cancellationToken.CanBeCanceled ? WaitAsync(waiter, cancellationToken) : waiter.Result.Task;
    }

    internal void End(Turn turn, bool isAnswered)
    {
        var now = time.GetTimestamp();
        lock (_gate)
        {
            Advance(now);
            if (_second - turn.Second < CountedSeconds)
            {
                _begunIn[turn.Second % CountedSeconds]--;
                _underWay--;
            }

            _unfinished--;
            if (turn.Waiter is { } waiter)
            {
                _waiting.Release(waiter);
            }

            var seconds = (now - turn.Began) / (double)_frequency;
            if (isAnswered)
            {
                _lastAnswer = now;
                _limit.Learn(seconds, turn.IsLoadLight);
            }

            if (_waiting.Count == 0)
            {
                return;
            }

            if (isAnswered)
            {
                _limit.Adjust(seconds);
                Volatile.Write(ref _crowdedAnswer, now);
            }
            else if (_lastAnswer <= turn.Began)
            {
                // Beside answers, a slow failure says nothing: servers delay wrong passwords, and wait for locked mailboxes.
                _limit.Missed(seconds);
            }

            Admit(now);
        }
    }

    private async Task<Turn?> WaitAsync(TurnWaiter waiter, CancellationToken cancellationToken)
    {
        await using var registration = cancellationToken.Register(() => Cancel(waiter, cancellationToken));
        return await waiter.Result.Task;
    }

    private void Cancel(TurnWaiter waiter, CancellationToken cancellationToken)
    {
        lock (_gate)
        {
            if (waiter.IsWaiting)
            {
                _waiting.Remove(waiter);
                waiter.Result.SetCanceled(cancellationToken);
            }
        }
    }

    private void Look()
    {
        var now = time.GetTimestamp();
        lock (_gate)
        {
            foreach (var waiter in _waiting.All.Where(one => now >= one.Until || one.IsNeedless()).ToList())
            {
                Dismiss(waiter);
            }

            Admit(now);
            if (_waiting.Count == 0)
            {
                _timer?.Dispose();
                _timer = null;
            }
        }
    }

    // The caller of this and the following methods must hold the lock.
    private void Admit(long now)
    {
        Advance(now);

        // This runs for each request of a storm, in which mostly nobody holds enough turns to crowd others out.
        var spare = _waiting.HeldAtMost >= 2 * _spare ? _spare : 0;
        while (_underWay < _limit.Value + spare && _waiting.Peek(out var mostHeld) is { } next)
        {
            var isCrowdedOut = mostHeld - next.Held >= 2 * _spare;
            if (_underWay >= _limit.Value && !isCrowdedOut)
            {
                return;
            }

            if (next.IsNeedless())
            {
                Dismiss(next);
            }
            else
            {
                _waiting.Serve(next);
                next.Result.SetResult(Take(now) with { Waiter = next });
            }
        }
    }

    private void Dismiss(TurnWaiter waiter)
    {
        _waiting.Remove(waiter);
        waiter.Result.SetResult(null);
    }

    private Turn Take(long now)
    {
        _begunIn[_second % CountedSeconds]++;
        _underWay++;
        _unfinished++;
        return new(this, now, _second) { IsLoadLight = _unfinished <= least };
    }

    private void Advance(long now)
    {
        var second = now / _frequency;
        if (second <= _second)
        {
            return;
        }

        if (second / MemorySeconds != _second / MemorySeconds && _timer is null)
        {
            // What an earlier storm has shown may not hold for the next.
            _limit.Reset();
        }

        for (_second = Math.Max(_second, second - CountedSeconds); _second < second;)
        {
            _underWay -= Interlocked.Exchange(ref _begunIn[++_second % CountedSeconds], 0);
        }
    }
}
