namespace MailProxy.Proxy.Relay;

/// <summary>
/// Records whether a server takes mail, so that its users can be moved if it does not. A transaction counts as one user however many recipients it has,
/// because the cause of a failure may be the message.
/// </summary>
internal sealed class DeliveryWatch(LmtpConnection connection, StoreHealthMonitor health, RelayServices services)
{
    private static readonly TimeSpan Again = TimeSpan.FromSeconds(1);

    private long _began = services.Time.GetTimestamp();

    /// <summary>Returns null unless the connection leads to one particular server of a store.</summary>
    public static DeliveryWatch? Of(LmtpConnection connection, RelayServices services) =>
        connection.Node.Server is not null && services.Connector.Health is { } health ? new(connection, health, services) : null;

    /// <summary>Records failures while the server's answer is overdue. Dispose the result when the answer has come.</summary>
    public ITimer Await(string mailbox, string what)
    {
        _began = services.Time.GetTimestamp();
        return services.Time.CreateTimer(
            _ => Failed(mailbox, $"no answer to {what} for {health.SilentAfter.TotalSeconds:0.#} s"), null, health.SilentAfter, Again);
    }

    /// <summary>Call this when the server has answered RCPT. Accepted recipients prove nothing: a server without its storage accepts them too.</summary>
    public void Asked(IReadOnlyList<Delivery> deliveries)
    {
        if (deliveries.All(static delivery => IsFault(delivery.Reply)))
        {
            Failed(deliveries[0]);
        }
    }

    /// <summary>Call this when the server has answered the message.</summary>
    public void Settled(List<Delivery> deliveries)
    {
        if (deliveries.Exists(static delivery => delivery.Outcome == DeliveryOutcome.Stored))
        {
            connection.Connection.Endpoint.Work.Served(services.Time.GetTimestamp());
        }
        else if (deliveries.TrueForAll(static delivery => IsFault(delivery.Verdict)))
        {
            Failed(deliveries[0]);
        }
    }

    public void Failed(string mailbox, string reason)
    {
        if (health.NotServed(connection.Connection.Endpoint, mailbox, reason, _began))
        {
            services.Routing.ServerFailed(connection.Node);
        }
    }

    // 4.2.1 and 4.2.2 say that one mailbox is disabled or full (RFC 3463 3.3).
    private static bool IsFault(RelayReply? reply) =>
        reply is { IsTemporary: true } && !reply.Text.StartsWith("4.2.1 ", StringComparison.Ordinal) && !reply.Text.StartsWith("4.2.2 ", StringComparison.Ordinal);

    private void Failed(Delivery delivery) => Failed(delivery.Mailbox, connection.FaultReport?.Reason ?? delivery.RefusalText ?? "a temporary failure");
}
