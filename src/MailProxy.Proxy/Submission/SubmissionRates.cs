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
    /// Counts an attempt before it begins, so that parallel attempts cannot pass the limit. Returns null, and counts nothing, if the limit is reached.
    /// With a limit of 0, nothing is limited or counted.
    /// </summary>
    public async ValueTask<RateCharge?> TakeAsync(SubmissionCount what, string user, int limit)
    {
        if (limit == 0)
        {
            return default(RateCharge);
        }

        if (!TryTake(what, user, limit, out var hour))
        {
            return null;
        }

        var charge = new RateCharge(what, user, hour, SharedHour: null);
        var sharedHour = shared is null ? null : await shared.TakeAsync(what, user, limit);
        if (sharedHour == 0)
        {
            GiveBack(charge);
            return null;
        }

        return charge with { SharedHour = sharedHour };
    }

    /// <summary>Subtracts an attempt that has failed. Call this at most once for a charge.</summary>
    public void GiveBack(RateCharge charge)
    {
        if (charge.User is not { } user)
        {
            return;
        }

        // The shared counter comes first. Otherwise this node could allow an attempt that the shared counter still refuses.
        if (charge.SharedHour is { } sharedHour)
        {
            shared!.GiveBack(charge.What, user, sharedHour);
        }

        lock (_gate)
        {
            if (_counts.TryGetValue((charge.What, user), out var count))
            {
                _counts[(charge.What, user)] = count.Back(charge.Hour);
            }
        }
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

/// <summary>One attempt that <see cref="SubmissionRates"/> has counted.</summary>
/// <param name="User">Null if nothing was counted.</param>
/// <param name="SharedHour">Null unless the shared counter is known to have counted the attempt.</param>
internal readonly record struct RateCharge(SubmissionCount What, string? User, long Hour, long? SharedHour);
