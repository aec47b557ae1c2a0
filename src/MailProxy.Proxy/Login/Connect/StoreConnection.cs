namespace MailProxy.Proxy.Login.Connect;

/// <summary>A connection to a store. The method that receives this connection must dispose it.</summary>
/// <param name="UpgradeWith">The TLS settings if the session must start with STARTTLS or STLS, otherwise null.</param>
internal sealed record StoreConnection(ConnectionContext Connection, TlsClientSettings? UpgradeWith, EndpointHealth Endpoint) : IAsyncDisposable
{
    /// <summary>
    /// Adds the store's name and address to a failure, and the TLS error if there is one. A TLS error can also come after the handshake, because some stores
    /// first complete the handshake and then reject the proxy's certificate.
    /// </summary>
    public FailureReport Blame(StoreNode node, FailureReport report) => report with
    {
        Store = node.Id,
        Address = Endpoint.ToString(),
        Reason = report.Failure != ProxyFailure.StoreTlsFailed && Connection.Tls() is { IsEncrypted: true, Problem: { Length: > 0 } problem }
            ? $"{report.Reason}; TLS: {problem}" : report.Reason,
    };

    public ValueTask DisposeAsync() => Connection.DisposeAsync();
}
