namespace MailProxy.Proxy.Relay;

/// <summary>
/// The delivery of a message to one mailbox at a store. The mailbox gets only one copy, even if several recipients of the message lead to it.
/// </summary>
/// <param name="mailbox">The mailbox, as the command RCPT names it at the store.</param>
/// <param name="recipient">The first recipient that leads to the mailbox. The store gets the DSN parameters of this recipient.</param>
/// <param name="isSmarthost">True if the message goes to the smarthost, and not to one of our own stores.</param>
internal sealed class Delivery(StoreNode node, string mailbox, Recipient recipient, bool isSmarthost)
{
    public StoreNode Node => node;

    public string Mailbox => mailbox;

    public bool IsSmarthost => isSmarthost;

    /// <summary>The transaction with the store, or null if the store was not asked yet.</summary>
    public StoreTransaction? Transaction { get; set; }

    /// <summary>The reply to the client's RCPT, based on the store's answer. Null if the store was not asked yet.</summary>
    public RelayReply? Reply { get; set; }

    /// <summary>The reply that the client gets after the message, based on the store's answer. Null if the store has not answered yet.</summary>
    public RelayReply? Verdict { get; private set; }

    /// <summary>True if the store refused the recipient or the message, because the mailbox is full.</summary>
    public bool IsFull => (Verdict ?? Reply) is { IsFull: true };

    public DeliveryOutcome Outcome { get; private set; }

    /// <summary>For the log: the words with which the store refused the recipient or the message, or null if it refused neither.</summary>
    public string? RefusalText { get; private set; }

    /// <summary>The store's last answer about this mailbox, or null.</summary>
    public SmtpReply? Said { get; private set; }

    /// <summary>True when the client got the reply 250 for a recipient that leads to this mailbox.</summary>
    public bool IsAccepted { get; set; }

    /// <summary>
    /// The name of the mailbox's group (see <see cref="PartialDeliveries.GroupOf"/>). Groups prevent duplicates. If a message reaches only some recipients, the
    /// sender sends it again to all of them. The proxy therefore remembers which mailboxes already have the message. Two mailboxes are in the same group if the
    /// proxy remembers the same messages from this sender for both. Each group gets its own transaction, so the proxy can skip a group that already has the
    /// message. The name is empty if no message is remembered for the mailbox.
    /// </summary>
    public string Group { get; init; } = "";

    /// <summary>Deliveries with the same key share a transaction with the store.</summary>
    public string TransactionKey => Group.Length == 0 ? node.Key : $"{node.Key} {Group}";

    public void NoteRefusal(LmtpConnection connection, SmtpReply reply) =>
        (Said, RefusalText) = (reply, reply.Code < 300 ? null : $"{node.Id} ({connection.Connection.Endpoint}) said {reply.Code} {reply.Lines[^1]}");

    /// <summary>Takes the answer that a smarthost gave once for all recipients.</summary>
    public void Share(Delivery first) => Said = first.Said;

    /// <summary>
    /// Refuses a non-ASCII mailbox name, because the store does not offer SMTPUTF8. If only the domain is non-ASCII, the refusal is temporary: the operator can
    /// correct the directory, so the mail must not bounce. The proxy must not convert the domain to ASCII itself. If it did, mail would go to the converted
    /// name, while logins use the directory's name. The store would then keep two mailboxes for the user.
    /// </summary>
    public void RefuseUtf8()
    {
        var isRepairable = !isSmarthost && Ascii.IsValid(mailbox.AsSpan(0, mailbox.LastIndexOf('@') + 1)) && mailbox.Contains('@', StringComparison.Ordinal);
        Reply = RelayReply.Of(isRepairable ? ProxyFailure.StoreTemporaryFailure : ProxyFailure.StoreLacksUtf8);
        RefusalText = isRepairable ? $"{node.Id} does not offer SMTPUTF8: write the user's domain in ASCII (xn--) in the directory and at the store" : null;
    }

    public void Settle(RelayReply verdict, DeliveryOutcome outcome) => (Verdict, Outcome) = (verdict, outcome);

    /// <summary>Returns the RCPT command for a store, with only those parameters that the store supports.</summary>
    public string ToCommand(LmtpConnection connection)
    {
        var hasDsn = connection.Offers!.Has("DSN");
        var notify = hasDsn && recipient.Notify is { } when ? $" NOTIFY={when}" : "";
        var original = ((hasDsn ? recipient.OriginalRecipient : null) ?? AddressForFilters(connection)) is { } who ? $" ORCPT={who}" : "";
        return $"RCPT TO:<{mailbox}>{notify}{original}\r\n";
    }

    // Sieve's test "envelope" and its vacation need the alias or subaddress that the sender used. Dovecot takes ORCPT without offering DSN, but refuses the
    // recipient if it cannot parse the address. So other stores than ours get only addresses of the plainest form.
    private string? AddressForFilters(LmtpConnection connection)
    {
        var (address, offers) = (recipient.Address, connection.Offers!);
        var isWanted = !isSmarthost && !address.Equals(mailbox, StringComparison.OrdinalIgnoreCase)
            && (offers.Has(Xorcpt.Name) || ((offers.Has("DSN") || connection.IsDovecot) && MailboxText.IsPlain(address)));
        return isWanted ? Xorcpt.ValueOf(address) : null;
    }
}

/// <summary>The result of a delivery to one mailbox.</summary>
internal enum DeliveryOutcome
{
    NotStored,

    Stored,

    /// <summary>The whole message was sent to the store, but the store gave no valid answer.</summary>
    Unknown,

    /// <summary>The store refused the message permanently (5xx).</summary>
    Refused,
}
