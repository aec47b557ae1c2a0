namespace MailProxy.Proxy.Login.Connect;

/// <param name="User">The user's name at the store.</param>
/// <param name="Master">The proxy's own account at the store, for <see cref="StoreLoginMethod.Master"/>.</param>
/// <param name="UpgradeWith">The TLS settings if the session must start with STARTTLS or STLS, otherwise null.</param>
/// <param name="Client">The client's address, or null in health probes.</param>
/// <param name="ProxyTtl">
/// A time to live that stops forwarding loops. Each proxy that forwards the session lowers the number by 1. A proxy that receives a number below 2 refuses the
/// session. The number is 5 if no proxy is in front of this node.
/// </param>
/// <param name="Attempts">Tracks the connection attempts. Call its method <c>Greeted</c> when the store has sent its greeting. Null in health probes.</param>
internal sealed record StoreLeg(
    StoreNode Node,
    string User,
    StoreLoginMethod Method,
    MasterAccount? Master,
    Secret Secret,
    TlsClientSettings? UpgradeWith,
    ulong SessionNumber,
    IPEndPoint? Client,
    IPEndPoint? Local,
    int ProxyTtl,
    string HostName,
    ConnectAttempts? Attempts = null)
{
    public string SessionId => SessionIds.TextOf(SessionNumber);

    /// <summary>The user's name for the attribute LOGIN of XCLIENT, or null if the server must not learn it.</summary>
    public string? TellLogin { get; init; }

    /// <summary>The client's HELO and host name, for a store's SMTP or LMTP. Null for other servers.</summary>
    public SmtpClientFacts? Smtp { get; init; }

    /// <summary>True once the server knows the client's address. Set by the dialogues of SMTP and LMTP.</summary>
    public bool IsClientTold { get; set; }

    /// <summary>Set by a probe's dialogue: whether the server offers XCLIENT. Null in IMAP, where no reply shows the like.</summary>
    public bool? OffersXclient { get; set; }
}

/// <summary>What an MTA would find out about a client by itself, apart from the address.</summary>
internal sealed class SmtpClientFacts(IStoreClient client, IClientNames names)
{
    /// <summary>Empty if the client has not come by SMTP.</summary>
    public string Helo => client.Helo;

    /// <summary>Asks the DNS once in a session.</summary>
    public async ValueTask<ClientName> FindNameAsync() => client.ClientName ??= await names.FindAsync(client.Client!.Address);
}
