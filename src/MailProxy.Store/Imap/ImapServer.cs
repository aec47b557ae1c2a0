namespace MailProxy.Store.Imap;

/// <summary>
/// An IMAP4rev1 server (RFC 3501, with the clarifications of RFC 9051) for proxies, and for other clients that <see cref="StoreAccess"/> lets in.
/// </summary>
public sealed class ImapServer(IStoreEngine engine, StoreAccess access, ImapServerOptions options, ILogger logger, TimeProvider time)
{
    /// <summary>
    /// Serves one connection until it ends. The method does not throw for errors that the client causes. If the token is cancelled, the session ends with BYE
    /// after the current command.
    /// </summary>
    public async Task ServeAsync(ConnectionContext connection, CancellationToken stop)
    {
        using var ending = CancellationTokenSource.CreateLinkedTokenSource(stop);
        using var client = new ImapConnection(connection, options.StallLimit, time, ending.Token);
        var session = new ImapSession(client, engine, access, options, logger, time, () => _ = ending.CancelAsync());
        var end = "closed";
        try
        {
            await new ImapSessionLoop(session).RunAsync();
        }
        catch (ConnectionAbortedException)
        {
            end = "client gone";
        }
        catch (OperationCanceledException)
        {
            (end, var goodbye) = stop.IsCancellationRequested ? ("stopping", "[UNAVAILABLE] The server is stopping.")
                : ending.IsCancellationRequested ? ("the user is being moved", "[UNAVAILABLE] Your mail is being moved; please connect again.")
                : ("idle for too long", "Idle for too long.");
            await SayGoodbyeAsync(client, $"* BYE {goodbye}\r\n");
        }
        catch (Exception exception)
        {
            end = "failed";
            logger.LogError(exception, "The IMAP session of {User} failed", session.Mail?.User ?? "");
            await SayGoodbyeAsync(client, "* BYE [SERVERBUG] Internal error.\r\n");
        }

        session.Notifier = null;
        await session.UnselectAsync();
        if (session.Mail is { } mail)
        {
            session.Visit?.Dispose();
            logger.LogInformation(
                "IMAP session of {User} from {Client} ended: {End} (peer session {PeerSession})", mail.User, connection.RemoteEndPoint, end,
                session.PeerSession);
        }
        else
        {
            logger.LogDebug("IMAP connection from {Client} ended before login: {End}", connection.RemoteEndPoint, end);
        }
    }

    // Sends a BYE. In the middle of a response, the connection is closed without a BYE, because the client would read the BYE as part of that response.
    private static async ValueTask SayGoodbyeAsync(ImapConnection client, string text)
    {
        if (client.IsMidResponse || client.Disconnected.IsCancellationRequested)
        {
            client.Connection.Abort();
            return;
        }

        try
        {
            await client.WriteAndFlushAsync(text);
        }
        catch (OperationCanceledException)
        {
            client.Connection.Abort();
        }
    }
}
