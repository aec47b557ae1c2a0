namespace MailProxy.Store.ManageSieve;

/// <summary>ManageSieve server of the reference store (RFC 5804).</summary>
/// <param name="startTls">The certificate and settings for STARTTLS, or null if STARTTLS is not offered.</param>
public sealed class ManageSieveServer(IStoreEngine engine, StoreAccess access, ServerTls? startTls, ILogger logger, TimeProvider time)
{
    /// <summary>
    /// Serves one connection until it ends. For implicit TLS, the handshake must be done before the call. If the token is cancelled, the session ends between
    /// two commands.
    /// </summary>
    public async Task ServeAsync(ConnectionContext connection, CancellationToken stop)
    {
        using var session = new ManageSieveSession(connection, engine, access, startTls, logger, time);
        await session.RunAsync(stop);
    }
}
