namespace MailProxy.Proxy.Relay;

/// <summary>Tells the fate of each recipient of one session: to the log, the history, the metrics and the tallies.</summary>
internal sealed class MailTrail(SessionContext session, RelayServices services)
{
    // A larger group that is put off gets one line, not one for each member.
    private const int MostMembers = 100;

    /// <summary>Tells a refusal of MAIL, at which no recipient is known yet. Returns the reply's line.</summary>
    public string Refused(string sender, RelayReply reply)
    {
        if (session.Listener.Protocol != MailProtocol.Mx || services.Strangers.Takes(session.Client))
        {
            Write(new(
                services.Time.GetUtcNow(), reply.IsTemporary ? MailFate.Deferred : MailFate.Refused, "", "", sender,
                session.User ?? "", "", "", session.Listener.Name, session.Client?.Address.ToString() ?? "", $"{reply.Code} {reply.Text}", "", "at MAIL FROM"));
        }

        return reply.Line;
    }

    /// <summary>Call this with the answer to each RCPT.</summary>
    public void Asked(RelayTransaction transaction, Recipient recipient, RelayReply reply)
    {
        // A recipient without a look-up was refused by the user's limits. One that is put off by the relay will come again.
        if (session.User is { } user && (recipient.Found is null || (recipient.Found.Outcome == LookupOutcome.NotOurDomain && !reply.IsTemporary)))
        {
            services.Senders.Add(user, session.Client?.Address);
        }

        if (!reply.IsPositive)
        {
            var cause = recipient.Deliveries.Find(delivery => delivery.Reply is { IsPositive: false } || delivery.Node.Id == reply.Cause?.Store)
                ?? recipient.Deliveries.FirstOrDefault();
            Tell(transaction, recipient, cause, reply.IsTemporary ? MailFate.Deferred : MailFate.Refused, reply, "");
        }
    }

    /// <summary>Tells the answer to a message.</summary>
    /// <param name="isLmtp">True if the sender hears each recipient's own reply.</param>
    public void Answered(RelayTransaction transaction, MessageVerdict verdict, bool isLmtp, string messageId)
    {
        transaction.IsTold = true;
        for (var i = 0; i < verdict.Replies.Count; i++)
        {
            var (recipient, heard) = (verdict.Recipients[i], isLmtp ? verdict.Replies[i] : verdict.Answer);
            foreach (var delivery in recipient.Deliveries)
            {
                var fate = delivery.Outcome switch
                {
                    DeliveryOutcome.Stored => delivery.IsSmarthost ? MailFate.Relayed : MailFate.Delivered,
                    DeliveryOutcome.Unknown => MailFate.Unknown,
                    _ => heard.IsPositive ? MailFate.Discarded : heard.IsTemporary ? MailFate.Deferred : MailFate.Refused,
                };
                Tell(transaction, recipient, delivery, fate, heard, messageId);
            }
        }
    }

    /// <summary>Call this when a transaction ends. Tells the accepted recipients for whom no message was answered.</summary>
    public void Ended(RelayTransaction transaction)
    {
        foreach (var recipient in transaction.IsTold ? [] : transaction.Recipients)
        {
            Tell(transaction, recipient, recipient.Deliveries.FirstOrDefault(), MailFate.Abandoned, null, "");
        }
    }

    // A full mailbox, a user on hold and an unknown address are no faults of the server.
    private static bool IsServersFault(Delivery? delivery, FailureReport? fault) => fault is not null
        ? FailureTable.Of(fault.Failure).IsTemporary
            && fault.Failure is not (ProxyFailure.UserHeld or ProxyFailure.DirectoryUnavailable or ProxyFailure.NoRoute)
        : delivery?.Said is { Code: >= 400 } said && (said.Code < 500 || delivery.IsSmarthost)
            && said.Lines[^1] is not ([_, '.', '1', '.', ..] or [_, '.', '2', '.', not '0', ..]);

    // Dovecot answers 4.2.0 for one broken mailbox, and for a full disk. A relay refuses one user's spam, and everything if it is set up wrongly.
    private string? SuspectOf(Delivery? delivery, RelayTransaction transaction) => delivery?.Said switch
    {
        { Code: >= 500 } when transaction.HasMessage => session.User,
        { Lines: [.., [_, '.', '2', ..]] } => delivery.Mailbox,
        _ => null,
    };

    private void Tell(RelayTransaction transaction, Recipient recipient, Delivery? delivery, MailFate fate, RelayReply? heard, string messageId)
    {
        var isTaken = fate is MailFate.Delivered or MailFate.Relayed;
        var fault = isTaken ? null : heard?.Cause ?? (delivery?.Transaction is { Fault: not null } broken ? broken.FaultReport : null);
        var store = delivery?.Node.Id ?? fault?.Store ?? "";
        var detail = fault is not null ? $"{FailureTable.LabelOf(fault.Failure)}: {fault.Detail}"
            : delivery is { Said: { } said, Transaction: { } with } ? $"{with.Connection.Connection.Endpoint} said {said.Code} {said.Lines[^1]}"
            : delivery?.RefusalText ?? "";
        var now = services.Time.GetUtcNow();
        services.Metrics.Settled(session.Listener.Name, fate);
        if (services.Traffic is { } traffic)
        {
            var tally = delivery?.IsSmarthost == true
                || (delivery is null && recipient.Found?.Outcome == LookupOutcome.NotOurDomain && fault is not { Failure: ProxyFailure.RelayDenied })
                ? traffic.Relay : traffic.Of(store);
            tally.Count(fate);
            if (isTaken)
            {
                tally.Mail.End();
            }
            else if (IsServersFault(delivery, fault))
            {
                tally.Mail.Add(now, detail, fault is null ? SuspectOf(delivery, transaction) : null);
            }
        }

        // Only a stranger's flood is left out: guessed addresses, and probes that send no message.
        if (fate is MailFate.Refused or MailFate.Abandoned && session.Listener.Protocol == MailProtocol.Mx && !transaction.HasMessage
            && !services.Strangers.Takes(session.Client))
        {
            return;
        }

        var record = new MailRecord(
            now, fate, recipient.Address, delivery?.Mailbox ?? "", transaction.Envelope.Sender, session.User ?? "", messageId, transaction.Envelope.Attempt,
            session.Listener.Name, session.Client?.Address.ToString() ?? "", heard is null ? "" : $"{heard.Code} {heard.Text}", store, detail);
        var members = recipient.Found?.Users is { Count: > 0 and <= MostMembers } users && !transaction.HasMessage ? users : null;
        foreach (var mailbox in members?.Select(user => user.Name) ?? [record.Mailbox])
        {
            Write(record with { Mailbox = mailbox });
        }
    }

    private void Write(MailRecord record)
    {
        RelayLog.Settled(services.Logger, record);
        services.RecordMail?.Invoke(record);
    }
}
