namespace MailProxy.Store.Lmtp;

/// <summary>
/// LMTP server of the reference store (RFC 2033). The server supports PIPELINING (RFC 2920), CHUNKING (RFC 3030), SIZE (RFC 1870), 8BITMIME (RFC 6152),
/// SMTPUTF8 (RFC 6531), ENHANCEDSTATUSCODES (RFC 2034), STARTTLS (RFC 3207) and Postfix's XCLIENT. Only trusted clients may deliver mail. The store accepts
/// every recipient, because the proxy has already looked up the recipients in its directory.
/// </summary>
public sealed class LmtpServer(IStoreEngine engine, StoreAccess access, LmtpServerOptions options, ILogger logger, TimeProvider time)
{
    /// <summary>
    /// Serves one connection until it ends. For implicit TLS, the handshake must be done before the call. If the token is cancelled, the session ends after the
    /// current command. If that command is DATA, the whole message is received first.
    /// </summary>
    public async Task ServeAsync(ConnectionContext connection, CancellationToken stop)
    {
        await using var session = new LmtpSession(connection, engine, access, options, logger, time);
        await session.RunAsync(stop);
    }
}
