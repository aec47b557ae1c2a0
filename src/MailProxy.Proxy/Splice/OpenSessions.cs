namespace MailProxy.Proxy.Splice;

/// <summary>Shows the health monitor what a server does in its open sessions. It costs nothing until a server fails.</summary>
internal sealed class OpenSessions(SessionRegistry registry) : IOpenSessions
{
    public Func<bool> WatchAnswers(StoreCandidate server)
    {
        var before = At(server).Select(session => (Session: session, session.MovedIn, session.MovedOut)).ToList();

        // Bytes towards the client alone prove nothing: a slow client reads from buffers long after the server has frozen.
        return () => before.Exists(then => then.Session.MovedIn > then.MovedIn && then.Session.MovedOut > then.MovedOut);
    }

    public Func<bool> WatchLoss(StoreCandidate server)
    {
        var sessions = At(server).ToList();
        return () => 2 * sessions.Count(session => session.HasStoreLeft) >= sessions.Count;
    }

    public Func<bool>? EndOne(StoreCandidate server)
    {
        if (At(server).FirstOrDefault(session => session.IsCounted && session.IsIdle && !session.IsAsked && !session.HasStoreLeft) is not { } idle)
        {
            return null;
        }

        idle.End(ProxyFailure.UserMoved, "ended to see whether its server is full or frozen");

        // A counted session stays in the registry for some seconds, unless its server closes the connection.
        return () => !registry.Snapshot(idle.Context.User).Contains(idle);
    }

    private IEnumerable<LiveSession> At(StoreCandidate server)
    {
        var endpoints = server.Ports.Keys.Select(server.For).ToHashSet();
        return registry.Snapshot(user: null).Where(session => endpoints.Contains(session.Endpoint));
    }
}
