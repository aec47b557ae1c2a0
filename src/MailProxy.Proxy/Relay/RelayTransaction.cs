namespace MailProxy.Proxy.Relay;

/// <summary>
/// One SMTP transaction of a client: the sender, the recipients, and one transaction with each store. When the client sends RCPT, the proxy asks the
/// recipient's store at once. The client thus learns immediately if the store cannot take the recipient.
/// </summary>
internal sealed class RelayTransaction(
    RelayEnvelope envelope, SessionContext session, SessionServices services, RelayPolicy policy, SessionDeadline deadline, string helo) : IAsyncDisposable
{
    private RecipientRouter _router = new(envelope, session, services, policy);
    private TransactionStores _stores = new(envelope, session, services, deadline);
    private readonly List<PlaceUse> _uses = [];
    private bool _isUnderWay;

    private static RelayReply SendSeparately { get; } = new(452, "4.5.3 Please send to this recipient in a transaction of its own.");

    public RelayEnvelope Envelope => envelope;

    public string Helo => helo;

    /// <summary>The accepted recipients, in order. An address may occur twice.</summary>
    public List<Recipient> Recipients { get; } = [];

    /// <summary>The transactions with stores and smarthosts. Transactions without a recipient are left out.</summary>
    public IReadOnlyList<StoreTransaction> Stores => _stores.WithRecipients;

    private IEnumerable<(DirectoryUser User, RouteDecision Route)> Users => Recipients.SelectMany(static recipient => recipient.Users);

    /// <summary>
    /// Finds the stores of several recipients, and asks the stores about them at the same time. Returns the replies, in the order of the recipients.
    /// </summary>
    public ValueTask<IReadOnlyList<RelayReply>> AddAsync(IReadOnlyList<Recipient> recipients) =>
        AddAsync(recipients, services.Settings.Limits.Recipients - Recipients.Count, isFromClient: true);

    private async ValueTask<IReadOnlyList<RelayReply>> AddAsync(IReadOnlyList<Recipient> recipients, int room, bool isFromClient)
    {
        await _router.LookUpAsync(recipients, deadline.Token);
        await session.Connection.ReturnHomeAsync();
        Route(recipients, room, isFromClient);
        await _stores.AskAsync(recipients, (recipient, report) => RelayLog.Fail(services, session, recipient.Address, report));
        foreach (var recipient in recipients)
        {
            await FollowReferralsAsync(recipient);
        }

        var replies = new RelayReply[recipients.Count];
        for (var i = 0; i < replies.Length; i++)
        {
            replies[i] = Settle(recipients[i]);
        }

        await _stores.TakeBackAsync(ForgetUnused(recipients));
        return replies;
    }

    /// <summary>
    /// Call this when the client begins to send the message. From then on, no recipient is moved to another store until the message is delivered. If a
    /// recipient has moved since RCPT, or is being moved, the message is refused for all recipients. The sender will repeat it.
    /// </summary>
    /// <returns>The reply if the message is refused, otherwise null.</returns>
    public RelayReply? BeginMessage()
    {
        _isUnderWay = true;
        foreach (var (user, route) in Users)
        {
            services.Activity.Begin(user.Name);
            _uses.Add(route.BeginUse());
        }

        foreach (var (user, route) in Users)
        {
            if (services.Routing.HasMoved(user.Name, services.Routing.HomeOf(user, MailProtocol.Lmtp), route))
            {
                return Fail(user.Name, ProxyFailure.UserHeld, $"held, or moved from {route.Store?.Key}, since RCPT");
            }
        }

        return null;
    }

    /// <summary>
    /// Starts the transactions with the stores again. This is needed if a milter has changed the sender or recipients. It is also needed if the milters took so
    /// long that a store may time out. The old transactions are dropped before any store has got a part of the message.
    /// </summary>
    /// <param name="isNeeded">Called when a store permanently refuses a recipient. Returns true if the message must then be refused for all recipients.</param>
    /// <param name="clock">The deadline for the whole message. It also applies while the node is shutting down.</param>
    /// <returns>The reply if the message is refused, otherwise null.</returns>
    public async ValueTask<RelayReply?> BeginAgainAsync(
        RelayEnvelope changed, IReadOnlyList<string> addresses, Func<string, RelayReply, bool> isNeeded, SessionDeadline clock)
    {
        var before = new Dictionary<string, Recipient>(StringComparer.OrdinalIgnoreCase);
        Recipients.ForEach(recipient => before[recipient.Address] = recipient);
        await DisposeAsync();
        Recipients.Clear();
        (envelope, deadline) = (changed, clock);
        _router = new RecipientRouter(envelope, session, services, policy);
        _stores = new TransactionStores(envelope, session, services, deadline);

        var recipients = new List<Recipient>(addresses.Count);
        foreach (var address in addresses)
        {
            var old = before.GetValueOrDefault(address);
            recipients.Add(new Recipient(address) { Notify = old?.Notify, OriginalRecipient = old?.OriginalRecipient });
        }

        IReadOnlyList<RelayReply> replies;
        try
        {
            // Recipients that a milter adds do not count against the client's limits. Refusing an added recipient would not help, because the milter would add
            // it again when the sender retries.
            replies = await AddAsync(recipients, room: int.MaxValue, isFromClient: false);
        }
        catch (OperationCanceledException) when (clock.Token.IsCancellationRequested)
        {
            return Fail(
                addresses[0], ProxyFailure.StoreTimeout, "the time of Limits:RelayVerdict ended before the stores had accepted its recipients again");
        }

        for (var i = 0; i < replies.Count; i++)
        {
            if (!replies[i].IsPositive && (replies[i].IsTemporary || isNeeded(addresses[i], replies[i])))
            {
                // The client always gets a temporary refusal. The store accepted this recipient a moment ago, so the problem may be gone when the sender
                // retries.
                return replies[i].IsTemporary ? replies[i] : RelayReply.Of(ProxyFailure.StoreTemporaryFailure);
            }
        }

        return BeginMessage();
    }

    /// <summary>Drops the unfinished transactions with stores, so that the stores keep nothing.</summary>
    public async ValueTask DisposeAsync()
    {
        // A server that has not answered may still be delivering the message. The deliveries therefore stay counted for a while, so that their users are not
        // moved to another server yet.
        var isAnswered = !Recipients.Exists(static recipient => recipient.Deliveries.Exists(static delivery => delivery.Outcome == DeliveryOutcome.Unknown));
        try
        {
            await _stores.DisposeAsync();
        }
        finally
        {
            if (_isUnderWay)
            {
                _isUnderWay = false;
                foreach (var use in _uses)
                {
                    if (isAnswered)
                    {
                        use.End();
                    }
                    else
                    {
                        use.EndLater(services.Time);
                    }
                }

                _uses.Clear();
                foreach (var (user, _) in Users)
                {
                    services.Activity.End(user.Name);
                }
            }
        }
    }

    private void Route(IReadOnlyList<Recipient> recipients, int room, bool isFromClient)
    {
        var (most, accepted) = (isFromClient && policy.IsOneRecipient ? 1 : int.MaxValue, Recipients.Count);
        foreach (var recipient in recipients)
        {
            if (recipient.State == RecipientState.Refused)
            {
                continue;
            }

            var refusal = room > 0 ? _router.Route(recipient) : new(452, "4.5.3 Too many recipients.");
            refusal ??= isFromClient && policy.IsOneStore ? RefuseOtherStores(recipient, recipients) : null;
            refusal ??= accepted < most ? null : SendSeparately;
            if (refusal is not null)
            {
                recipient.Refuse(refusal);
                continue;
            }

            (room, accepted) = (room - 1, accepted + 1);
        }

        if (isFromClient && policy.MaySeparate && !services.PartialDeliveries.IsEmpty)
        {
            AskForSeparateTransactions(recipients);
        }
    }

    // The first recipient decides which stores the transaction uses. A later recipient who needs any other store is refused. The first recipient is never
    // refused here, even if it is an alias that leads to several stores. Such an alias can therefore still get mail.
    private RelayReply? RefuseOtherStores(Recipient recipient, IReadOnlyList<Recipient> recipients)
    {
        var first = Recipients.Count > 0 ? Recipients[0] : recipients.First(static other => other.State != RecipientState.Refused);
        return recipient.Deliveries.TrueForAll(delivery => first.Deliveries.Exists(other => other.Node.Id == delivery.Node.Id))
            ? null
            : new(452, "4.5.3 This recipient is on another server: please send to it in a transaction of its own.");
    }

    // Some recipients may have refused an earlier message that the others accepted. This method asks the sender to use a separate transaction for each
    // recipient who refused. The sender then learns each recipient's answer. With one answer for all recipients, the sender would repeat the message for days.
    // In the end it would tell its user that nobody got the message.
    private void AskForSeparateTransactions(IReadOnlyList<Recipient> recipients)
    {
        var open = recipients.Where(static recipient => recipient.State == RecipientState.Named).ToList();
        var separate = open.FindAll(NeedsSeparateTransaction);
        var first = Recipients.Count == 0 && separate.Count == open.Count ? separate.FirstOrDefault() : null;
        foreach (var recipient in Recipients.Count > 0 && NeedsSeparateTransaction(Recipients[0]) ? open : separate)
        {
            if (recipient != first)
            {
                recipient.Refuse(SendSeparately);
            }
        }
    }

    private bool NeedsSeparateTransaction(Recipient recipient) =>
        recipient.Deliveries.Exists(delivery => services.PartialDeliveries.IsSeparate(envelope.Sender, delivery.Mailbox));

    // A store may refuse a recipient who has moved, and name the new store (a referral). This method then asks the new store. If the new store cannot be asked,
    // the client gets a temporary refusal, so that the mail does not bounce.
    private async ValueTask FollowReferralsAsync(Recipient recipient)
    {
        for (var i = 0; i < recipient.Deliveries.Count && recipient.State == RecipientState.Named; i++)
        {
            var delivery = recipient.Deliveries[i];
            if (delivery.IsSmarthost || delivery.Transaction?.Referrals is not { } referrals || !referrals.TryGetValue(delivery, out var referral))
            {
                continue;
            }

            var from = new RouteDecision(RouteOutcome.Routed, delivery.Node.Id, delivery.Node, RouteReason.None, "as a recipient");
            var next = services.Routing.Follow(referral, from, delivery.Mailbox, MailProtocol.Lmtp);
            if (next.IsDone)
            {
                var moved = _router.DeliveryTo(next.Value.Store!, delivery.Mailbox, recipient, isSmarthost: false);
                if (moved.Reply is not null || await _stores.AskAsync(moved))
                {
                    recipient.Deliveries[i] = moved;
                    _router.Forget(delivery);
                    continue;
                }
            }

            RelayLog.Failed(
                services, session, recipient.Address, LogLevel.Warning, ProxyFailure.StoreReferred,
                next.IsDone ? $"{delivery.Node.Id} refers {delivery.Mailbox} to {next.Value.StoreId}, which cannot be reached" : next.Detail);
        }
    }

    private RelayReply Settle(Recipient recipient)
    {
        var reply = recipient.Reply;
        if (reply.IsPositive)
        {
            recipient.Accept();
            Recipients.Add(recipient);
            return reply;
        }

        if (recipient.State == RecipientState.Named)
        {
            if (recipient.Deliveries.Find(static delivery => delivery.Transaction is { Fault: not null })?.Transaction is { } broken)
            {
                RelayLog.Failed(services, session, recipient.Address, broken.FaultReport);
            }
            else
            {
                var refused = recipient.Deliveries.Find(static delivery => delivery.RefusalText is not null);
                RelayLog.Refused(services, session, recipient.Address, refused?.RefusalText ?? $"{reply.Code} {reply.Text}");
            }

            recipient.Refuse(reply);
        }

        return reply;
    }

    // Drops the deliveries of refused recipients, unless an accepted recipient shares them. Returns the dropped deliveries whose RCPT a store has already
    // accepted.
    private List<Delivery> ForgetUnused(IReadOnlyList<Recipient> recipients)
    {
        List<Delivery> unused = [];
        foreach (var recipient in recipients)
        {
            foreach (var delivery in recipient.State == RecipientState.Refused ? recipient.Deliveries : [])
            {
                if (!delivery.IsAccepted && _router.Forget(delivery) && delivery.Reply is { IsPositive: true })
                {
                    unused.Add(delivery);
                }
            }
        }

        return unused;
    }

    private RelayReply Fail(string address, ProxyFailure failure, string detail) =>
        RelayLog.Fail(services, session, address, new FailureReport(failure, detail, null));
}
