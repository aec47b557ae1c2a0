namespace MailProxy.Proxy.Sessions;

/// <summary>Checks the deadlines of all sessions that are not logged in at a store yet. All deadlines share one timer.</summary>
internal sealed class SessionDeadlines(TimeProvider time) : IDisposable
{
    // The interval between checks of the deadlines. Time limits are seconds or minutes long, so a second more does not matter.
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(1);

    // In a storm, handshakes wait for each other: here, on a full line, or in a webmail server. One busy core does a whole login in less than this time.
    private static readonly TimeSpan ForEachOtherHandshake = TimeSpan.FromMilliseconds(20);

    private readonly Lock _gate = new();
    private readonly List<SessionDeadline> _all = [];
    private ITimer? _timer;

    /// <summary>The number of TLS handshakes with clients that are under way.</summary>
    public int Handshakes => Snapshot().Count(deadline => deadline.IsInHandshake);

    /// <summary>Returns the timestamp at which a time limit ends.</summary>
    /// <param name="now">The current timestamp, or null to read the time here.</param>
    public long After(TimeSpan limit, long? now = null) => (now ?? time.GetTimestamp()) + (long)(limit.TotalSeconds * time.TimestampFrequency);

    public void Add(SessionDeadline deadline)
    {
        lock (_gate)
        {
            deadline.SweepIndex = _all.Count;
            _all.Add(deadline);
            _timer ??= time.CreateTimer(static self => ((SessionDeadlines)self!).Pass(), this, Period, Period);
        }
    }

    public void Remove(SessionDeadline deadline)
    {
        lock (_gate)
        {
            var last = _all[^1];
            _all[deadline.SweepIndex] = last;
            last.SweepIndex = deadline.SweepIndex;
            _all.RemoveAt(_all.Count - 1);
        }
    }

    public SessionDeadline[] Snapshot()
    {
        lock (_gate)
        {
            return [.. _all];
        }
    }

    public void Dispose() => _timer?.Dispose();

    private void Pass()
    {
        var now = time.GetTimestamp();
        var all = Snapshot();
        var extra = ForEachOtherHandshake * Math.Max(all.Count(deadline => deadline.IsBusyWithHandshake) - 1, 0);
        foreach (var deadline in all)
        {
            deadline.ExtendHandshake(extra);
            deadline.Check(now);
        }
    }
}
