using MailProxy.Transport;

namespace MailProxy.Proxy.Login.Connect;

/// <summary>Connects to a store: tries the store's addresses in turn, and tells the health monitor which of them fail.</summary>
/// <param name="own">The addresses that this node listens on. The node must never connect to one of them as if it were a store.</param>
/// <param name="health">The health monitor. If it is null, failures are not reported, and every address counts as working.</param>
internal sealed class StoreConnector(
    IMailTransport transport, StoreTlsIdentity tls, OwnListeners own, LimitOptions limits, StoreHealthMonitor? health, TimeProvider time)
{
    /// <summary>The monitor that knows which store addresses are down; null in tests.</summary>
    public StoreHealthMonitor? Health => health;

    /// <summary>That of the process, which the monitor of relays does not measure.</summary>
    public Lateness? Lateness { get; init; } = health?.Lateness;

    /// <summary>Has the source addresses. Null for relays.</summary>
    public StoreLegOptions? Stores { get; init; }

    /// <summary>Returns the addresses of a store in the order in which to try them. Fails when the store has no port for the protocol.</summary>
    /// <param name="key">The user's name or the session's id. This key determines which address is tried first (see <see cref="CandidateOrder"/>).</param>
    public Outcome<ConnectAttempts> Begin(StoreNode node, MailProtocol protocol, string key, SessionDeadline deadline) =>
        TryFindPort(node, protocol, out var port, out _)
        ? new ConnectAttempts(node, port, CandidateOrder.ForLogin(node, port.Service, key), key, limits, deadline, time, health, Lateness)
        : Outcome<ConnectAttempts>.Failed(LackOfPort(node, protocol));

    /// <summary>Finds the number of the store's port for a protocol, and whether that port uses implicit TLS.</summary>
    internal static bool TryFindPort(StoreNode node, MailProtocol protocol, out ServicePort port, out int number)
    {
        var (plain, secure) = protocol switch
        {
            MailProtocol.Imap => (StoreService.Imap, StoreService.Imaps),
            MailProtocol.Pop3 => (StoreService.Pop3, StoreService.Pop3s),
            MailProtocol.Submission => (StoreService.Submission, StoreService.Submission),
            MailProtocol.Sieve => (StoreService.Sieve, StoreService.Sieve),
            _ when node.HasQueue => (StoreService.Smtp, StoreService.Smtp),
            _ => (StoreService.Lmtp, StoreService.Lmtp),
        };

        // If the store uses TLS, prefer a port with implicit TLS. It needs two round trips fewer than STARTTLS.
        if (node.Tls != StoreTlsMode.None && secure != plain && node.Ports.TryGetValue(secure, out number))
        {
            port = new(secure, true);
            return true;
        }

        port = new(plain, node.Tls == StoreTlsMode.Implicit);
        return node.Ports.TryGetValue(plain, out number);
    }

    /// <summary>Connects to the next address that accepts the connection. If the store uses STARTTLS, the connection is not encrypted yet.</summary>
    /// <param name="namesClient">False if a PROXY header must not have the client's address.</param>
    public async ValueTask<Outcome<StoreConnection>> ConnectAsync(ConnectAttempts attempts, IStoreClient client, bool namesClient)
    {
        var outcome = default(Outcome<StoreConnection>);
        while (attempts.Next() is { } endpoint)
        {
            var resolved = Outcome<IReadOnlyList<EndPoint>>.Done(endpoint.Literal!);
            if (!resolved.IsDone)
            {
                resolved = await ResolveAsync(attempts, endpoint);
                await client.ReturnHomeAsync();
            }

            outcome = resolved.As<StoreConnection>();
            for (var i = 0; outcome.Report is not { IsLocal: true } && i < resolved.Value?.Count; i++)
            {
                if (own.Contains(resolved.Value[i]))
                {
                    // The store's address is one of this node's own, which is an error in the configuration. The address is not marked as down, because no
                    // health probe could ever clear that mark.
                    outcome = Failed<StoreConnection>(attempts, resolved.Value[i], LocalFailure("this node listens on that address itself"));
                    break;
                }

                using var until = attempts.Limit(resolved.Value.Count - i, out var share);
                try
                {
                    var connection = await (Stores?.ConnectAsync(transport, attempts.Node.Id, resolved.Value[i], attempts.Deadline.Token)
                        ?? transport.ConnectAsync(resolved.Value[i], attempts.Deadline.Token));

                    if (!client.HasHome)
                    {
                        await connection.ReturnHomeAsync();
                    }

                    if (attempts.Node.ProxyHeader != StoreProxyHeader.None)
                    {
                        await SendProxyHeaderAsync(connection, attempts, namesClient ? client : null);
                    }

                    outcome = attempts.Port.IsImplicit
                        ? await EncryptAsync(attempts, endpoint, resolved.Value[i], connection)
                        : new StoreConnection(connection, UpgradeFor(attempts.Node, endpoint), endpoint);
                }
                catch (OperationCanceledException) when (until.HasPassed)
                {
                    outcome = Failed<StoreConnection>(attempts, endpoint, attempts.TimedOut($"no connection within {share.TotalSeconds:0.#} s"));
                }
                catch (SocketException exception) when (LocalTrouble.Caused(exception))
                {
                    outcome = Failed<StoreConnection>(attempts, endpoint, LocalFailure($"this node could not connect: {exception.Message}"));
                }
                catch (Exception exception) when (exception is IOException or ConnectionAbortedException or SocketException)
                {
                    outcome = Failed<StoreConnection>(attempts, resolved.Value[i], new(ProxyFailure.StoreUnreachable, exception.Message, null));
                }

                if (outcome.IsDone)
                {
                    return outcome;
                }
            }

            attempts.TellHealth(outcome.Report!);
        }

        return outcome.Report is null ? AllDown(attempts) : outcome;
    }

    private static async ValueTask SendProxyHeaderAsync(ConnectionContext connection, ConnectAttempts attempts, IStoreClient? toldOf)
    {
        try
        {
            await ProxyHeaderToStore.SendAsync(connection, attempts.Node, toldOf, attempts.Deadline.Token);
        }
        catch
        {
            connection.Abort();
            await connection.DisposeAsync();
            throw;
        }
    }

    // At most stores a missing port is an operator's mistake. One that takes SMTP may well be meant to take nothing else.
    private static FailureReport LackOfPort(StoreNode node, MailProtocol protocol)
    {
        var reason = $"{node.Id} offers no port for {ProtocolNames.Of(protocol)}";
        if (protocol == MailProtocol.Lmtp || (!node.HasQueue && node.Elsewhere.Length == 0))
        {
            return new(ProxyFailure.NoRoute, reason, null);
        }

        var words = node.Elsewhere.Length == 0 ? null : new RefusalWords(node.Elsewhere, TimeSpan.Zero, null);
        return new(ProxyFailure.MailboxElsewhere, reason, null, words);
    }

    private static Outcome<StoreConnection> AllDown(ConnectAttempts attempts) => Outcome<StoreConnection>.Failed(new FailureReport(
        ProxyFailure.StoreUnreachable,
        "none of its addresses can be used: " + string.Join("; ", attempts.Node.Candidates.Select(candidate =>
            candidate.IsOut ? $"{candidate.Address}: {candidate.Detail}"
            : candidate.For(attempts.Port.Service) is { } endpoint ? $"{endpoint}: {endpoint.Reason}"
            : $"{candidate.Address} offers no {attempts.Port.Service}")),
        null)
    { Store = attempts.Node.Id });

    private static Outcome<T> Failed<T>(ConnectAttempts attempts, object address, FailureReport report)
        where T : class => Outcome<T>.Failed(report with { Store = attempts.Node.Id, Address = address.ToString() });

    private static FailureReport LocalFailure(string reason) => new(ProxyFailure.StoreUnreachable, reason, null) { IsLocal = true };

    private TlsClientSettings? UpgradeFor(StoreNode node, EndpointHealth endpoint) =>
        node.Tls == StoreTlsMode.StartTls ? tls.SettingsFor(node.Id, endpoint.Address) : null;

    private static async ValueTask<Outcome<IReadOnlyList<EndPoint>>> ResolveAsync(ConnectAttempts attempts, EndpointHealth endpoint)
    {
        var found = StoreResolver.ResolveAsync(endpoint, CancellationToken.None);
        using var until = attempts.Limit(1, out var share);
        try
        {
            return Outcome<IReadOnlyList<EndPoint>>.Done(await found.AsTask().WaitAsync(attempts.Deadline.Token));
        }
        catch (OperationCanceledException) when (until.HasPassed)
        {
            return Failed<IReadOnlyList<EndPoint>>(
                attempts, endpoint, attempts.TimedOut($"its name did not resolve within {share.TotalSeconds:0.#} s"));
        }
        catch (SocketException exception)
        {
            return Failed<IReadOnlyList<EndPoint>>(attempts, endpoint, new(ProxyFailure.StoreUnreachable, exception.Message, null));
        }
    }

    private async ValueTask<Outcome<StoreConnection>> EncryptAsync(
        ConnectAttempts attempts, EndpointHealth endpoint, EndPoint endPoint, ConnectionContext connection)
    {
        var cancellationToken = attempts.Deadline.Token;
        var outcome = TlsOutcome.Aborted;
        FailureReport? problem = null;
        try
        {
            outcome = await connection.Tls()!.BecomeClientAsync(tls.SettingsFor(attempts.Node.Id, endpoint.Address), cancellationToken);
        }
        finally
        {
            if (outcome != TlsOutcome.Done)
            {
                problem = HandshakeProblem.ReportOf(connection, outcome);
                connection.Abort();
                await connection.DisposeAsync();
            }
        }

        if (problem is null)
        {
            return new StoreConnection(connection, null, endpoint);
        }

        cancellationToken.ThrowIfCancellationRequested();
        return Outcome<StoreConnection>.Failed(problem with { Store = attempts.Node.Id, Address = endPoint.ToString() });
    }
}

internal readonly record struct ServicePort(StoreService Service, bool IsImplicit);
