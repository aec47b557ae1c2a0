namespace MailProxy.Proxy.Login.AtStore;

/// <summary>Ends a session that has only tried a password.</summary>
internal static class StoreLogout
{
    private const int LineLimit = 8_192;

    // The client waits meanwhile: a POP3 store may lock the mailbox, and refuse the client's own login until the logout.
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(2);

    /// <summary>Returns true if the store has closed the connection, and so does nothing more for the user.</summary>
    public static async ValueTask<bool> RunAsync(ProtocolConnection store, MailProtocol protocol, TimeProvider time)
    {
        var command = protocol switch
        {
            MailProtocol.Imap => "Q LOGOUT\r\n",
            MailProtocol.Sieve => "LOGOUT\r\n",
            _ => "QUIT\r\n",
        };
        using var limit = new CancellationTokenSource(Patience, time);
        try
        {
            await store.SendAsync(command, limit.Token);
            WireStatus status;
            do
            {
                status = (await store.ReadLineAsync(LineLimit, limit.Token)).Status;
            }
            while (status == WireStatus.Done && !limit.IsCancellationRequested);

            return status == WireStatus.Closed;
        }
        catch (Exception exception) when (exception is OperationCanceledException or IOException)
        {
            return false;
        }
    }
}
