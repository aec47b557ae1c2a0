namespace MailProxy.Store.Pop3;

/// <summary>
/// POP3 server of the reference store (RFC 1939). The server supports CAPA (RFC 2449), STLS (RFC 2595), AUTH (RFC 5034), and the response codes SYS and AUTH
/// (RFC 3206). All listeners of an engine must share one Pop3Server, because it holds the locks of the maildrops.
/// </summary>
public sealed class Pop3Server(IStoreEngine engine, StoreAccess access, Pop3ServerOptions options, ILogger logger, TimeProvider time)
{
    private readonly MaildropLocks _locks = new(options.Logins.LoginDelay > TimeSpan.Zero ? new(options.Logins, time) : null);

    /// <summary>
    /// Serves one connection until it ends. For implicit TLS, the handshake must be done before the call. If the token is cancelled, the session ends between
    /// two commands.
    /// </summary>
    public async Task ServeAsync(ConnectionContext connection, CancellationToken stop)
    {
        await using var session = new Pop3Session(connection, engine, access, options, _locks, logger, time);
        await session.RunAsync(stop);
    }
}
