namespace MailProxy.Proxy.Relay;

/// <summary>Opens transactions with stores and smarthosts. With LMTP, an idle connection is used if there is one.</summary>
internal sealed class StoreOpener(RelayEnvelope envelope, SessionContext session, RelayServices services)
{
    /// <param name="isSmarthost">True for a smarthost, which always gets a new connection.</param>
    /// <param name="mayReuse">False if a new connection must be made, because an idle one turned out to be closed.</param>
    /// <param name="deadline">The time limit. Concurrent calls must not share this object, because it can track only one timeout at a time.</param>
    public async ValueTask<Outcome<StoreTransaction>> OpenAsync(StoreNode node, bool isSmarthost, bool mayReuse, SessionDeadline deadline)
    {
        if (isSmarthost)
        {
            // The addresses and the account must be of the same reload, or one relay would get another's password.
            if (services.NewestSmarthost is not { Node: { } relays } smarthost)
            {
                return Outcome<StoreTransaction>.Failed(ProxyFailure.StoreUnreachable, "no relay is known any more");
            }

            // A session without a user carries incoming mail that an alias forwards to the smarthost. In that case, the proxy does not send the client's IP
            // address by XCLIENT, because smarthosts often accept mail only from IP addresses that they know.
            var hop = smarthost.Hop;
            hop = hop with { TellsClient = hop.TellsClient && session.User is not null, Account = hop.Account?.At(relays) };
            var opened = await ConnectAsync(relays, hop, mayReuse: false, deadline);
            if (opened.Failure == ProxyFailure.StoreRefusedLogin && hop.Account?.TryPreferOther(relays) == true)
            {
                opened = await ConnectAsync(relays, hop with { Account = hop.Account.At(relays, refused: hop.Account) }, mayReuse: false, deadline);
            }

            smarthost.NoteLogin(opened.Report);
            return opened;
        }

        var store = new NextHop(services.Connector, IsLmtp: !node.HasQueue, null, services.Settings.Stores.TellClientAddress) { IsStore = true };

        // Postfix takes XCLIENT only once, so the next sender would get the address of the first.
        mayReuse &= store.IsLmtp;
        if (mayReuse && await ReuseAsync(node, store, deadline) is { IsDone: true } reopened)
        {
            return reopened;
        }

        using var turn = node.Health.IsCalm || node.Server is not null ? default : await services.Returning.EnterAsync(node, session, deadline);
        if (turn.IsRefused)
        {
            return Outcome<StoreTransaction>.Failed(services.Returning.Refusal(node));
        }

        return await ConnectAsync(node, store, mayReuse, deadline);
    }

    private ValueTask<Outcome<StoreTransaction>> ReuseAsync(StoreNode node, NextHop hop, SessionDeadline deadline) =>
        services.IdleConnections.TryTake(node, session.Connection, services.Settings.StoreTls, TellsLogin(hop)) is { } idle
            ? BeginAsync(idle, hop, services.Settings.Limits.StoreLogin, null, deadline) : default;

    private async ValueTask<Outcome<StoreTransaction>> ReuseSoonAsync(StoreNode node, NextHop hop, SessionDeadline deadline)
    {
        var idle = await services.IdleConnections.TakeSoonAsync(node, session.Connection, services.Settings.StoreTls, TellsLogin(hop), deadline.Token);
        return idle is null ? default : await BeginAsync(idle, hop, services.Settings.Limits.StoreLogin, null, deadline);
    }

    private async ValueTask<Outcome<StoreTransaction>> ConnectAsync(StoreNode node, NextHop hop, bool mayReuse, SessionDeadline deadline)
    {
        // A store may have several servers. The server is chosen by the session's id and not by a user's name, because one connection carries mail for many
        // users.
        var begun = hop.Connector.Begin(node, hop.Protocol, session.Id, deadline);
        if (!begun.IsDone)
        {
            return begun.As<StoreTransaction>();
        }

        try
        {
            if (!begun.Value.TryTakeTurn())
            {
                if (await begun.Value.WaitForTurnAsync(session, () => session.Connection.ConnectionClosed.IsCancellationRequested) is { } busy)
                {
                    return Outcome<StoreTransaction>.Failed(busy);
                }

                // Connections that have become idle meanwhile may hold all of the store's processes.
                if (mayReuse && await ReuseSoonAsync(node, hop, deadline) is { IsDone: true } reopened)
                {
                    return reopened;
                }
            }

            using var room = hop.IsLmtp ? services.IdleConnections.MakeRoomAt(begun.Value) : null;
            return await TryAddressesAsync(node, hop, begun.Value, deadline);
        }
        finally
        {
            begun.Value.EndTurn();
        }
    }

    private async ValueTask<Outcome<StoreTransaction>> TryAddressesAsync(StoreNode node, NextHop hop, ConnectAttempts attempts, SessionDeadline deadline)
    {
        // An MTA's rules may keep one client waiting.
        attempts.IsUnproven = hop is { IsStore: true, IsLmtp: false };
        var isToldByHeader = IsToldByHeader(node, hop);
        while (true)
        {
            // Read before the handshake, so that a change during it counts.
            var trust = services.Settings.StoreTls.Version;
            var connected = await hop.Connector.ConnectAsync(attempts, session, isToldByHeader);
            if (!connected.IsDone)
            {
                services.Routing.ServerFailed(node);
                return connected.As<StoreTransaction>();
            }

            var connection = new LmtpConnection(node, connected.Value)
            {
                Trust = trust,
                OpenedAt = services.Time.GetTimestamp(),
                IsLmtp = hop.IsLmtp,
                Lateness = hop.Connector.Lateness,
                Time = services.Time,
            };

            // An MTA looks the client up in the DNS before it greets.
            var timeout = isToldByHeader ? services.Settings.Limits.StoreLogin : attempts.GreetingLimit;
            var opened = await BeginAsync(connection, hop, timeout, attempts, deadline);
            if (opened.Report is { } report && connection.Role == StoreRole.ToldMta && MayBeOfClient(report))
            {
                // The probe speaks for no client, so it finds a server that is really down.
                services.Routing.ServerFailed(node);
                return Outcome<StoreTransaction>.Failed(report with { IsUnproven = true });
            }

            if (attempts.Conclude(opened.Report) == Reach.Failed && attempts.HasMore)
            {
                continue;
            }

            if (opened.Report is { Failure: not (ProxyFailure.StoreLacksUtf8 or ProxyFailure.StoreLacksBinary) } failure)
            {
                TellFailover(attempts, failure);
                services.Routing.ServerFailed(node);
            }

            return opened;
        }
    }

    // No recipient was named yet, so each session counts as another user. What a client may provoke at an MTA does not get here.
    private void TellFailover(ConnectAttempts attempts, FailureReport failure)
    {
        if (attempts.Node.Server is not null)
        {
            var attempt = attempts.RecordOf(failure);
            var contact = attempts.ContactOf(failure);
            FailoverPolicy.Read(attempt with { MayBeProvoked = false }, contact, services);
        }
    }

    // A PROXY header cannot name a login, without which an MTA would apply its blocklists to our own user.
    private bool IsToldByHeader(StoreNode node, NextHop hop) =>
        hop is { IsStore: true, IsLmtp: false, TellsClient: true } && node.ProxyHeader != StoreProxyHeader.None && session.User is null;

    private bool TellsLogin(NextHop hop) => hop.TellsClient && session.User is not null;

    private static bool MayBeOfClient(FailureReport report) =>
        report.Failure != ProxyFailure.StoreTlsFailed && report.Meaning is not { CountsAgainstServer: true };

    private async ValueTask<Outcome<StoreTransaction>> BeginAsync(
        LmtpConnection connection, NextHop hop, TimeSpan patience, ConnectAttempts? attempts, SessionDeadline deadline)
    {
        using var limit = deadline.WithinAtStore(patience);
        using var nothing = new Secret([]);
        var node = connection.Node;

        // The proxy does not log in on behalf of a user here. Stores recognise the proxy by its certificate or network.
        var leg = new StoreLeg(
            node, hop.Account?.User ?? "", hop.Account is null ? StoreLoginMethod.External : StoreLoginMethod.Password, null, hop.Account?.Password ?? nothing,
            connection.Connection.UpgradeWith, session.Number, session.Client, session.Local, session.TimeToLive, services.Settings.HostName, attempts)
        {
            TellLogin = TellsLogin(hop) ? session.User : null,
            Smtp = hop.IsStore ? new(session, services.ClientNames) : null,
            IsClientTold = IsToldByHeader(node, hop),
        };
        var opened = default(Outcome<StoreTransaction>);
        try
        {
            opened = await HelloAsync(connection, leg, hop, deadline.Token);
            if (opened.Report is { } report)
            {
                opened = Outcome<StoreTransaction>.Failed(connection.Connection.Blame(node, report));
            }
        }
        catch (OperationCanceledException) when (limit.HasPassed)
        {
            const string Reason = "it did not answer in time";
            var report = attempts?.TimedOut(Reason) ?? new(ProxyFailure.StoreTimeout, Reason, null);
            opened = Outcome<StoreTransaction>.Failed(connection.Connection.Blame(node, report));
        }
        finally
        {
            connection.NoteIdentity(leg);
            if (!opened.IsDone)
            {
                await connection.CutAsync();
            }
        }

        return opened;
    }

    // Prepares a connection for MAIL. On a new connection, the proxy reads the greeting. It then sends LHLO or EHLO, and AUTH to a smarthost. On a
    // reused connection, it only sends XCLIENT for the new client.
    private async ValueTask<Outcome<StoreTransaction>> HelloAsync(LmtpConnection connection, StoreLeg leg, NextHop hop, CancellationToken cancellationToken)
    {
        var hello = hop.IsLmtp ? "LHLO" : "EHLO";
        connection.Greeting ??= (await SmtpStoreOpening.ReadAsync(connection.Wire, cancellationToken)).Value?.Reply;
        var opened = connection.WasUsed
            ? await SmtpStoreOpening.IdentifyAsync(connection.Wire, leg, hello, connection.Offers!, hop.TellsClient, isKept: true, cancellationToken)
            : await SmtpStoreOpening.OpenAsync(connection.Wire, connection.Greeting, leg, hello, hop.TellsClient, cancellationToken);
        if (!opened.IsDone)
        {
            return opened.As<StoreTransaction>();
        }

        if (connection.KnowsClient && !leg.IsClientTold)
        {
            return Outcome<StoreTransaction>.Failed(ProxyFailure.StoreProtocolError, "the kept connection has another client's address");
        }

        var offers = connection.Offers = opened.Value;
        connection.CountAsLoad();
        if (leg.User.Length > 0 && await LogInAsync(connection.Wire, leg, offers, cancellationToken) is { } refused)
        {
            return Outcome<StoreTransaction>.Failed(refused);
        }

        if (SenderFor(offers, hop.IsLmtp) is not { } sender)
        {
            return Outcome<StoreTransaction>.Failed(ProxyFailure.StoreLacksUtf8, "the sender is not ASCII, and it does not offer SMTPUTF8");
        }

        if (envelope.IsBinary && !(offers.Has("BINARYMIME") && offers.Has("CHUNKING")))
        {
            return Outcome<StoreTransaction>.Failed(ProxyFailure.StoreLacksBinary, "it does not offer BINARYMIME and CHUNKING");
        }

        return new StoreTransaction(connection, hop.IsLmtp, MailFor(sender, offers, hop.IsLmtp), services.IdleConnections, services.Time)
        {
            Watch = DeliveryWatch.Of(connection, session, services),
            CutOffTimer = CutOffWatch.Start(connection, hop.Connector.Health, services.Time),
            Wait = BeginWait(connection, hop),
        };
    }

    private OpenWait? BeginWait(LmtpConnection connection, NextHop hop)
    {
        var target = hop.IsStore ? new WaitTarget(connection.Node.Id, connection.Node.Server) : new WaitTarget("");
        var wait = services.Traffic?.Waits.Begin(target, () => connection.WaitingSince);

        // An MTA's rules may keep one sender waiting.
        return hop.IsLmtp ? wait : wait?.Suspecting(OpenWait.SourceOf(session, envelope.Sender));
    }

    internal static async ValueTask<FailureReport?> LogInAsync(
        ProtocolConnection wire, StoreLeg leg, SmtpExtensions offers, CancellationToken cancellationToken)
    {
        if (wire.Connection.Tls() is not { IsEncrypted: true })
        {
            return new(ProxyFailure.StoreTlsFailed, "a password is sent over TLS only: set Relay:SmarthostTls, or the relay's tls in Consul", null);
        }

        // The account is the proxy's own, so its suspension must bounce nobody's mail.
        var report = (await SmtpStoreDialogue.AuthenticateAsync(wire, leg, offers, false, cancellationToken)).Report;
        return report?.Meaning is not { } meaning
            ? report
            : new(meaning.IsLasting ? ProxyFailure.StoreRefusedLogin : ProxyFailure.StoreTemporaryFailure, report.Reason, null);
    }

    // Returns null if the server cannot be given the sender. A mailbox can do without one, but an MTA could not report a failure.
    private string? SenderFor(SmtpExtensions offers, bool isLmtp)
    {
        if (offers.Has("SMTPUTF8") || Ascii.IsValid(envelope.Sender))
        {
            return envelope.Sender;
        }

        return MailboxText.OfOutside(envelope.Sender, isInternational: false) ?? (isLmtp ? "" : null);
    }

    // Returns the MAIL command, with only those parameters that the store offers. With any other parameter, the store would refuse the message (RFC 5321
    // 4.1.1.11).
    private string MailFor(string sender, SmtpExtensions offers, bool isLmtp)
    {
        var mail = new StringBuilder("MAIL FROM:<").Append(sender).Append('>');
        mail.Append(envelope.IsBinary ? " BODY=BINARYMIME" : envelope.IsEightBit && offers.Has("8BITMIME") ? " BODY=8BITMIME" : "");
        mail.Append(envelope.IsInternational && offers.Has("SMTPUTF8") ? " SMTPUTF8" : "");
        if (envelope.DeclaredSize is { } size && offers.Has("SIZE"))
        {
            mail.Append(CultureInfo.InvariantCulture, $" SIZE={size}");
        }

        if ((envelope.Return ?? envelope.EnvelopeId) is not null && offers.Has("DSN"))
        {
            mail.Append(envelope.Return is { } what ? $" RET={what}" : "").Append(envelope.EnvelopeId is { } id ? $" ENVID={id}" : "");
        }

        var isNamed = isLmtp && envelope.Attempt.Length > 0 && offers.Has(Xrepeat.Name);
        return mail.Append(isNamed ? $" {Xrepeat.Name}={envelope.Attempt}" : "").Append("\r\n").ToString();
    }
}

/// <summary>The next server for a message: one of our stores, or a smarthost.</summary>
/// <param name="Account">
/// The account with which the proxy logs in at the smarthost (AUTH). Null if the server knows the proxy by its certificate or IP address.
/// </param>
/// <param name="TellsClient">True if XCLIENT tells the server the client's address and the user's name.</param>
internal readonly record struct NextHop(StoreConnector Connector, bool IsLmtp, MasterAccount? Account, bool TellsClient)
{
    public bool IsStore { get; init; }

    public MailProtocol Protocol => IsStore ? MailProtocol.Lmtp : MailProtocol.Submission;
}
