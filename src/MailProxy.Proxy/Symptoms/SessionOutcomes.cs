using MailProxy.Protocols.Conversations;

namespace MailProxy.Proxy.Symptoms;

/// <summary>Gives each connection, login and session its outcome.</summary>
internal static class SessionOutcomes
{
    // Later, a store may end an idle session because it restarts, or because of its own timeout.
    private static readonly TimeSpan JustAfterLogin = TimeSpan.FromSeconds(10);

    /// <param name="name">The name that the client has sent.</param>
    public static void LoggedIn(this SymptomWatch watch, SessionContext session, string name)
    {
        session.HasTriedLogin = true;
        watch.Succeeded(LoginOf(session, name.Length > 0 ? name : session.User, session.Route?.StoreId));
    }

    public static void LoginFailed(this SymptomWatch watch, SessionContext session, string name, FailureReport report)
    {
        session.HasTriedLogin = true;
        if (report.Cause != FailureCause.Locked)
        {
            var login = LoginOf(session, name.Length > 0 ? name : null, report.Store);
            watch.Failed(login, OutcomeCodes.Of(report.Failure), report.Detail);
        }
    }

    /// <summary>For a connection that is turned away before its session begins.</summary>
    public static void LimitReached(this SymptomWatch watch, ListenerOptions listener, EndPoint? client, LimitReached limit)
    {
        var detail = limit == Transport.Serving.LimitReached.Network
            ? $"{(client as IPEndPoint)?.Address} has the connections of Limits:ConnectionsPerAddress"
            : "the proxy or the listener has all its connections";
        watch.Failed(ConnectionOf(listener, client), OutcomeCodes.ConnectionLimit, detail);
    }

    /// <summary>For every connection. It counts if it has ended before the outcome of its next step.</summary>
    public static void ConnectionEnded(this SymptomWatch watch, SessionContext session)
    {
        var awaitsLogin = session is { User: not null, Phase: >= SessionPhase.Routing and <= SessionPhase.StoreLogin };
        if (awaitsLogin && session.Failure is not (ProxyFailure.Draining or ProxyFailure.EndedByOperator))
        {
            var login = LoginOf(session, session.LoginName ?? session.User, session.Route?.StoreId);
            var waitedFor = session.Phase == SessionPhase.Routing ? OutcomeCodes.Of(ProxyFailure.UserHeld) : OutcomeCodes.CommandUnanswered;
            watch.Failed(login, waitedFor, $"{session.User} gave up while {session.Phase}");
            return;
        }

        if (session is { User: { } submitter, Phase: SessionPhase.Relaying, HasTriedMail: false, Failure: null })
        {
            var submission = new Attempt(AttemptKind.SubmittedMail, session.Listener.Name, session.Client) { Name = submitter, IsProven = true };
            watch.Failed(submission, OutcomeCodes.SessionDropped, $"{submitter} has named no recipient");
            return;
        }

        if (session.HasTriedLogin || session.HasTriedMail)
        {
            return;
        }

        if (session.Failure == ProxyFailure.TooManySessions)
        {
            watch.LimitReached(session.Listener, session.Client, Transport.Serving.LimitReached.Network);
            return;
        }

        // Whoever leaves before the first byte has only checked the port.
        var code = OutcomeCodes.Of(session.Failure ?? ProxyFailure.ClientLeft);
        if (session.Failure == ProxyFailure.ClientLeft && session.Phase < SessionPhase.Greeting)
        {
            return;
        }

        var reason = session.FailureDetail.Length > 0 ? session.FailureDetail : $"while {session.Phase}";
        watch.Failed(ConnectionOf(session.Listener, session.Client), code, $"{reason}, from {session.Client?.Address}");
    }

    public static void Broke(this SymptomWatch watch, SessionContext session, Exception exception)
    {
        session.HasTriedLogin = true;
        watch.Failed(ConnectionOf(session.Listener, session.Client), OutcomeCodes.InternalError, exception.GetType().Name);
    }

    /// <param name="lasted">The time since the login.</param>
    public static void SpliceEnded(this SymptomWatch watch, SessionContext session, SpliceEnd end, ConversationResult result, TimeSpan lasted)
    {
        if (end is SpliceEnd.AtBoundary or SpliceEnd.Cancelled || result == ConversationResult.Unknown)
        {
            return;
        }

        var attempt = new Attempt(AttemptKind.Session, session.Listener.Name, session.Client) { Name = session.User, Store = session.Route!.StoreId };
        if (CodeOf(end, result, lasted) is { } code)
        {
            var detail = $"{session.User} at {attempt.Store}, after {lasted.TotalSeconds:0} s and {session.BytesOut} bytes from the store";
            watch.Failed(attempt, code, detail);
        }
        else
        {
            var hasClientLeft = end is SpliceEnd.ClientClosed or SpliceEnd.ClientReset;
            watch.Succeeded(attempt with { HasGoodbye = result == ConversationResult.Quit ? true : hasClientLeft ? false : null });
        }
    }

    /// <summary>Returns null for a success, and if the proxy could not follow the session.</summary>
    public static OutcomeCode? CodeOf(SpliceEnd end, ConversationResult result, TimeSpan lasted)
    {
        var hasStoreLeft = end is SpliceEnd.StoreClosed or SpliceEnd.StoreReset;
        return result switch
        {
            ConversationResult.Refused => OutcomeCodes.CommandRefused,
            ConversationResult.Unanswered => hasStoreLeft ? OutcomeCodes.StoreClosed : OutcomeCodes.CommandUnanswered,
            ConversationResult.Answered when hasStoreLeft && lasted < JustAfterLogin => OutcomeCodes.StoreClosed,
            _ => null,
        };
    }

    private static Attempt LoginOf(SessionContext session, string? name, string? store) =>
        new(AttemptKind.Login, session.Listener.Name, session.Client) { Name = name, Store = store };

    private static Attempt ConnectionOf(ListenerOptions listener, EndPoint? client) =>
        new(listener.Protocol is MailProtocol.Mx or MailProtocol.Lmtp ? AttemptKind.IncomingMail : AttemptKind.Login, listener.Name, client);
}
