namespace MailProxy.Proxy.Relay;

/// <summary>Finds out where a recipient's mail goes. Asks the directory which users the address resolves to, and then finds the store of each user.</summary>
internal sealed class RecipientRouter(RelayEnvelope envelope, SessionContext session, SessionServices services, RelayPolicy policy)
{
    private readonly Dictionary<(string Store, string Mailbox), Delivery> _deliveries = [];

    private static RelayReply NoRelay { get; } = new(550, "5.4.4 This address leads to other domains as well, and this server has no way there.");

    public async ValueTask LookUpAsync(IReadOnlyList<Recipient> recipients, CancellationToken cancellationToken)
    {
        foreach (var recipient in recipients)
        {
            if (!envelope.IsInternational && !Ascii.IsValid(recipient.Address))
            {
                recipient.Refuse(new(553, "5.6.7 This address needs SMTPUTF8."));
            }
        }

        if (recipients is [var only])
        {
            only.Found = only.State == RecipientState.Named ? await LookUpAsync(only.Address, cancellationToken) : null;
        }
        else
        {
            await Task.WhenAll(
                recipients.Where(static recipient => recipient.State == RecipientState.Named)
                    .Select(async recipient => recipient.Found = await LookUpAsync(recipient.Address, cancellationToken)));
        }
    }

    /// <summary>
    /// Finds the mailboxes that a recipient's address leads to, and adds a delivery for each. Returns the reply if the recipient is refused, otherwise null.
    /// </summary>
    public RelayReply? Route(Recipient recipient)
    {
        var found = recipient.Found!;
        switch (found.Outcome)
        {
            case LookupOutcome.Found when found.Users.Count + found.Elsewhere.Count == 0:
                return Fail(recipient, ProxyFailure.NoSuchUser, "an alias without members");
            case LookupOutcome.Found:
                return RouteUsers(recipient, found.Users) ?? RouteElsewhere(recipient, found.Elsewhere);
            case LookupOutcome.NoSuchUser:
                return Fail(recipient, ProxyFailure.NoSuchUser, found.Detail);
            case LookupOutcome.NotOurDomain when policy.MayLeave && services.Smarthost is { } smarthost:
                return RouteToSmarthost(recipient, smarthost, recipient.Address);
            case LookupOutcome.NotOurDomain:
                return Fail(recipient, ProxyFailure.RelayDenied, found.Detail);
            default:
                return Fail(recipient, ProxyFailure.DirectoryUnavailable, found.Detail);
        }
    }

    /// <summary>Returns the delivery to a mailbox. If two recipients lead to the same mailbox, they share the delivery, and the user gets one copy.</summary>
    public Delivery DeliveryTo(StoreNode node, string mailbox, Recipient recipient, bool isSmarthost)
    {
        if (!_deliveries.TryGetValue((node.Id, mailbox), out var delivery))
        {
            _deliveries[(node.Id, mailbox)] = delivery = new Delivery(node, mailbox, recipient, isSmarthost)
            {
                Group = services.PartialDeliveries.GroupOf(envelope.Sender, mailbox),
            };
        }

        return delivery;
    }

    /// <summary>Drops a delivery that no recipient needs. Returns false if it was already dropped.</summary>
    public bool Forget(Delivery delivery) => _deliveries.Remove((delivery.Node.Id, delivery.Mailbox));

    // Looks up a mail address in the directory. Quotes that only SMTP needs are removed first. Some LMTP clients send addresses without a domain. The directory
    // then assumes its default domain, as it does at login.
    private async ValueTask<LookupResult> LookUpAsync(string address, CancellationToken cancellationToken)
    {
        if (address.Contains('@', StringComparison.Ordinal))
        {
            return await services.Directory.LookUpAsync(MailboxText.Plain(address), cancellationToken);
        }

        if (!address.Equals("postmaster", StringComparison.OrdinalIgnoreCase))
        {
            return Local(await services.Directory.LookUpAsync(MailboxText.Plain(address), cancellationToken));
        }

        // Mail to "Postmaster" without a domain must reach a person (RFC 5321 4.5.1). The setting Relay:Postmaster names that person.
        LookupResult? found = null;
        foreach (var postmaster in services.Settings.Relay.PostmasterAddresses(services.Settings.HostName))
        {
            found = Local(await services.Directory.LookUpAsync(postmaster, cancellationToken));
            if (found.Outcome != LookupOutcome.NoSuchUser)
            {
                break;
            }
        }

        return found!;
    }

    // Turns "not our domain" into "no such user". This is for mail addresses without a domain, which cannot belong to a foreign domain.
    private static LookupResult Local(LookupResult found) =>
        found.Outcome == LookupOutcome.NotOurDomain ? found with { Outcome = LookupOutcome.NoSuchUser } : found;

    private RelayReply? RouteUsers(Recipient recipient, IReadOnlyList<DirectoryUser> users)
    {
        foreach (var user in users)
        {
            var route = services.Routing.Route(user, MailProtocol.Lmtp);
            if (!route.IsDone)
            {
                return RelayLog.Fail(services, session, recipient.Address, route.Report!);
            }

            var node = route.Value.Store!;
            recipient.Users.Add((user, route.Value));
            recipient.Deliveries.Add(DeliveryTo(node, MailboxText.Of(user.Name), recipient, isSmarthost: false));
        }

        return null;
    }

    // An alias may expand to addresses in other domains. This method routes those addresses. Any sender may reach them through the alias. This does not make
    // the node an open relay, because the addresses come from our own directory.
    private RelayReply? RouteElsewhere(Recipient recipient, IReadOnlyList<string> addresses)
    {
        foreach (var address in addresses)
        {
            var mailbox = MailboxText.OfOutside(address, envelope.IsInternational);
            if (services.Smarthost is null || mailbox is null)
            {
                var problem = mailbox is null ? "this message cannot be sent to that address: correct it in the directory"
                    : "there is no relay for other domains: set Relay:Smarthost or Relay:PoolService, or remove that member";
                services.Metrics.Failed(session.Listener.Name, ProxyFailure.RelayDenied);
                RelayLog.Failed(
                    services, session, recipient.Address, LogLevel.Warning, ProxyFailure.RelayDenied,
                    $"it includes <{MailboxText.ForLog(address)}>, and {problem}");
                return NoRelay;
            }

            if (RouteToSmarthost(recipient, services.Smarthost, mailbox) is { } refusal)
            {
                return refusal;
            }
        }

        return null;
    }

    private RelayReply? RouteToSmarthost(Recipient recipient, SmarthostConnector smarthost, string mailbox)
    {
        if (smarthost.Node is not { State: not StoreState.Offline } relays)
        {
            return Fail(recipient, ProxyFailure.StoreUnreachable, smarthost.Node?.StateDetail ?? smarthost.Notice ?? "no relay is known");
        }

        recipient.Deliveries.Add(DeliveryTo(relays, mailbox, recipient, isSmarthost: true));
        return null;
    }

    private RelayReply Fail(Recipient recipient, ProxyFailure failure, string detail) =>
        RelayLog.Fail(services, session, recipient.Address, new FailureReport(failure, detail, null));
}
