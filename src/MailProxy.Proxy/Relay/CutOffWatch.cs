namespace MailProxy.Proxy.Relay;

/// <summary>
/// Ends a transaction whose store was cut off from the network, for which TCP would need minutes. A store that is only slow, or that finishes its work while
/// it stops, keeps the transaction: it may still store the message, and the sender would send it again.
/// </summary>
internal static class CutOffWatch
{
    private static readonly TimeSpan Every = TimeSpan.FromSeconds(5);

    /// <summary>Probes the store while the connection waits for it. Dispose the result when the transaction ends.</summary>
    public static ITimer? Start(LmtpConnection connection, StoreHealthMonitor? health, TimeProvider time)
    {
        var before = 0;
        return health is null ? null : time.CreateTimer(_ => Look(), null, Every, Every);

        void Look()
        {
            var wait = connection.Wait;
            if (wait == 0 || Interlocked.Exchange(ref before, wait) != wait)
            {
                return;
            }

            if (connection.Connection.Endpoint is { IsDown: true, IsCutOff: true })
            {
                connection.AbortAsCutOff();
            }
            else
            {
                health.Suspect(connection.Node, connection.Connection.Endpoint);
            }
        }
    }
}
