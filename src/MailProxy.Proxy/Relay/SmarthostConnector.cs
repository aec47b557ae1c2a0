namespace MailProxy.Proxy.Relay;

/// <summary>
/// Connects to the smarthosts, which take mail for other domains. All smarthosts together are treated as one store with several addresses. If a smarthost does
/// not answer, it is used again only after a successful probe.
/// </summary>
/// <param name="health">Knows which smarthosts are down, and is disposed together with this object.</param>
internal sealed class SmarthostConnector(IRelayPool pool, StoreConnector connector, StoreHealthMonitor health, RelayAccess access, bool tellClient) :
    IDisposable
{
    private volatile string? _loginNotice;

    /// <summary>The smarthosts, as one store, or null if none is known.</summary>
    public StoreNode? Node => pool.Node;

    public NextHop Hop => new(connector, IsLmtp: false, access.Account, tellClient);

    /// <summary>The problem of the smarthosts, as one line for <c>/readyz?verbose</c>, or null if there is none.</summary>
    public string? Notice => pool.Notice ?? health.Notice ?? _loginNotice;

    /// <summary>Remembers a login or TLS failure at a smarthost, so that the operator sees it and can correct the settings.</summary>
    /// <param name="fault">The reason why the last transaction could not be opened, or null if it was opened.</param>
    public void NoteLogin(FailureReport? fault)
    {
        if (fault is null or { Failure: ProxyFailure.StoreRefusedLogin or ProxyFailure.StoreTlsFailed })
        {
            _loginNotice = fault?.Detail;
        }
    }

    public void Dispose() => health.Dispose();
}

/// <summary>The trusted CAs, and the proxy's own account at the smarthosts, as read from files.</summary>
/// <param name="Account">
/// The account for AUTH PLAIN or LOGIN (RFC 4954), or null if the smarthosts know the proxy by its IP address. The account is only used over TLS.
/// </param>
public sealed record RelayAccess(StoreTlsIdentity Tls, MasterAccount? Account)
{
    public static RelayAccess None { get; } = new(new StoreTlsIdentity(null, null), null);
}
