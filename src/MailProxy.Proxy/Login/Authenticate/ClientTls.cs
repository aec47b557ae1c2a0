namespace MailProxy.Proxy.Login.Authenticate;

internal static class ClientTls
{
    /// <summary>
    /// Waits for the client's TLS handshake. Returns null if the handshake succeeded, otherwise the failure. If a client sends commands after STARTTLS without
    /// waiting for TLS, the session ends (CVE-2021-33515).
    /// </summary>
    public static async ValueTask<ProxyFailure?> BecomeServerAsync(
        SessionContext session, TlsServerSettings settings, LimitOptions limits, SessionDeadline deadline)
    {
        using var handshake = deadline.WithinHandshake(limits, session.Tls!);
        var outcome = await session.Tls!.BecomeServerAsync(settings, deadline.Token);
        if (outcome == TlsOutcome.Done)
        {
            session.Encrypted = session.Tls;
            return null;
        }

        if (deadline.IsEvicted)
        {
            // In the middle of a handshake, the client could read no goodbye.
            session.Connection.Abort();
            session.Fail(ProxyFailure.Evicted, "during the TLS handshake");
            return ProxyFailure.Evicted;
        }

        var seconds = Math.Min(limits.Handshake.TotalSeconds, limits.PreLogin.TotalSeconds);
        var (failure, detail) = session.Tls.Problem switch
        {
            _ when outcome == TlsOutcome.BytesBehindUpgrade => (ProxyFailure.ClientProtocolError, "commands sent after STARTTLS without TLS"),
            { Length: > 0 } problem => (ProxyFailure.ClientTlsFailed, problem),

            // The client sent nothing before the timeout. It is probably a mail program without TLS, which waits for the server's greeting.
            _ when handshake.HasPassed || deadline.Cause == DeadlineCause.PreLogin =>
                (ProxyFailure.ClientTlsFailed,
                    $"it started no TLS within {seconds:0.#} s; a mail client without encryption would wait for a greeting here"),

            // Load balancers and monitors connect only to see whether the port is open.
            _ => (ProxyFailure.ClientLeft, "closed before TLS"),
        };
        session.Fail(failure, detail);
        return failure;
    }

    /// <summary>The log text for a client that sends a TLS handshake when the server expects a command.</summary>
    public static string TooEarly(ListenerOptions listener) => listener.Tls == ListenerTlsMode.StartTls
        ? "it started TLS at once, but on this port TLS starts with STARTTLS"
        : "it started TLS, but this port has no TLS";
}
