namespace MailProxy.Routing.Health;

/// <summary>
/// Remembers whether one service of a server does its work after the greeting. Kept only for stores that have each user on one server. A refused password
/// counts neither way, because a server without its storage still refuses passwords. All times are timestamps. Thread-safe.
/// </summary>
public sealed class ServiceRecord
{
    internal const long Never = long.MinValue / 2;

    private readonly Lock _gate = new();

    // The users of the run, each with the time of the last failure. The newest is last.
    private readonly List<(string User, long At)> _users = [];
    private long _servedAt = Never;
    private long _recoveredAt = Never;
    private long _excusedAt = Never;
    private volatile FailureRun? _run;

    /// <summary>The failures since the last success, or null if there were none.</summary>
    internal FailureRun? Run => _run;

    internal long ServedAt => Volatile.Read(ref _servedAt);

    /// <summary>The time of the last success that ended lasting failures of several users.</summary>
    internal long RecoveredAt => Volatile.Read(ref _recoveredAt);

    /// <summary>Records a login that the server has accepted, or a message that it has stored.</summary>
    public void Served(long now)
    {
        Volatile.Write(ref _servedAt, now);
        if (_run is null)
        {
            return;
        }

        lock (_gate)
        {
            _recoveredAt = _users.Count > 1 && _run is { IsLasting: true } ? now : _recoveredAt;
            Clear();
        }
    }

    internal bool HasServedWithin(TimeSpan span, TimeProvider time) => ServedAt != Never && time.GetElapsedTime(ServedAt) < span;

    /// <summary>Records a login or delivery that got no answer, a broken one or a temporary failure. Returns true if enough users have failed.</summary>
    /// <param name="user">Each user counts once, so that one broken mailbox says nothing about the server.</param>
    /// <param name="began">The start of the login or delivery. If others were served since, only its mailbox is slow.</param>
    internal bool Failed(string user, string reason, long began, StoreHealthOptions options, TimeProvider time)
    {
        lock (_gate)
        {
            if (began < Math.Max(ServedAt, _excusedAt))
            {
                return false;
            }

            var now = time.GetTimestamp();
            var last = _run is not null && time.GetElapsedTime(_run.LastAt, now) < options.SilentWindow ? _run : null;
            _users.RemoveAll(one => one.User == user || time.GetElapsedTime(one.At, now) >= options.SilentWindow);
            _users.Add((user, now));
            _users.RemoveRange(0, Math.Max(0, _users.Count - options.SilentUsers));
            var isFull = _users.Count == options.SilentUsers;
            var firstAt = last?.FirstAt ?? began;
            var isOverdue = time.GetElapsedTime(began, now) >= options.SilentAfter;
            _run = new FailureRun(firstAt, isFull ? last?.FullAt ?? now : null, now, reason, isOverdue)
            {
                IsLasting = isOverdue || time.GetElapsedTime(firstAt, now) >= ServerJudge.Lasting,
                HasWaited = last?.HasWaited == true || time.GetElapsedTime(began, now) >= ServerJudge.Lasting,
                OtherServedAt = isFull ? last?.OtherServedAt : null,
            };
            return isFull;
        }
    }

    /// <summary>Records that another server has worked during the run. Only the first call counts.</summary>
    internal void OtherServed(long now)
    {
        lock (_gate)
        {
            _run = _run is { FullAt: not null, OtherServedAt: null } run ? run with { OtherServedAt = now } : _run;
        }
    }

    /// <summary>Forgets the run, and ignores failures of logins and deliveries that began before this time. Does nothing if it was told this before.</summary>
    internal void Excuse(long until)
    {
        lock (_gate)
        {
            if (until > _excusedAt)
            {
                _excusedAt = until;
                Clear();
            }
        }
    }

    private void Clear()
    {
        _users.Clear();
        _run = null;
    }
}

/// <summary>Failures in a row at one service of a server. The times are timestamps.</summary>
/// <param name="FullAt">The time since which <see cref="StoreHealthOptions.SilentUsers"/> different users have failed. Null if they are fewer.</param>
/// <param name="Reason">The reason of the last failure.</param>
/// <param name="IsOverdue">True if the last failure is an answer that has been missing for <see cref="StoreHealthOptions.SilentAfter"/>.</param>
internal sealed record FailureRun(long FirstAt, long? FullAt, long LastAt, string Reason, bool IsOverdue)
{
    /// <summary>True if the run is more than the failures of one moment.</summary>
    public bool IsLasting { get; init; }

    /// <summary>True if the server kept somebody waiting for seconds before it failed.</summary>
    public bool HasWaited { get; init; }

    /// <summary>The time at which another server was first seen to work after <see cref="FullAt"/>, or null.</summary>
    public long? OtherServedAt { get; init; }
}
