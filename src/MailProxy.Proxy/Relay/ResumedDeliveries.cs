namespace MailProxy.Proxy.Relay;

/// <summary>
/// Names accepted recipients to their stores again, after a pause (<see cref="SenderPace"/>). Whatever a store refuses now is
/// only put off: a permanent refusal of the message would bounce it for the other recipients too. The sender's next attempt
/// gets the store's own answer at RCPT.
/// </summary>
internal sealed class ResumedDeliveries(OpenTransactions stores, SessionContext session, RelayServices services, ReactorTurns turns)
{
    // A server takes at least 100 recipients in a transaction (RFC 5321 4.5.3.1.8), and Limits:Recipients is 1,000 by default.
    private const int MostParts = 10;

    /// <summary>Settles the deliveries that are put off. Returns the reply for the first of them, or null if there is none.</summary>
    public async ValueTask<RelayReply?> AskAsync(List<Recipient> recipients)
    {
        var deliveries = recipients.SelectMany(static recipient => recipient.Deliveries)
            .Where(static delivery => delivery is { Reply.IsPositive: true, Transaction.IsGivenBack: true })
            .Distinct().ToList();
        await FollowCatalogAsync(recipients, deliveries);

        // A store that heard the recipients one by one could not say that they are too many for one transaction.
        var open = deliveries;
        for (var part = 0; part < MostParts && open.Count > 0; part++)
        {
            open.ForEach(delivery => delivery.AskAgain(part));
            await AskAsync(open, mayReuse: true);
            if (await stores.ForgetStaleAsync(open))
            {
                await AskAsync(open.FindAll(static delivery => delivery.Reply is null), mayReuse: false);
            }

            open = open.FindAll(IsOneTooMany);
        }

        RelayReply? first = null;
        foreach (var delivery in deliveries.Where(static delivery => !delivery.Reply!.IsPositive))
        {
            var reply = delivery.Reply!.IsTemporary ? delivery.Reply : RelayReply.Of(ProxyFailure.StoreTemporaryFailure);
            delivery.Settle(reply, DeliveryOutcome.NotStored);
            first ??= reply;
        }

        return first;
    }

    // RFC 5321 4.5.3.1.10, and the status x.5.3 of RFC 3463 3.6.
    private static bool IsOneTooMany(Delivery delivery) =>
        delivery is { Reply.IsPositive: false, IsFull: false, Transaction.Recipients.Count: > 0 }
        && delivery.Said is { Code: 452 } or { Lines: [.., [_, '.', '5', '.', '3', ' ', ..]] };

    // A store's addresses or TLS may have changed since RCPT.
    private async ValueTask FollowCatalogAsync(List<Recipient> recipients, List<Delivery> deliveries)
    {
        var current = new Dictionary<string, StoreNode>(StringComparer.Ordinal);
        foreach (var (user, _) in recipients.SelectMany(static recipient => recipient.Users))
        {
            if (services.Routing.Route(user, MailProtocol.Lmtp) is { IsDone: true, Value.Store: { } store })
            {
                current[store.Key] = store;
            }

            await turns.CountAsync();
        }

        foreach (var delivery in deliveries.Where(static delivery => !delivery.IsSmarthost))
        {
            delivery.Node = current.GetValueOrDefault(delivery.Node.Key, delivery.Node);
        }
    }

    private async ValueTask AskAsync(List<Delivery> deliveries, bool mayReuse)
    {
        var failed = await stores.OpenAsync(deliveries, mayReuse);
        foreach (var delivery in deliveries)
        {
            if (failed is not null && failed.TryGetValue(delivery.TransactionKey, out var report))
            {
                delivery.Reply = RelayLog.Fail(services, session, delivery.Mailbox, report);
            }
        }

        await stores.AskAsync(deliveries.FindAll(static delivery => delivery.Reply is null));
    }
}
