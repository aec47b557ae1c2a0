namespace MailProxy.Proxy.Sessions;

/// <summary>The reason why a session's cancellation token was cancelled.</summary>
internal enum DeadlineCause
{
    None,

    /// <summary>One phase of the session took too long. The login attempt fails, but the client can try again.</summary>
    PhaseLimit,

    /// <summary>There was no login within <c>Limits:PreLogin</c>.</summary>
    PreLogin,

    ClientGone,

    /// <summary>The session was closed without a goodbye message to the client.</summary>
    Ended,

    Kicked,

    /// <summary>The budget for connections without a login needs this one's memory or place.</summary>
    Evicted,

    NodeStops,
}
