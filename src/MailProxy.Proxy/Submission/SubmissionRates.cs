namespace MailProxy.Proxy.Submission;

/// <summary>
/// Limits how much each user sends within an hour. This node always checks its own count. If the nodes share a counter, this node checks that counter too,
/// unless it does not answer.
/// </summary>
internal sealed class SubmissionRates(ISharedRates? shared, TimeProvider time)
{
    private readonly Lock _gate = new();
    private readonly Dictionary<(SubmissionCount What, string User), HourlyCount> _counts = [];
    private long _sweptHour;

    /// <summary>The number of counts in memory. Each user has at most one for each <see cref="SubmissionCount"/>.</summary>
    public int Entries
    {
        get
        {
            lock (_gate)
            {
                return _counts.Count;
            }
        }
    }

    /// <summary>
    /// Counts one event. Returns false, and does not count the event, if the limit is reached. With a limit of 0, nothing is limited or counted.
    /// </summary>
    public async ValueTask<bool> TakeAsync(SubmissionCount what, string user, int limit)
    {
        if (limit == 0)
        {
            return true;
        }

        if (!TryTake(what, user, limit, out var hour))
        {
            return false;
        }

        if (shared is null || await shared.TakeAsync(what, user, limit) is not false)
        {
            return true;
        }

        lock (_gate)
        {
            if (_counts.TryGetValue((what, user), out var count))
            {
                // The shared counter has refused the event, so subtract the event from this node's count. A new hour may have begun since the event was
                // counted, so Back is told the original hour.
                _counts[(what, user)] = count.Back(hour);
            }
        }

        return false;
    }

    private bool TryTake(SubmissionCount what, string user, int limit, out long hour)
    {
        var now = time.GetUtcNow();
        lock (_gate)
        {
            Sweep(now);
            var count = _counts.GetValueOrDefault((what, user)).At(now);
            hour = count.Hour;
            if (count.Within(now) + 1 > limit)
            {
                return false;
            }

            _counts[(what, user)] = count.Next();
            return true;
        }
    }

    // Removes counts that are too old to matter, once an hour.
    private void Sweep(DateTimeOffset now)
    {
        var hour = now.ToUnixTimeSeconds() / HourlyCount.Seconds;
        if (hour == _sweptHour)
        {
            return;
        }

        _sweptHour = hour;
        foreach (var (key, count) in _counts)
        {
            if (count.Hour < hour - 1)
            {
                _counts.Remove(key);
            }
        }
    }
}
