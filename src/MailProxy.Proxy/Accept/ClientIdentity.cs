using MailProxy.Directory.Pipeline.Access;
using MailProxy.Protocols.ProxyHeader;

namespace MailProxy.Proxy.Accept;

/// <summary>
/// If another proxy is in front of this node, every connection comes from that proxy. A trusted proxy therefore sends the address of the real client, with
/// XCLIENT or with the IMAP command ID. This class validates what the proxy sent, and sets the session's client address.
/// </summary>
internal static class ClientIdentity
{
    // Each proxy that forwards a session lowers its time to live (TTL) by one. A session that arrives here must have at least this TTL. If it has less, proxies
    // are forwarding the session in a loop, or another proxy uses this node as a store by mistake.
    private const int LeastTtl = 2;

    /// <summary>
    /// Sets the session's client address to the address that the trusted proxy sent. Until then, the session has the proxy's own address. Returns the failure
    /// that must end the session, or null if the session can go on. Callers must check <see cref="Sessions.SessionContext.IsTrusted"/> first.
    /// </summary>
    public static ProxyFailure? Accept(DialogueSettings settings, Xclient said)
    {
        var session = settings.Session;
        if (said.TimeToLive < LeastTtl)
        {
            session.Fail(
                ProxyFailure.ProxyLoop,
                $"{session.Client} forwards a session of {said.Address?.ToString() ?? "an unnamed client"} (its session {said.Session}) with TTL {said.TimeToLive}: the proxies point at each other, check the routes of both");
            return ProxyFailure.ProxyLoop;
        }

        session.SpeaksFor(
            EndPointOf(said.Address, said.Port),
            new ForwardedClient(null, EndPointOf(said.DestinationAddress, said.DestinationPort), null, said.TimeToLive, said.Session, said.Helo));
        settings.LogForwarded(said.Session, said.TimeToLive);
        if (IsBlocked(settings.Blocked, session))
        {
            return ProxyFailure.NetworkBlocked;
        }

        if (settings.Served.TrySpeakFor(session.Client))
        {
            return null;
        }

        session.Fail(ProxyFailure.TooManySessions, "of the client's address");
        return ProxyFailure.TooManySessions;
    }

    /// <summary>Returns true, and fails the session, if its client is in a blocked network. A trusted peer never is.</summary>
    public static bool IsBlocked(BlockedNetworks? blocked, SessionContext session)
    {
        if (blocked?.EntryOf(session.Client?.Address) is not { } entry || session.Listener.Trusts(session.Client))
        {
            return false;
        }

        session.Fail(ProxyFailure.NetworkBlocked, entry);
        session.EndedBy = FailureTable.LabelOf(ProxyFailure.NetworkBlocked);
        return true;
    }

    private static IPEndPoint? EndPointOf(IPAddress? address, int? port) => address is null ? null : new IPEndPoint(address, port ?? 0);
}

/// <summary>
/// The data that trusted balancers and proxies have sent about a client, apart from the client's address. Each value is null or empty if it was not sent.
/// </summary>
/// <param name="Peer">The address from which the balancer or proxy connected to this node.</param>
/// <param name="Local">The address on which the balancer or proxy accepted the client's connection.</param>
/// <param name="TimeToLive">The time to live that the proxy sent. Each proxy lowers it by one, which stops forwarding loops.</param>
/// <param name="SessionId">The session's id in the log of the proxy that forwards the session.</param>
internal sealed record ForwardedClient(IPEndPoint? Peer, IPEndPoint? Local, ForwardedTls? Tls, int? TimeToLive, string SessionId, string Helo)
{
    public ForwardedClient With(ForwardedClient later) => new(
        Peer, later.Local ?? Local, later.Tls ?? Tls, later.TimeToLive ?? TimeToLive,
        later.SessionId.Length > 0 ? later.SessionId : SessionId, later.Helo.Length > 0 ? later.Helo : Helo);
}
