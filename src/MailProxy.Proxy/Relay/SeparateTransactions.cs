namespace MailProxy.Proxy.Relay;

/// <summary>
/// Decides which recipients must not share a transaction with the others. SMTP has one answer for all recipients of a message. That answer is exact only if all
/// stores agree. A recipient who must be separate gets the reply 452, and the sender then uses a new transaction for this recipient.
/// </summary>
internal static class SeparateTransactions
{
    private static RelayReply SendSeparately { get; } = new(452, "4.5.3 Please send to this recipient in a transaction of its own.");

    /// <summary>Applies the listener's rule: one recipient, or one store, for each transaction. Returns null if the recipient may join.</summary>
    /// <param name="first">The first recipient of the transaction. This is <paramref name="recipient"/> itself if there is no earlier one.</param>
    public static RelayReply? Refusal(RelayPolicy policy, Recipient recipient, Recipient first)
    {
        if (policy.IsOneStore && NeedsOtherStore(recipient, first))
        {
            return new(452, "4.5.3 This recipient is on another server: please send to it in a transaction of its own.");
        }

        return policy.IsOneRecipient && recipient != first ? SendSeparately : null;
    }

    /// <summary>
    /// Separates the recipients who refused an earlier message that the others accepted. The sender then learns each recipient's answer. With one answer for
    /// all recipients, the sender would repeat the message for days. In the end it would tell its user that nobody got the message.
    /// </summary>
    /// <param name="accepted">The recipients that the transaction has already accepted.</param>
    public static void AfterPartialDelivery(PartialDeliveries memory, string sender, IReadOnlyList<Recipient> accepted, IReadOnlyList<Recipient> recipients)
    {
        var open = recipients.Where(static recipient => recipient.State == RecipientState.Undecided).ToList();
        var separate = open.FindAll(MustBeSeparate);
        var first = accepted.Count == 0 && separate.Count == open.Count ? separate.FirstOrDefault() : null;
        foreach (var recipient in accepted.Count > 0 && MustBeSeparate(accepted[0]) ? open : separate)
        {
            if (recipient != first)
            {
                recipient.Refuse(SendSeparately);
            }
        }

        bool MustBeSeparate(Recipient recipient) => recipient.Deliveries.Exists(delivery => memory.IsSeparate(sender, delivery.Mailbox));
    }

    // The first recipient decides which stores the transaction uses. So an alias that leads to several stores can get mail if it comes first.
    private static bool NeedsOtherStore(Recipient recipient, Recipient first) =>
        recipient.Deliveries.Select(static delivery => delivery.Node.Id).Distinct().Any(store => !first.Deliveries.Exists(other => other.Node.Id == store));
}
