namespace MailProxy.Routing.Consul.Watch;

/// <summary>The state of a watch of Consul: whether it gets answers, and since when. Thread-safe.</summary>
internal sealed class WatchStatus(TimeProvider time)
{
    private readonly Lock _gate = new();
    private long _confirmed = time.GetTimestamp();
    private long _failingSince;
    private string? _failure;
    private string? _silence;
    private bool _hasAnswer;
    private volatile Exception? _loadFailure;

    /// <summary>Why the last answer could not be loaded, or null. It stays while Consul is silent, because the routes are still incomplete.</summary>
    public Exception? LoadFailure
    {
        get => _loadFailure;
        set => _loadFailure = value;
    }

    /// <summary>The time since the last good answer, or since the start if there was no good answer yet.</summary>
    public TimeSpan Age
    {
        get
        {
            lock (_gate)
            {
                return time.GetElapsedTime(_confirmed);
            }
        }
    }

    /// <summary>True if there was a good answer since the start.</summary>
    public bool IsConfirmed
    {
        get
        {
            lock (_gate)
            {
                return _hasAnswer;
            }
        }
    }

    /// <summary>Records the age of the saved routes, which are used until the first answer.</summary>
    public void Assume(TimeSpan age)
    {
        lock (_gate)
        {
            if (!_hasAnswer)
            {
                _confirmed = time.GetTimestamp() - (long)(age.TotalSeconds * time.TimestampFrequency);
            }
        }
    }

    /// <summary>A text that names the last failure and says how long requests have been failing. Null if the last answer was good.</summary>
    public string? Problem
    {
        get
        {
            lock (_gate)
            {
                return _failure is null ? null : $"{_failure}; for {time.GetElapsedTime(_failingSince).TotalSeconds:0} s";
            }
        }
    }

    /// <summary>How long Consul has been unreachable, and why. Null if Consul answered the last request, even with an error.</summary>
    public (TimeSpan Since, string Reason)? Silence
    {
        get
        {
            lock (_gate)
            {
                return _failure is null || _silence is null ? null : (time.GetElapsedTime(_failingSince), _silence);
            }
        }
    }

    /// <summary>Records a good answer. Returns the length of the outage that has ended, or null if there was no outage.</summary>
    public TimeSpan? Succeeded()
    {
        lock (_gate)
        {
            TimeSpan? outage = _failure is null ? null : time.GetElapsedTime(_failingSince);
            _failure = null;
            _hasAnswer = true;
            _confirmed = time.GetTimestamp();
            return outage;
        }
    }

    /// <summary>
    /// Records a failure. Returns true if the failure must be logged, because it is the first one or differs from the last one. All failures in which Consul
    /// gave no answer count as the same failure. Their reasons are not compared, because behind a load balancer the reason may change with each attempt.
    /// </summary>
    /// <param name="text">The request, and what went wrong.</param>
    /// <param name="reason">The reason why Consul did not answer, or null if Consul answered.</param>
    public bool Failed(string text, string? reason)
    {
        lock (_gate)
        {
            var news = _failure is null || (reason is null ? _failure != text : _silence is null);
            if (_failure is null)
            {
                _failingSince = time.GetTimestamp();
            }

            (_failure, _silence) = (text, reason);
            return news;
        }
    }
}
