using MailProxy.Proxy.Pop3;
using MailProxy.Transport;

namespace MailProxy.Proxy.Login.Connect;

/// <summary>Tests a store's address. The test connects, reads the greeting and starts TLS, as a login does. The test ends without naming a user.</summary>
/// <param name="stores">Has the source addresses. Null for relays.</param>
internal sealed class StoreProbe(IMailTransport transport, StoreTlsIdentity tls, string hostName, StoreLegOptions? stores = null) : IStoreProbe
{
    /// <summary>The account with which the test logs in at a relay; null for none.</summary>
    public MasterAccount? Account { get; init; }

    /// <summary>Is called if the store works, but cannot learn the clients' addresses on this port.</summary>
    public Action<HiddenClients>? ClientsAreHidden { get; init; }

    public async Task<ProbeProblem?> ProbeAsync(StoreNode store, StoreService service, EndpointHealth endpoint, CancellationToken cancellationToken)
    {
        var problem = new ProbeProblem("no address");
        try
        {
            foreach (var endPoint in await StoreResolver.ResolveAsync(endpoint, cancellationToken))
            {
                problem = await TryAsync(await ConnectAsync(store, endPoint, endpoint, cancellationToken), store, service, endpoint, cancellationToken);
                if (problem is null)
                {
                    return null;
                }
            }
        }
        catch (Exception exception) when (exception is SocketException or IOException or ConnectionAbortedException)
        {
            problem = new(exception.Message, IsRefused: exception is SocketException { SocketErrorCode: SocketError.ConnectionRefused });
        }

        return problem;
    }

    private async Task<ConnectionContext> ConnectAsync(StoreNode store, EndPoint address, EndpointHealth endpoint, CancellationToken cancellationToken)
    {
        var isCutOff = false;
        try
        {
            return await (stores?.ConnectAsync(transport, store.Id, address, cancellationToken) ?? transport.ConnectAsync(address, cancellationToken));
        }
        catch (Exception exception) when (exception is OperationCanceledException
            or SocketException { SocketErrorCode: SocketError.TimedOut or SocketError.HostUnreachable or SocketError.NetworkUnreachable })
        {
            isCutOff = true;
            throw;
        }
        finally
        {
            endpoint.IsCutOff = isCutOff;
        }
    }

    private async Task<ProbeProblem?> TryAsync(
        ConnectionContext connection, StoreNode store, StoreService service, EndpointHealth endpoint, CancellationToken cancellationToken)
    {
        var isDone = false;
        try
        {
            await connection.ReturnHomeAsync();
            if (service != StoreService.Http)
            {
                await ProxyHeaderToStore.SendAsync(connection, store, session: null, cancellationToken);
            }

            var settings = tls.SettingsFor(store.Id, endpoint.Address);
            var isImplicit = service is StoreService.Imaps or StoreService.Pop3s || store.Tls == StoreTlsMode.Implicit
                || (service == StoreService.Http && store.Tls != StoreTlsMode.None);
            if (isImplicit && await connection.Tls()!.BecomeClientAsync(settings, cancellationToken) is var outcome and not TlsOutcome.Done)
            {
                return ProblemOf(HandshakeProblem.ReportOf(connection, outcome)!);
            }

            using var nothing = new Secret([]);
            var leg = new StoreLeg(
                store, "", StoreLoginMethod.External, null, nothing, !isImplicit && store.Tls == StoreTlsMode.StartTls ? settings : null, 0, null, null, 1,
                hostName);
            var wire = new ProtocolConnection(connection);
            var (failed, goodbye) = service switch
            {
                StoreService.Imap or StoreService.Imaps => (await ImapStoreDialogue.OpenAsync(wire, leg, cancellationToken), "P LOGOUT\r\n"),
                StoreService.Pop3 or StoreService.Pop3s => (await Pop3StoreDialogue.OpenAsync(wire, leg, cancellationToken), "QUIT\r\n"),
                StoreService.Sieve => (await SieveStoreDialogue.OpenAsync(wire, leg, cancellationToken), "LOGOUT\r\n"),
                StoreService.Lmtp => (await OpenAsync(wire, leg, "LHLO", cancellationToken), "QUIT\r\n"),
                StoreService.Submission or StoreService.Smtp => (await OpenAsync(wire, leg, "EHLO", cancellationToken), "QUIT\r\n"),
                _ => (null, ""),
            };
            if (failed is not null)
            {
                return ProblemOf(failed);
            }

            if (ClientsAreHidden is not null && service != StoreService.Http && WhyHidden(connection, leg, service) is { } why)
            {
                ClientsAreHidden(why);
            }

            var now = TimeProvider.System.GetUtcNow();
            endpoint.CertificateEnd = connection.Tls()?.VerifiedPeerCertificate is { } shown && CertificateFitness.StageOf(shown, now) != CertificateStage.Good
                ? CertificateFitness.DescribeEnd(shown, now) : null;
            isDone = goodbye.Length == 0 || await wire.SendAsync(goodbye, cancellationToken);
            return null;
        }
        finally
        {
            if (!isDone)
            {
                connection.Abort();
            }

            await connection.DisposeAsync();
        }
    }

    private static HiddenClients? WhyHidden(ConnectionContext connection, StoreLeg leg, StoreService service)
    {
        if (leg.Node.ProxyHeader != StoreProxyHeader.None)
        {
            return null;
        }

        if (!StoreXclient.IsPrivate(connection))
        {
            return HiddenClients.NoTls;
        }

        if (service == StoreService.Sieve && leg.Node.Tls == StoreTlsMode.Implicit)
        {
            return HiddenClients.ImplicitSieve;
        }

        return leg.OffersXclient == false ? HiddenClients.NoXclient : null;
    }

    private static ProbeProblem ProblemOf(FailureReport report) =>
        new(report.Reason, IsOfCertificate: report.Cause == FailureCause.StoreCertificate);

    private async ValueTask<FailureReport?> OpenAsync(ProtocolConnection wire, StoreLeg leg, string hello, CancellationToken cancellationToken)
    {
        var opened = await SmtpStoreOpening.OpenAsync(wire, leg, hello, tellClientAddress: false, cancellationToken);
        leg.OffersXclient = StoreXclient.Takes(opened.Value, "ADDR");
        if (!opened.IsDone || Account is null)
        {
            return opened.Report;
        }

        var login = new StoreLeg(leg.Node, Account.User, StoreLoginMethod.Password, null, Account.Password, null, 0, null, null, 1, hostName);
        return await StoreOpener.LogInAsync(wire, login, opened.Value, cancellationToken);
    }
}

/// <summary>Why a store's port takes each client for the proxy.</summary>
public enum HiddenClients
{
    NoTls,
    NoXclient,
    ImplicitSieve,
}
