namespace MailProxy.Store.Engine;

/// <summary>The current sessions of each user, so that they can be ended when the user moves to another store.</summary>
public sealed class UserSessions(TimeProvider time)
{
    private readonly Lock _gate = new();
    private readonly Dictionary<string, HashSet<UserSession>> _sessions = new(StringComparer.Ordinal);

    /// <summary>Adds a session. Call this before the session opens the user's mail, so that a move of the user can end the session.</summary>
    /// <param name="goodbye">Asks the session to end after its current command.</param>
    /// <param name="abort">Closes the connection at once.</param>
    public UserSession Enter(string user, Action goodbye, Action abort)
    {
        var session = new UserSession(this, user, goodbye, abort);
        lock (_gate)
        {
            if (!_sessions.TryGetValue(user, out var sessions))
            {
                _sessions.Add(user, sessions = []);
            }

            sessions.Add(session);
        }

        return session;
    }

    public int Count(string user)
    {
        lock (_gate)
        {
            return _sessions.GetValueOrDefault(user)?.Count ?? 0;
        }
    }

    /// <summary>
    /// Asks all sessions of a user to end. Closes the connections that are still open after a grace period. Returns false if a session still runs after a
    /// second grace period.
    /// </summary>
    public async Task<bool> EndAsync(string user, TimeSpan grace, CancellationToken cancellationToken)
    {
        foreach (var session in Of(user))
        {
            session.Goodbye();
        }

        if (await AreOverAsync(user, grace, cancellationToken))
        {
            return true;
        }

        foreach (var session in Of(user))
        {
            session.Abort();
        }

        return await AreOverAsync(user, grace, cancellationToken);
    }

    internal void Leave(UserSession session)
    {
        lock (_gate)
        {
            if (_sessions.TryGetValue(session.User, out var sessions) && sessions.Remove(session) && sessions.Count == 0)
            {
                _sessions.Remove(session.User);
            }
        }
    }

    private List<UserSession> Of(string user)
    {
        lock (_gate)
        {
            return [.. _sessions.GetValueOrDefault(user) ?? []];
        }
    }

    private async Task<bool> AreOverAsync(string user, TimeSpan within, CancellationToken cancellationToken)
    {
        try
        {
            await Task.WhenAll(Of(user).Select(session => session.Over)).WaitAsync(within, time, cancellationToken);
            return true;
        }
        catch (TimeoutException)
        {
            return false;
        }
    }
}
