namespace MailProxy.Proxy.SessionLimits;

/// <summary>
/// Limits the number of sessions of each user. One limit is for all of the user's sessions, and one for those from the same client network. A session counts
/// from authentication to its end. Each node always checks the limits against its own sessions. If the nodes share a counter and can reach it, the limits also
/// apply to the total of all nodes.
/// </summary>
internal sealed class SessionCounts(LimitOptions limits, ISharedSessions? shared)
{
    private volatile int _perUser = limits.SessionsPerUser;
    private volatile int _perUserAndAddress = limits.SessionsPerUserAndAddress;
    private readonly Lock _gate = new();
    private readonly Dictionary<string, int> _users = new(StringComparer.Ordinal);
    private readonly Dictionary<(string User, ClientNetwork Network), int> _networks = [];

    /// <summary>True when there are no limits, and sessions are not counted.</summary>
    public bool IsOff => _perUser == 0 && _perUserAndAddress == 0;

    /// <summary>Applies new limits to new sessions. A session that began while no limit was set stays uncounted.</summary>
    public void Use(LimitOptions next) => (_perUser, _perUserAndAddress) = (next.SessionsPerUser, next.SessionsPerUserAndAddress);

    /// <summary>The number of counters that are not zero.</summary>
    public int Entries
    {
        get
        {
            lock (_gate)
            {
                return _users.Count + _networks.Count;
            }
        }
    }

    /// <summary>
    /// Counts a session and sets <see cref="SessionContext.HasPlace"/>. If the session would exceed a limit, returns this limit and does not count the session.
    /// Otherwise returns null. Completes synchronously if there is no shared counter.
    /// </summary>
    public ValueTask<(SessionCap Cap, string Detail)?> EnterAsync(SessionContext session)
    {
        var place = session.Place;
        if (TryEnter(place) is var cap && cap != SessionCap.None)
        {
            return ValueTask.FromResult<(SessionCap, string)?>((cap, DetailOf(cap, place, "on this node")));
        }

        // This flag makes sure that the session is removed from the counters when it ends, even after an error.
        session.HasPlace = true;
        return shared is null ? ValueTask.FromResult<(SessionCap, string)?>(null) : ShareAsync(session, place);
    }

    /// <summary>Removes the session from the counters if it was counted.</summary>
    public void Leave(SessionContext session)
    {
        if (!session.HasPlace)
        {
            return;
        }

        session.HasPlace = false;
        var place = session.Place;

        // The shared counter must be decremented before this node's counter. In the other order, this node could allow a new session that the shared counter
        // still refuses.
        shared?.Leave(place);
        Release(place);
    }

    private async ValueTask<(SessionCap Cap, string Detail)?> ShareAsync(SessionContext session, SessionPlace place)
    {
        if (await shared!.EnterAsync(place, _perUser, _perUserAndAddress) is not { } cap || cap == SessionCap.None)
        {
            return null;
        }

        session.HasPlace = false;
        Release(place);
        return (cap, DetailOf(cap, place, "on all nodes"));
    }

    private SessionCap TryEnter(SessionPlace place)
    {
        lock (_gate)
        {
            var ofUser = _users.GetValueOrDefault(place.User);
            if (_perUser > 0 && ofUser >= _perUser)
            {
                return SessionCap.User;
            }

            if (place.Network is { } network)
            {
                var ofNetwork = _networks.GetValueOrDefault((place.User, network));
                if (_perUserAndAddress > 0 && ofNetwork >= _perUserAndAddress)
                {
                    return SessionCap.UserAndAddress;
                }

                _networks[(place.User, network)] = ofNetwork + 1;
            }

            _users[place.User] = ofUser + 1;
            return SessionCap.None;
        }
    }

    // Counters that reach zero are removed, so that the tables do not grow with every user.
    private void Release(SessionPlace place)
    {
        lock (_gate)
        {
            Decrement(_users, place.User);
            if (place.Network is { } network)
            {
                Decrement(_networks, (place.User, network));
            }
        }
    }

    private static void Decrement<TKey>(Dictionary<TKey, int> counts, TKey key)
        where TKey : notnull
    {
        if (counts[key] is var count && count > 1)
        {
            counts[key] = count - 1;
        }
        else
        {
            counts.Remove(key);
        }
    }

    private string DetailOf(SessionCap cap, SessionPlace place, string where) => cap == SessionCap.User
        ? $"{place.User} has {_perUser} sessions {where} (Limits:{nameof(LimitOptions.SessionsPerUser)})"
        : $"{place.User} has {_perUserAndAddress} sessions from this address {where} (Limits:{nameof(LimitOptions.SessionsPerUserAndAddress)})";
}

public enum SessionCap
{
    None,

    /// <summary>The session would exceed <see cref="Sessions.LimitOptions.SessionsPerUser"/>.</summary>
    User,

    /// <summary>The session would exceed <see cref="Sessions.LimitOptions.SessionsPerUserAndAddress"/>.</summary>
    UserAndAddress,
}

/// <param name="Session">The session's number, which is unique in the cluster.</param>
/// <param name="Network">The client's network, or null on transports without IP addresses. Without a network, a session counts only for its user.</param>
public readonly record struct SessionPlace(ulong Session, string User, ClientNetwork? Network);
