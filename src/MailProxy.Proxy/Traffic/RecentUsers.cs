namespace MailProxy.Proxy.Traffic;

/// <summary>Counts the different users who have had a fault in the last 15 minutes, up to 100. Thread-safe.</summary>
public sealed class RecentUsers
{
    // The greatest value of Watch:LostUsers.
    private const int Most = 100;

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
