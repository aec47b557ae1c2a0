namespace MailProxy.Directory.Failover;

/// <summary>
/// A server that a directory asks, and whether it works. After a failure, the server is put aside for a pause, and then tested in the background. The pause
/// doubles with each further failure in a row. A derived class says how the server is tested, and writes the log lines.
/// </summary>
/// <param name="name">The server as log lines show it, without secrets.</param>
/// <param name="problem">The reason why the server cannot be used at the start, or null if it can be used at once.</param>
internal abstract class DirectoryServer(string name, TimeSpan firstPause, TimeSpan longestPause, TimeProvider time, string? problem = null)
{
    private const int SeveralUsers = 3;

    private readonly Lock _gate = new();
    private readonly HashSet<int> _failedFor = [];
    private volatile string? _problem = problem;
    private volatile bool _isDown = problem is not null;
    private volatile int _failures;
    private long _resumesAt;
    private ITimer? _timer;
    private CancellationToken _stop;
    private bool _isProbing;

    public string Name => name;

    /// <summary>The last failure, or null if the server works.</summary>
    public string? Problem => _problem;

    /// <summary><see cref="Problem"/> with the server's name.</summary>
    public virtual string? Trouble => _problem is { } text ? $"{name}: {text}" : null;

    /// <summary>True if the server fails for everybody. Failures for one or two users are not enough, because these users' data may be the cause.</summary>
    public bool IsDown => _isDown;

    /// <summary>The timestamp at which the pause after the last failure ends.</summary>
    public long ResumesAt => Interlocked.Read(ref _resumesAt);

    /// <summary>True if the server works or its pause has ended.</summary>
    public bool IsDue => _problem is null || time.GetTimestamp() >= ResumesAt;

    protected TimeProvider Time => time;

    /// <summary>Tests the server, and records the result with <see cref="PutAside"/> or <see cref="Restore"/>. Throws only when it is cancelled.</summary>
    public abstract Task ProbeAsync(CancellationToken cancellationToken);

    /// <summary>Records a failure, and begins a pause unless one is running.</summary>
    /// <param name="user">The user or token of the failed request, or null if the failure has nothing to do with a user.</param>
    public void PutAside(string problem, string? user = null)
    {
        lock (_gate)
        {
            _isDown |= user is null || (_failedFor.Add(user.GetHashCode(StringComparison.OrdinalIgnoreCase)) && _failedFor.Count >= SeveralUsers);
            var (isDue, isNew) = (IsDue, !HasFailed);
            _problem = problem;
            if (isDue && !_stop.IsCancellationRequested)
            {
                OnPause(BeginPause(), problem, isNew);
            }
        }
    }

    /// <summary>Records that the server works.</summary>
    /// <param name="hasAnswered">True if the server has answered a request, which resets the backoff. False if it has only accepted a connection.</param>
    public void Restore(bool hasAnswered = true)
    {
        if (_problem is null && _failures == 0)
        {
            return;
        }

        lock (_gate)
        {
            var (wasAside, hadFailed) = (_problem is not null, HasFailed);
            _failedFor.Clear();
            (_problem, _isDown, _failures) = (null, false, hasAnswered ? 0 : _failures);
            if (wasAside)
            {
                OnRestored(hadFailed);
            }
        }
    }

    /// <summary>From now on, tests the server at the end of each pause, until the loop is disposed.</summary>
    public void Watch(BackgroundLoop loop)
    {
        lock (_gate)
        {
            _timer = time.CreateTimer(_ => loop.Run(EndPauseAsync), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
            _stop = loop.Token;
            _stop.Register(_timer.Dispose);
            PlanProbe();
        }
    }

    /// <param name="isNew">True for the first pause of an outage.</param>
    protected abstract void OnPause(TimeSpan pause, string problem, bool isNew);

    /// <param name="hadFailed">False if the server was only not asked yet.</param>
    protected abstract void OnRestored(bool hadFailed);

    private bool HasFailed => _problem is not null && _failures > 0;

    private TimeSpan BeginPause()
    {
        var pause = Backoff.After(_failures++, firstPause, longestPause, Random.Shared.NextDouble());
        Interlocked.Exchange(ref _resumesAt, time.GetTimestamp() + (long)(pause.TotalSeconds * time.TimestampFrequency));
        _timer?.Change(pause, Timeout.InfiniteTimeSpan);
        return pause;
    }

    private async Task EndPauseAsync()
    {
        lock (_gate)
        {
            if (_problem is null || _isProbing)
            {
                return;
            }

            // A timer can fire a moment early. A failure of the probe must still begin the next pause.
            Interlocked.Exchange(ref _resumesAt, time.GetTimestamp());
            _isProbing = true;
        }

        await ProbeAsync(_stop);
        lock (_gate)
        {
            _isProbing = false;
            PlanProbe();
        }
    }

    // Makes sure that a server that has failed is tested again, even if a probe had no result, or the timer fired during a probe.
    private void PlanProbe()
    {
        if (!HasFailed)
        {
            return;
        }

        if (time.GetElapsedTime(time.GetTimestamp(), ResumesAt) is { Ticks: > 0 } left)
        {
            _timer!.Change(left, Timeout.InfiniteTimeSpan);
        }
        else
        {
            BeginPause();
        }
    }
}
