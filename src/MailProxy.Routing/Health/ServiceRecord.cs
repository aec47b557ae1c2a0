namespace MailProxy.Routing.Health;

/// <summary>
/// Remembers whether one service of a server does its work after the greeting. Kept only for stores that have each user on one server. A refused password
/// counts neither way, because a server without its storage still refuses passwords. Thread-safe.
/// </summary>
public sealed class ServiceRecord
{
    private const long Never = long.MinValue / 2;

    private readonly Lock _gate = new();

    // The users of the run, each with the time of the last failure. The newest is last.
    private readonly List<(string User, long At)> _users = [];
    private long _servedAt = Never;
    private volatile FailureRun? _run;

    /// <summary>The failures since the last success, or null if there were none.</summary>
    public FailureRun? Run => _run;

    /// <summary>The time of the last success, as a timestamp.</summary>
    public long ServedAt => Volatile.Read(ref _servedAt);

    internal bool HasServedWithin(TimeSpan span, TimeProvider time) => ServedAt != Never && time.GetElapsedTime(ServedAt) < span;

    /// <summary>Records a login that the server has accepted, or a message that it has stored.</summary>
    public void Served(long now)
    {
        Volatile.Write(ref _servedAt, now);
        if (_run is not null)
        {
            Forget();
        }
    }

    /// <summary>Records a login or delivery that got no answer, a broken one or a temporary failure. Returns true if enough users have failed in a row.</summary>
    /// <param name="user">Each user counts once, so that one broken mailbox says nothing about the server.</param>
    internal bool Failed(string user, string reason, bool isOverdue, StoreHealthOptions options, TimeProvider time)
    {
        lock (_gate)
        {
            var now = time.GetTimestamp();
            _users.RemoveAll(one => one.User == user || time.GetElapsedTime(one.At, now) >= options.SilentWindow);
            _users.Add((user, now));
            _users.RemoveRange(0, Math.Max(0, _users.Count - options.SilentUsers));
            var isFull = _users.Count == options.SilentUsers;
            var isFresh = _run is not null && time.GetElapsedTime(_run.LastAt, now) < options.SilentWindow;
            _run = new FailureRun(isFull ? (isFresh ? _run!.FullAt : null) ?? now : null, now, reason, isOverdue);
            return isFull;
        }
    }

    internal void Forget()
    {
        lock (_gate)
        {
            _users.Clear();
            _run = null;
        }
    }
}

/// <summary>Failures in a row at one service of a server. The times are timestamps.</summary>
/// <param name="FullAt">The time since which <see cref="StoreHealthOptions.SilentUsers"/> different users have failed. Null if they are fewer.</param>
/// <param name="Reason">The reason of the last failure.</param>
/// <param name="IsOverdue">True if the last failure is an answer that has been missing for <see cref="StoreHealthOptions.SilentAfter"/>.</param>
public sealed record FailureRun(long? FullAt, long LastAt, string Reason, bool IsOverdue);
