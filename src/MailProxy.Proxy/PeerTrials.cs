using MailProxy.Transport;

namespace MailProxy.Proxy;

/// <summary>Opens connections as sessions would, and ends them before a login or a message. For commands.</summary>
public sealed class PeerTrials(ProxySettings settings, IMailTransport transport, TimeProvider time)
{
    /// <summary>The relays of <c>Relay:Smarthost</c>; null if there is none.</summary>
    public StoreNode? Smarthosts => settings.Relay.Smarthost.Length > 0 && settings.Relay.TryParseSmarthosts(out var addresses)
        ? new FixedRelays("smarthost", addresses, settings.Relay.SmarthostTls).Node : null;

    /// <summary>Returns null if the store greets, and has a certificate that the proxy accepts.</summary>
    /// <param name="hidden">Is called if the port works, but cannot learn the clients' addresses.</param>
    public Task<ProbeProblem?> TryStoreAsync(
        StoreNode store, StoreService service, EndpointHealth endpoint, CancellationToken stop, Action<HiddenClients>? hidden = null) =>
        TryAsync(new(transport, settings.StoreTls, settings.HostName, settings.Stores) { ClientsAreHidden = hidden }, store, service, endpoint, stop);

    /// <summary>Returns null if the store takes the user at RCPT.</summary>
    /// <param name="service">LMTP or SMTP.</param>
    public Task<ProbeProblem?> TryRecipientAsync(StoreNode store, StoreService service, EndpointHealth endpoint, DirectoryUser user, CancellationToken stop)
    {
        var probe = new StoreProbe(transport, settings.StoreTls, settings.HostName, settings.Stores) { Recipient = MailboxText.Of(user, user.Name, store) };
        return TryAsync(probe, store, service, endpoint, stop);
    }

    /// <summary>Tries a relay as it tries a store's port, and logs in there if the proxy has an account.</summary>
    public Task<ProbeProblem?> TryRelayAsync(
        StoreNode relays, StoreService service, EndpointHealth endpoint, CancellationToken stop, Action<HiddenClients>? hidden = null)
    {
        var probe = new StoreProbe(transport, settings.RelayAccess.Tls, settings.HostName)
        {
            Account = settings.RelayAccess.Account,
            ClientsAreHidden = hidden,
        };
        return TryAsync(probe, relays, service, endpoint, stop);
    }

    /// <summary>Returns null if the milter agrees on a protocol, and otherwise the reason.</summary>
    public async Task<string?> TryMilterAsync(MilterServerOptions milter)
    {
        var facts = new MilterFacts(settings.HostName, "", null, null, "", null, "", null, "");
        try
        {
            await using var session = await MilterSession.OpenAsync(milter, facts, time);
            return null;
        }
        catch (MilterException exception)
        {
            return exception.Message;
        }
    }

    /// <summary>Returns the extensions of a store's submission service, or null if it does not answer.</summary>
    internal async Task<SmtpExtensions?> AskForExtensionsAsync(StoreNode store, EndpointHealth endpoint, CancellationToken stop)
    {
        SmtpExtensions? extensions = null;
        var probe = new StoreProbe(transport, settings.StoreTls, settings.HostName, settings.Stores) { Offered = offered => extensions = offered };
        await TryAsync(probe, store, StoreService.Submission, endpoint, stop);
        return extensions;
    }

    private async Task<ProbeProblem?> TryAsync(
        StoreProbe probe, StoreNode store, StoreService service, EndpointHealth endpoint, CancellationToken stop)
    {
        var patience = settings.Stores.Health.ProbeTimeoutFor(settings.Limits.UntilStoreGreets());
        using var limit = new CancellationTokenSource(patience, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(limit.Token, stop);
        try
        {
            return await probe.ProbeAsync(store, service, endpoint, either.Token);
        }
        catch (OperationCanceledException) when (!stop.IsCancellationRequested)
        {
            return new($"no {(endpoint.IsCutOff ? "connection" : "greeting")} within {patience.TotalSeconds:0} s");
        }
    }
}
