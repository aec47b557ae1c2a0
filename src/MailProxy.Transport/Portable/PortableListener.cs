namespace MailProxy.Transport.Portable;

internal sealed class PortableListener(Socket socket, Func<Socket, MailConnection> adopt) : IConnectionListener
{
    // When descriptors run out, one call of AcceptAsync closes at most this many waiting connections. Its caller then pauses.
    private const int MaxShed = 64;

    private volatile bool _isUnbound;

    public EndPoint EndPoint { get; } = socket.LocalEndPoint!;

    /// <summary>
    /// Returns the next connection, or null after unbind. Throws <see cref="SocketException"/> if accepting fails. If descriptors ran out, waiting connections
    /// are closed, and the caller should try again later.
    /// </summary>
    public async ValueTask<ConnectionContext?> AcceptAsync(CancellationToken cancellationToken = default)
    {
        while (true)
        {
            Socket? accepted = null;
            try
            {
                accepted = await socket.AcceptAsync(cancellationToken);
                if (accepted.Handle < DescriptorCeiling.Accepted)
                {
                    return adopt(accepted);
                }

                accepted.Dispose();
                Shed();
                throw new SocketException((int)SocketError.TooManyOpenSockets);
            }
            catch (Exception exception) when (_isUnbound && exception is SocketException or ObjectDisposedException)
            {
                accepted?.Dispose();
                return null;
            }
            catch (SocketException exception)
                when (IsAboutOneConnection(exception) || (accepted is not null && exception.SocketErrorCode != SocketError.TooManyOpenSockets))
            {
                // The connection ended before it was accepted, so the loop continues with the next connection.
                accepted?.Dispose();
            }
        }
    }

    public ValueTask UnbindAsync(CancellationToken cancellationToken = default)
    {
        _isUnbound = true;
        socket.Dispose();
        return ValueTask.CompletedTask;
    }

    public ValueTask DisposeAsync() => UnbindAsync();

    // Closes waiting connections. Their clients then notice the shortage immediately, and the queue of waiting connections does not fill up.
    private void Shed()
    {
        try
        {
            for (var i = 0; i < MaxShed && socket.Poll(TimeSpan.Zero, SelectMode.SelectRead); i++)
            {
                socket.Accept().Dispose();
            }
        }
        catch (Exception exception) when (exception is SocketException or ObjectDisposedException)
        {
            // There is nothing more to close, because the listener is unbound, or because not even one descriptor is free.
        }
    }

    private static bool IsAboutOneConnection(SocketException exception) =>
        exception.SocketErrorCode is SocketError.ConnectionReset or SocketError.ConnectionAborted;
}
