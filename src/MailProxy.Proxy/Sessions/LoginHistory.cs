namespace MailProxy.Proxy.Sessions;

/// <summary>Counts the logins of the last hour, minute by minute. Thread-safe.</summary>
public sealed class LoginHistory
{
    private const int Kept = 60;

    private readonly Lock _gate = new();
    private readonly TimeProvider _time;
    private readonly Queue<LoginMinute> _minutes = [];
    private volatile LoginMinute _now = new(default, []);

    internal LoginHistory(TimeProvider time) => _time = time;

    /// <summary>The minutes in which there were logins, the oldest first.</summary>
    public IReadOnlyList<LoginMinute> Read()
    {
        var oldest = _time.GetUtcNow().AddMinutes(-Kept);
        lock (_gate)
        {
            return [.. _minutes.Where(minute => minute.Minute > oldest).Select(minute => minute with { Failed = new(minute.Failed) })];
        }
    }

    /// <param name="now">The current timestamp. The caller already has it, so passing it saves reading the clock at every login.</param>
    internal void Served(long now) => MinuteOf(now).Serve();

    internal void Failed(long now, string reason)
    {
        lock (_gate)
        {
            var failed = MinuteOf(now).Failed;
            failed[reason] = failed.GetValueOrDefault(reason) + 1;
        }
    }

    private LoginMinute MinuteOf(long now) => _now is { } minute && now < minute.Ends ? minute : Begin(now);

    private LoginMinute Begin(long at)
    {
        lock (_gate)
        {
            if (at < _now.Ends)
            {
                return _now;
            }

            // The intervals are aligned to wall-clock minutes, so that the counts of several nodes can be added up.
            var now = _time.GetUtcNow();
            var minute = new DateTimeOffset(now.Ticks - (now.Ticks % TimeSpan.TicksPerMinute), TimeSpan.Zero);
            _now = new LoginMinute(minute, []) { Ends = at + (long)((minute.AddMinutes(1) - now).TotalSeconds * _time.TimestampFrequency) };
            _minutes.Enqueue(_now);
            if (_minutes.Count > Kept)
            {
                _minutes.Dequeue();
            }

            return _now;
        }
    }
}

/// <param name="Failed">The number of logins that were refused or failed, for each reason. The keys are the values of the metric tag <c>error.type</c>.</param>
public sealed record LoginMinute(DateTimeOffset Minute, Dictionary<string, int> Failed)
{
    private int _served;

    /// <summary>The number of successful logins.</summary>
    public int Served => Volatile.Read(ref _served);

    /// <summary>The timestamp at which this minute ends.</summary>
    internal long Ends { get; init; } = long.MinValue;

    internal void Serve() => Interlocked.Increment(ref _served);
}
