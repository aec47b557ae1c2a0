namespace MailProxy.Store.Serving;

/// <summary>The handshake after STARTTLS, for all protocols.</summary>
internal static class StartTls
{
    /// <summary>Call this after the positive reply has been sent. If the handshake fails, the connection is closed.</summary>
    public static async ValueTask<TlsOutcome> RunAsync(ConnectionContext connection, ServerTls tls, TimeSpan limit, TimeProvider time, CancellationToken stop)
    {
        using var deadline = new CancellationTokenSource(limit, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(deadline.Token, stop);
        var outcome = await connection.Tls()!.BecomeServerAsync(tls.Current, either.Token);
        if (outcome != TlsOutcome.Done)
        {
            // There is no reply, because an attacker could have injected clear text after STARTTLS (CVE-2021-33515).
            connection.Abort();
        }

        return outcome;
    }
}
