namespace MailProxy.Routing.Health;

/// <summary>
/// The users whose logins got no answer from one address of a store. Each answered login empties the list. Each user counts only once, so that repeated logins
/// to one locked mailbox do not mark the address as down. When the list has reached its limit, the address counts as down and no more users are added. This
/// class is not thread-safe.
/// </summary>
internal sealed class SilentUsers
{
    private readonly List<(string User, DateTimeOffset At)> _users = [];

    /// <summary>Adds a user. Returns true if there are enough users within the time window to mark the address as down.</summary>
    /// <param name="user">The user's canonical name.</param>
    /// <param name="window">Logins that are older than this do not count.</param>
    public bool Add(string user, int limit, TimeSpan window, DateTimeOffset now)
    {
        _users.RemoveAll(one => one.User == user || now - one.At >= window);
        _users.Add((user, now));
        return _users.Count >= limit;
    }

    public bool Has(string user) => _users.Exists(one => one.User == user);
}
