namespace MailProxy.Runtime;

/// <summary>
/// Limits the requests that are under way at one server. The others wait in the order of their arrival. While some wait, the limit grows with each answer that
/// is nearly as quick as the quickest of the last minutes. It shrinks with each slower one. So the queue forms here, and not at the server. Thread-safe.
/// </summary>
/// <param name="least">The limit at the start, and its lowest value.</param>
/// <param name="mostWaiting">Further requests get no turn.</param>
public sealed class TurnQueue(int least, int mostWaiting, TimeProvider time)
{
    private const int Most = 1_000;

    // Answers then take at most one and a half times the slack longer than the quickest. That is well below the 1.5 s in which a server must answer a probe.
    private const double Step = 0.5;
    private const double SlackSeconds = 0.5;

    // A request counts for two to three seconds. Otherwise a few users with locked mailboxes would keep everybody else out.
    private const int CountedSeconds = 3;

    // Longer than a storm, so that its slow answers do not become the measure.
    private const int MemorySeconds = 300;

    private static readonly TimeSpan LookEvery = TimeSpan.FromMilliseconds(250);

    private readonly Lock _gate = new();
    private readonly LinkedList<Waiter> _waiting = [];
    private readonly int[] _begunIn = new int[CountedSeconds];
    private readonly long _frequency = time.TimestampFrequency;
    private double _limit = least;
    private long _second;
    private int _underWay;
    private long _quickest = long.MaxValue;
    private long _quickestBefore = long.MaxValue;
    private long _crowdedAnswer = long.MinValue;
    private ITimer? _timer;

    public int Waiting => _waiting.Count;

    /// <summary>True if the server has answered a request after this timestamp, while others waited. A server that does so is busy, and not dead.</summary>
    public bool WasBusySince(long timestamp) => Volatile.Read(ref _crowdedAnswer) > timestamp;

    /// <summary>Takes a turn if nobody waits. The caller must end the turn once.</summary>
    /// <param name="now">The current timestamp.</param>
    public bool TryTake(long now, out Turn turn)
    {
        lock (_gate)
        {
            Advance(now);
            var isFree = _waiting.Count == 0 && _underWay < (int)_limit;
            turn = isFree ? Take(now) : default;
            return isFree;
        }
    }

    /// <summary>Returns a turn, or null if the queue is full, the patience is over, or the turn has become needless.</summary>
    /// <param name="isNeedless">Is called from any thread, four times a second and when the turn comes. It must not block.</param>
    public Task<Turn?> WaitAsync(TimeSpan patience, Func<bool> isNeedless, CancellationToken cancellationToken)
    {
        var now = time.GetTimestamp();
        var place = new LinkedListNode<Waiter>(new(now + (long)(patience.TotalSeconds * _frequency), isNeedless));
        lock (_gate)
        {
            if (_waiting.Count >= mostWaiting)
            {
                return Task.FromResult<Turn?>(null);
            }

            _waiting.AddLast(place);
            _timer ??= time.CreateTimer(static self => ((TurnQueue)self!).Look(), this, LookEvery, LookEvery);
            Admit(now);
        }

        return cancellationToken.CanBeCanceled ? WaitAsync(place, cancellationToken) : place.Value.Result.Task;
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

            _quickest = isAnswered ? Math.Min(_quickest, now - turn.Began) : _quickest;
            if (_waiting.Count > 0)
            {
                var isSlow = now - turn.Began - Math.Min(_quickest, _quickestBefore) > SlackSeconds * _frequency;
                _limit = Math.Clamp(_limit + (isSlow ? -Step : isAnswered ? Step : 0), least, Math.Max(least, Most));
                Volatile.Write(ref _crowdedAnswer, isAnswered ? now : _crowdedAnswer);
                Admit(now);
            }
        }
    }

    private async Task<Turn?> WaitAsync(LinkedListNode<Waiter> place, CancellationToken cancellationToken)
    {
        await using var registration = cancellationToken.Register(() => Cancel(place, cancellationToken));
        return await place.Value.Result.Task;
    }

    private void Cancel(LinkedListNode<Waiter> place, CancellationToken cancellationToken)
    {
        lock (_gate)
        {
            if (place.List is not null)
            {
                _waiting.Remove(place);
                place.Value.Result.SetCanceled(cancellationToken);
            }
        }
    }

    private void Look()
    {
        var now = time.GetTimestamp();
        lock (_gate)
        {
            for (var place = _waiting.First; place is not null;)
            {
                var (one, waiter) = (place, place.Value);
                place = place.Next;
                if (now >= waiter.Until || waiter.IsNeedless())
                {
                    _waiting.Remove(one);
                    waiter.Result.SetResult(null);
                }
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
        while (_waiting.First?.Value is { } first && _underWay < (int)_limit)
        {
            _waiting.RemoveFirst();
            first.Result.SetResult(first.IsNeedless() ? null : Take(now));
        }
    }

    private Turn Take(long now)
    {
        _begunIn[_second % CountedSeconds]++;
        _underWay++;
        return new(this, now, _second);
    }

    private void Advance(long now)
    {
        var second = now / _frequency;
        if (second <= _second)
        {
            return;
        }

        if (second / MemorySeconds != _second / MemorySeconds)
        {
            // What an earlier storm has shown may not hold for the next.
            (_quickestBefore, _quickest, _limit) = (_quickest, long.MaxValue, _timer is null ? least : _limit);
        }

        for (_second = Math.Max(_second, second - CountedSeconds); _second < second;)
        {
            _underWay -= Interlocked.Exchange(ref _begunIn[++_second % CountedSeconds], 0);
        }
    }

    private sealed record Waiter(long Until, Func<bool> IsNeedless)
    {
        public TaskCompletionSource<Turn?> Result { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);
    }
}
