namespace MailProxy.Proxy.SessionList;

/// <param name="Live">The session at its store, or null before login and for sessions that deliver mail.</param>
/// <param name="Deadline">The deadline of the session. Null once the user has been logged in at a store.</param>
internal readonly record struct SessionEntry(SessionContext Context, LiveSession? Live, SessionDeadline? Deadline)
{
    public bool IsEnding => Live?.IsAsked ?? Deadline!.Cause > DeadlineCause.PhaseLimit;

    public void End(ProxyFailure failure, DeadlineCause cause, string reason)
    {
        if (Live is not null)
        {
            Live.End(failure, reason);
        }
        else
        {
            Deadline!.Cancel(cause);
        }
    }

    public SessionListing Listing() => new(
        Context.Id,
        Context.Listener.Name,
        SessionPhases.NameOf(Context.Phase),
        Context.Elapsed,
        Context.Client?.ToString(),
        Context.User,
        Context.Route?.StoreId,
        Context.Route?.Detail,
        Context.TlsText,
        Live?.MovedIn ?? Context.BytesIn,
        Live?.MovedOut ?? Context.BytesOut,
        Context.Messages,
        IsEnding);
}

/// <summary>One session, as operators see it, without secrets.</summary>
/// <param name="Id">The session's id, as in the logs of the proxy and the stores.</param>
/// <param name="Phase">The name of a <see cref="Sessions.SessionPhase"/>.</param>
/// <param name="User">The user's name in the directory, or null before login.</param>
/// <param name="Why">The rule that chose the store.</param>
/// <param name="Tls">The TLS version and cipher suite, or <c>none</c>.</param>
/// <param name="BytesIn">Bytes from client to store since login.</param>
/// <param name="BytesOut">Bytes from store to client since login.</param>
/// <param name="Messages">The number of messages that the proxy has accepted from the client.</param>
public sealed record SessionListing(
    string Id, string Protocol, string Phase, TimeSpan Age, string? Client, string? User, string? Store, string? Why, string Tls, long BytesIn, long BytesOut,
    int Messages, bool IsEnding);
