namespace MailProxy.Proxy.Relay;

/// <summary>The deliveries of one message, one for each mailbox.</summary>
internal sealed class MessageDeliveries(PartialDeliveries memory)
{
    // The reference store and Postfix take this many mailboxes in a transaction. A larger group needs several.
    private const int MostInBatch = 1_000;

    private readonly Dictionary<(string Store, string Mailbox), Delivery> _deliveries = [];
    private readonly Dictionary<(string Store, string? Server, int Batch), int> _batches = [];

    public int Count => _deliveries.Count;

    /// <summary>Returns the delivery to a mailbox. If two recipients lead to the same mailbox, they share the delivery, and the user gets one copy.</summary>
    public Delivery To(StoreNode node, string mailbox, string sender, Recipient recipient, bool isSmarthost)
    {
        if (_deliveries.TryGetValue((node.Id, mailbox), out var delivery))
        {
            return delivery;
        }

        var batch = 0;
        while (_batches.GetValueOrDefault((node.Id, node.Server, batch)) >= MostInBatch)
        {
            batch++;
        }

        delivery = new(node, mailbox, recipient, isSmarthost) { Group = memory.GroupOf(sender, mailbox, recipient.Address), Batch = batch };
        _deliveries[(node.Id, mailbox)] = delivery;
        AddToBatch(delivery, 1);
        return delivery;
    }

    /// <summary>Returns false if the mailbox has no delivery any more.</summary>
    public bool Remove(Delivery delivery)
    {
        if (!_deliveries.Remove((delivery.Node.Id, delivery.Mailbox), out var removed))
        {
            return false;
        }

        AddToBatch(removed, -1);
        return true;
    }

    private void AddToBatch(Delivery delivery, int count)
    {
        var key = (delivery.Node.Id, delivery.Node.Server, delivery.Batch);
        _batches[key] = _batches.GetValueOrDefault(key) + count;
    }
}
