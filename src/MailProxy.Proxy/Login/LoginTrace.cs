using System.Diagnostics;

namespace MailProxy.Proxy.Login;

/// <summary>
/// The OpenTelemetry trace of one login. The login's span has a child span for each <see cref="SessionPhase"/>. The trace contains no user name and no client
/// address. It contains the session id, with which the session can be found in the log.
/// </summary>
internal sealed class LoginTrace
{
    public const string SourceName = "MailProxy.Login";

    private static readonly ActivitySource Source = new(SourceName);

    // The phases that a session passes through, in this order, before the client can log in.
    private static readonly SessionPhase[] BeforeLogin = [SessionPhase.Accepting, SessionPhase.Encrypting, SessionPhase.Greeting];

    private readonly TimeProvider _time;
    private readonly Activity _login;
    private Activity? _phase;
    private Activity? _directory;

    private LoginTrace(TimeProvider time, Activity login) => (_time, _login) = (time, login);

    /// <summary>
    /// The value of the W3C header <c>traceparent</c>. The user directory sends this header when it calls other services for this login. Null after the
    /// directory has answered.
    /// </summary>
    public string? TraceParent => _directory?.Id;

    /// <summary>
    /// Called when the client has sent its login. Returns null if the login is not traced. Most logins are not traced, and for them this method does almost
    /// nothing.
    /// </summary>
    /// <param name="share">
    /// The fraction of logins to trace. This method does the sampling itself, because passing every login to the tracer's sampler costs much more.
    /// </param>
    public static LoginTrace? Begin(SessionContext session, double share, TimeProvider time)
    {
        if (!Source.HasListeners() || (share < 1 && Random.Shared.NextDouble() >= share))
        {
            return null;
        }

        // The trace of a session's first login attempt also covers the earlier phases: accepting the connection, TLS and the greeting.
        var now = time.GetUtcNow();
        var phaseBegan = now - time.GetElapsedTime(session.EnteredAt);
        var at = session.FailedLogins == 0 ? now - session.Elapsed : phaseBegan;
        if (Start($"{session.Listener.Name} login", ActivityKind.Server, default, at) is not { } login)
        {
            return null;
        }

        var trace = new LoginTrace(time, login);
        login.SetTag("network.protocol.name", session.Listener.Name).SetTag("mailproxy.session.id", session.Id);
        foreach (var phase in session.FailedLogins == 0 ? BeforeLogin : [])
        {
            if (session.TimeIn(phase) is var took && took > TimeSpan.Zero)
            {
                Stop(Start(SessionPhases.NameOf(phase), ActivityKind.Internal, login.Context, at), at + took);
                at += took;
            }
        }

        trace._phase = Start(SessionPhases.NameOf(SessionPhase.Authenticating), ActivityKind.Internal, login.Context, phaseBegan);
        trace._directory = Start("Directory", ActivityKind.Client, trace._phase?.Context ?? login.Context, now);
        return trace;
    }

    /// <summary>Ends the span of the previous phase, and begins the next one.</summary>
    public void Enter(SessionPhase phase)
    {
        var now = _time.GetUtcNow();
        EndPhase(now);
        _phase = Start(SessionPhases.NameOf(phase), ActivityKind.Internal, _login.Context, now);
    }

    /// <summary>Ends the trace, and tags it with the session's store and with the failure, if there was one.</summary>
    public void End(SessionContext session)
    {
        var now = _time.GetUtcNow();
        EndPhase(now);
        _login.SetTag("mailproxy.store", session.Route?.StoreId);
        if (session.Failure is { } failure)
        {
            var row = FailureTable.Of(failure);
            _login.SetTag("error.type", row.Metric).SetStatus(row.IsTemporary ? ActivityStatusCode.Error : ActivityStatusCode.Unset);
        }

        Stop(_login, now);
    }

    // Returns null if the tracer's sampler has decided not to record this span.
    private static Activity? Start(string name, ActivityKind kind, ActivityContext parent, DateTimeOffset at)
    {
        var activity = Source.CreateActivity(name, kind, parent);
        if (activity is not { IsAllDataRequested: true })
        {
            return null;
        }

        activity.SetStartTime(at.UtcDateTime).Start();

        // Start() has set Activity.Current to this span. Reset it, because this thread serves many other sessions.
        Activity.Current = null;
        return activity;
    }

    private static void Stop(Activity? activity, DateTimeOffset at) => activity?.SetEndTime(at.UtcDateTime).Stop();

    private void EndPhase(DateTimeOffset now)
    {
        Stop(_directory, now);
        Stop(_phase, now);
        (_directory, _phase) = (null, null);
    }
}
