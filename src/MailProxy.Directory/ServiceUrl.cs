namespace MailProxy.Directory;

/// <summary>
/// A URL of an HTTP service, and whether it works. After a failure, the URL is paused: it gets no requests for a while. The pause doubles with each further
/// failure in a row. The URL counts as down if it cannot be reached or fails for three different users. Failures for a single user are not enough, because that
/// user's data may be the cause.
/// </summary>
/// <param name="name">The URL as log lines show it, without secrets.</param>
/// <param name="problem">The reason why the URL cannot be used at the start, or null if it can be used at once.</param>
internal class ServiceUrl(Uri url, string name, TimeSpan shortestPause, TimeSpan longestPause, TimeProvider time, string? problem = null)
{
    private const int Several = 3;

    private readonly Lock _lock = new();
    private readonly HashSet<int> _failedFor = [];
    private volatile string? _problem = problem;
    private volatile bool _isDown = problem is not null;
    private volatile int _failures;
    private long _resumesAt;

    public Uri Url => url;

    public string Name => name;

    protected TimeProvider Time => time;

    /// <summary>The last failure, or null if the URL works.</summary>
    public string? Problem => _problem;

    /// <summary>True if the URL counts as down: it cannot be reached, or requests for three different users have failed.</summary>
    public bool IsDown => _isDown;

    /// <summary>The timestamp at which the pause after the last failure ends.</summary>
    public long ResumesAt => Interlocked.Read(ref _resumesAt);

    /// <summary>True if a request may be sent to the URL, because the URL works or its pause has ended.</summary>
    public bool IsDue => Problem is null || time.GetTimestamp() >= ResumesAt;

    /// <summary>
    /// Records a failure of the URL and begins a pause. Returns the length of the pause, or null if the URL is already paused.
    /// </summary>
    /// <param name="user">The user or token of the failed request, or null if the service could not be reached.</param>
    public TimeSpan? Pause(string problem, string? user)
    {
        lock (_lock)
        {
            if (user is null || (_failedFor.Add(user.GetHashCode(StringComparison.OrdinalIgnoreCase)) && _failedFor.Count >= Several))
            {
                _isDown = true;
            }

            if (_problem is not null && time.GetTimestamp() < _resumesAt)
            {
                return null;
            }

            var pause = Backoff.After(_failures++, shortestPause, longestPause, Random.Shared.NextDouble());
            Interlocked.Exchange(ref _resumesAt, time.GetTimestamp() + (long)(pause.TotalSeconds * time.TimestampFrequency));
            _problem = problem;
            return pause;
        }
    }

    /// <summary>Records that the service can be reached. Returns true if the URL had failed before.</summary>
    /// <param name="hasAnswered">True if the service has answered a request, which resets the backoff. False if it has only accepted a connection.</param>
    public bool Restore(bool hasAnswered = true)
    {
        if (_problem is null && _failures == 0)
        {
            return false;
        }

        lock (_lock)
        {
            var hadFailed = _problem is not null && _failures > 0;
            _failedFor.Clear();
            (_problem, _isDown, _failures) = (null, false, hasAnswered ? 0 : _failures);
            return hadFailed;
        }
    }
}
