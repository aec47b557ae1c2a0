namespace MailProxy.Transport.Connections;

public static class ConnectionStreams
{
    /// <summary>
    /// Returns a stream over a connection of the Linux transport. Reads continue on the connection's thread, so the caller must not block after a read.
    /// Disposing the stream closes the connection.
    /// </summary>
    public static Stream AsStream(this ConnectionContext connection) =>
        connection.Features.Get<IReceiveFeature>() is { } input && connection.Features.Get<IHomeThreadFeature>() is { } home
            ? new ConnectionStream(connection, input, home)
            : throw new NotSupportedException("Only connections of the Linux transport can be used as a stream.");
}
