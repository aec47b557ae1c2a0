using MailProxy.Protocols.ProxyHeader;

namespace MailProxy.Proxy.Login.Connect;

/// <summary>Sends the PROXY header to stores that expect one. The header comes first on the connection, even before TLS.</summary>
internal static class ProxyHeaderToStore
{
    private static readonly byte[] Local = Format(new ForwardedConnection { IsLocal = true });

    /// <param name="session">
    /// The header gives the address of this session's client. Pass null to send a header of type LOCAL. Probes and LMTP connections use LOCAL, because they
    /// serve no single client.
    /// </param>
    /// <exception cref="IOException">The store has closed the connection.</exception>
    public static async ValueTask SendAsync(ConnectionContext connection, StoreNode store, IStoreClient? session, CancellationToken cancellationToken)
    {
        if (store.ProxyHeader == StoreProxyHeader.V2)
        {
            var header = session is { Client: { } client, Local: { } local } ? Format(new ForwardedConnection { Source = client, Destination = local }) : Local;
            await connection.Transport.Output.WriteAsync(header, cancellationToken);
        }
    }

    private static byte[] Format(ForwardedConnection forwarded)
    {
        var header = new ArrayBufferWriter<byte>();
        ProxyHeaderWriter.Write(header, forwarded);
        return header.WrittenSpan.ToArray();
    }
}
