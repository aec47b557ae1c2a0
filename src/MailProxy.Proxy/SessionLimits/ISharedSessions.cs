namespace MailProxy.Proxy.SessionLimits;

/// <summary>Counts each user's sessions on all nodes. If the shared counter fails, the methods do not throw and do not wait long.</summary>
public interface ISharedSessions
{
    /// <summary>
    /// Adds a session to the count, and returns <see cref="SessionCap.None"/>. If the session would exceed a limit, returns that limit instead. Returns null if
    /// the shared counter does not answer. In that case, this node's own count decides, and the session is added to the shared counter later.
    /// </summary>
    /// <param name="perUser">The maximum number of sessions of a user. 0 means no limit.</param>
    /// <param name="perUserAndAddress">The maximum number of sessions of a user from one client network. 0 means no limit.</param>
    ValueTask<SessionCap?> EnterAsync(SessionPlace place, int perUser, int perUserAndAddress);

    /// <summary>Removes a session from the count. It is safe to call this for a session that was not counted.</summary>
    void Leave(SessionPlace place);
}
