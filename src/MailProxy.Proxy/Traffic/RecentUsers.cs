namespace MailProxy.Proxy.Traffic;

/// <summary>Counts the different users who have had a fault in the last 15 minutes, up to 100. Thread-safe.</summary>
public sealed class RecentUsers
{
    // The greatest value of Watch:LostUsers.
    private const int Most = 100;

    // Each site has a few suspended accounts, whose clients try again all day.
    private const int Many = 5;

    private static readonly TimeSpan Window = TimeSpan.FromMinutes(15);

    private readonly Lock _gate = new();

    // By the time of each user's last fault, the oldest first.
    private readonly OrderedDictionary<string, DateTimeOffset> _users = new(StringComparer.OrdinalIgnoreCase);

    public int Count(DateTimeOffset now)
    {
        lock (_gate)
        {
            return _users.Values.Count(last => now - last <= Window);
        }
    }

    /// <summary>Adds a user. Returns true if there are too many for each to have a reason of their own.</summary>
    internal bool AddAndAreMany(DateTimeOffset now, string user)
    {
        Add(now, user);
        return Count(now) >= Many;
    }

    internal void Add(DateTimeOffset now, string user)
    {
        lock (_gate)
        {
            _users.Remove(user);
            _users.Add(user, now);
            if (_users.Count > Most)
            {
                _users.RemoveAt(0);
            }
        }
    }
}
