using MailProxy.Protocols.Conversations;

namespace MailProxy.Proxy.Attempts;

/// <summary>Makes the record of each connection, login and session.</summary>
internal static class SessionAttempts
{
    // Later, a store may end an idle session because it restarts, or because of its own timeout.
    private static readonly TimeSpan JustAfterLogin = TimeSpan.FromSeconds(10);

    private static readonly ReplyMeaning Unexplained = new(ReplySubject.Unknown, IsLasting: false);

    /// <param name="name">The name that the client has sent.</param>
    public static void LoggedIn(this AttemptRecorder recorder, SessionContext session, string name, TrafficTally? traffic)
    {
        session.HasTriedLogin = true;
        var login = new Attempt(AttemptKind.Login, session.Listener.Name, session.Client);
        FillIn(ref login, session, name.Length > 0 ? name : session.User, LoginTimeOf(session));
        recorder.Complete(ref login);
        traffic?.LoggedIn(session, login);
    }

    public static Attempt LoginFailed(this AttemptRecorder recorder, SessionContext session, string name, FailureReport report)
    {
        session.HasTriedLogin = true;
        var login = LoginOf(session, name.Length > 0 ? name : null).Failed(report, report.Detail);
        login = report.Store is null ? login with { Store = null, Server = null, Service = null } : login with { Store = report.Store };

        // An operator has ordered a lock, so it is no sign that anything has stopped working.
        return report.Cause == FailureCause.Locked ? login : recorder.Record(login);
    }

    /// <summary>For a connection that is turned away before its session begins.</summary>
    public static void LimitReached(this AttemptRecorder recorder, ListenerOptions listener, EndPoint? client, LimitReached limit)
    {
        var detail = limit == Transport.Serving.LimitReached.Network
            ? $"{(client as IPEndPoint)?.Address} has the connections of Limits:ConnectionsPerAddress"
            : "the proxy or the listener has all its connections";
        recorder.Record(ConnectionOf(listener, client).Failed(OutcomeCodes.ConnectionLimit, detail));
    }

    /// <summary>For every connection. It counts if it has ended before the outcome of its next step.</summary>
    public static void ConnectionEnded(this AttemptRecorder recorder, SessionContext session)
    {
        if (session is not { Phase: SessionPhase.Splicing, HasTriedLogin: true })
        {
            recorder.EndedWithoutSplice(session);
        }
    }

    public static void Broke(this AttemptRecorder recorder, SessionContext session, Exception exception)
    {
        session.HasTriedLogin = true;
        recorder.Record(ConnectionOf(session.Listener, session.Client).Failed(OutcomeCodes.InternalError, exception.GetType().Name));
    }

    /// <summary>Reports the slowest command of a session that goes on.</summary>
    public static void CommandAnswered(this AttemptRecorder recorder, SessionContext session, TimeSpan took) =>
        recorder.Record(AtStore(AttemptKind.Session, session, session.User, took) with { IsOpen = true });

    /// <param name="slowest">The slowest command since the session's last record, or null if there was none.</param>
    /// <param name="wasStoreSilent">True if the client had sent a whole command, and the store had not begun to answer.</param>
    public static void SpliceEnded(
        this AttemptRecorder recorder, SessionContext session, SpliceEnd end, ConversationResult result, TimeSpan? slowest, bool wasStoreSilent)
    {
        if (end is SpliceEnd.AtBoundary or SpliceEnd.Cancelled || result == ConversationResult.Unknown)
        {
            return;
        }

        var attempt = new Attempt(AttemptKind.Session, session.Listener.Name, session.Client);
        FillIn(ref attempt, session, session.User, slowest);
        if (CodeOf(end, result, session.TimeIn(SessionPhase.Splicing)) is { } code)
        {
            recorder.SpliceFailed(attempt, session, code, result, wasStoreSilent);
            return;
        }

        var hasClientLeft = end is SpliceEnd.ClientClosed or SpliceEnd.ClientReset;
        attempt.HasGoodbye = result == ConversationResult.Quit ? true : hasClientLeft ? false : null;
        recorder.Complete(ref attempt);
    }

    /// <summary>Returns null for a success, and if the proxy could not follow the session.</summary>
    public static OutcomeCode? CodeOf(SpliceEnd end, ConversationResult result, TimeSpan lasted)
    {
        var hasStoreLeft = end is SpliceEnd.StoreClosed or SpliceEnd.StoreReset;
        return result switch
        {
            ConversationResult.Refused or ConversationResult.Faulted => OutcomeCodes.CommandRefused,
            ConversationResult.Unanswered => hasStoreLeft ? OutcomeCodes.StoreClosed : OutcomeCodes.CommandUnanswered,
            ConversationResult.Answered when hasStoreLeft && lasted < JustAfterLogin => OutcomeCodes.StoreClosed,
            _ => null,
        };
    }

    private static void EndedWithoutSplice(this AttemptRecorder recorder, SessionContext session)
    {
        var awaitsLogin = session is { User: not null, Phase: >= SessionPhase.Routing and <= SessionPhase.StoreLogin };
        if (awaitsLogin && session.Failure is not (ProxyFailure.Draining or ProxyFailure.EndedByOperator or ProxyFailure.Evicted))
        {
            var waitedFor = session.Phase == SessionPhase.Routing ? OutcomeCodes.Of(ProxyFailure.UserHeld) : OutcomeCodes.CommandUnanswered;
            recorder.Record(LoginOf(session, session.LoginName ?? session.User).Failed(waitedFor, $"{session.User} gave up while {session.Phase}"));
            return;
        }

        if (session is { User: { } submitter, Phase: SessionPhase.Relaying, HasTriedMail: false, Failure: null })
        {
            recorder.Record(MailAttempts.AttemptOf(session).Failed(OutcomeCodes.SessionDropped, $"{submitter} has named no recipient"));
            return;
        }

        if (session.HasTriedLogin || session.HasTriedMail)
        {
            return;
        }

        if (session.Failure == ProxyFailure.TooManySessions)
        {
            recorder.LimitReached(session.Listener, session.Client, Transport.Serving.LimitReached.Network);
            return;
        }

        // Whoever leaves before the first byte has only checked the port.
        var code = OutcomeCodes.Of(session.Failure ?? ProxyFailure.ClientLeft);
        if (session.Failure == ProxyFailure.ClientLeft && session.Phase < SessionPhase.Greeting)
        {
            return;
        }

        var reason = session.FailureDetail.Length > 0 ? session.FailureDetail : $"while {session.Phase}";
        recorder.Record(ConnectionOf(session.Listener, session.Client).Failed(code, $"{reason}, from {session.Client?.Address}"));
    }

    private static void SpliceFailed(
        this AttemptRecorder recorder, in Attempt attempt, SessionContext session, OutcomeCode code, ConversationResult result, bool wasStoreSilent)
    {
        var lasted = session.TimeIn(SessionPhase.Splicing);
        var detail = $"{session.User} at {attempt.Store}, after {lasted.TotalSeconds:0} s and {session.BytesOut} bytes from the store";
        recorder.Record(attempt.Failed(code, detail) with
        {
            Meaning = result == ConversationResult.Refused ? Unexplained : null,

            // A client may leave during an upload or a download for reasons of its own.
            MayBeProvoked = code == OutcomeCodes.CommandUnanswered && !wasStoreSilent,
        });
    }

    // The time of routing is that of a hold, for which the store is not to blame. After a failed login, the times are sums.
    private static TimeSpan? LoginTimeOf(SessionContext session) => session is { Route.StoreId: not null, FailedLogins: 0 }
        ? session.TimeIn(SessionPhase.Connecting) + session.TimeIn(SessionPhase.StoreLogin)
        : null;

    private static Attempt LoginOf(SessionContext session, string? name) => AtStore(AttemptKind.Login, session, name, LoginTimeOf(session));

    private static Attempt AtStore(AttemptKind kind, SessionContext session, string? name, TimeSpan? took)
    {
        var attempt = new Attempt(kind, session.Listener.Name, session.Client);
        FillIn(ref attempt, session, name, took);
        return attempt;
    }

    private static void FillIn(ref Attempt attempt, SessionContext session, string? name, TimeSpan? took)
    {
        attempt.Took = took;
        attempt.Name = name;
        attempt.User = session.User;
        attempt.Store = session.Route?.StoreId;
        attempt.Server = session.Route?.Store?.Server;
        attempt.Service = attempt.Store is null ? null : ServiceOf(session.Listener.Protocol);
    }

    private static StoreService? ServiceOf(MailProtocol? protocol) => protocol switch
    {
        MailProtocol.Imap => StoreService.Imap,
        MailProtocol.Pop3 => StoreService.Pop3,
        MailProtocol.Submission => StoreService.Submission,
        MailProtocol.Sieve => StoreService.Sieve,
        _ => null,
    };

    private static Attempt ConnectionOf(ListenerOptions listener, EndPoint? client) =>
        new(listener.Protocol is MailProtocol.Mx or MailProtocol.Lmtp ? AttemptKind.IncomingMail : AttemptKind.Login, listener.Name, client);
}
