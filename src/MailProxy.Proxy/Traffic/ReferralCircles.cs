namespace MailProxy.Proxy.Traffic;

/// <summary>Remembers the last users whom stores have referred to each other, so that none served them. Thread-safe.</summary>
public sealed class ReferralCircles
{
    private const int Most = 20;

    private readonly Lock _gate = new();
    private readonly List<(string User, DateTimeOffset Time)> _last = [];

    /// <summary>Each user once, with the time of the last circle.</summary>
    public IReadOnlyList<(string User, DateTimeOffset Time)> Last
    {
        get
        {
            lock (_gate)
            {
                return [.. _last];
            }
        }
    }

    internal void Add(string user, DateTimeOffset time)
    {
        lock (_gate)
        {
            _last.RemoveAll(one => one.User == user);
            _last.Add((user, time));
            if (_last.Count > Most)
            {
                _last.RemoveAt(0);
            }
        }
    }
}
