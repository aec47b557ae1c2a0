namespace MailProxy.Transport.Serving;

/// <summary>
/// An accepted connection, as the server sees it. The connection normally ends when the method that serves it returns. Because a session may last for days,
/// that method can instead call <see cref="HandOver"/> and return early.
/// </summary>
public sealed class ServedConnection : IThreadPoolWorkItem
{
    private readonly ConnectionServer _server;

    internal ServedConnection(ConnectionServer server, ConnectionContext connection) =>
        (_server, Connection, Client) = (server, connection, server.CountedAs(connection));

    /// <summary>The accepted connection, which the server disposes.</summary>
    public ConnectionContext Connection { get; }

    /// <summary>
    /// The client's endpoint. The connection counts against the limit of this endpoint's network. The endpoint is stored here because the connection's address
    /// may change, and the same network's counter must be decremented at the end.
    /// </summary>
    internal EndPoint? Client { get; set; }

    internal int Index { get; set; }

    /// <summary>The session that goes on after the method that served it has returned; null if the connection was not handed over.</summary>
    internal IHandedOver? Rest { get; private set; }

    /// <summary>
    /// Tells the server that the peer is a proxy for this client, so that the connection counts against the limit of the client's network. Returns false if the
    /// client's network has reached its limit. In that case, the connection must not be served.
    /// </summary>
    /// <param name="client">The client's IP endpoint. Without an IP address, the connection counts only against the limit for all connections.</param>
    public bool TrySpeakFor(EndPoint? client) => _server.TryCount(this, client);

    /// <summary>
    /// Keeps the connection open after the method that serves it has returned. Call <see cref="End"/> once when the session ends. Do so even if the serving
    /// method has not returned yet.
    /// </summary>
    public void HandOver(IHandedOver rest)
    {
        Rest = rest;
        // If the server began to stop before Rest was set, it did not tell this session to stop. The lines below do that.
        Interlocked.MemoryBarrier();
        if (_server.IsStopping)
        {
            rest.Stop();
        }

        if (_server.IsCutting)
        {
            rest.Cut();
        }
    }

    /// <summary>Ends a connection that was handed over.</summary>
    public void End() => _ = _server.ReleaseAsync(this);

    /// <summary>Serves the connection on this thread until it has to wait.</summary>
    void IThreadPoolWorkItem.Execute() => _ = _server.ServeAsync(this);
}
