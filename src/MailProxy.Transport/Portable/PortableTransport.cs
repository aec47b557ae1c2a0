namespace MailProxy.Transport.Portable;

/// <summary>
/// A transport for all systems on which .NET runs, with System.Net.Sockets and SslStream. A process needs only one instance of this transport. Kestrel's socket
/// connections are not used, for two reasons. They read ahead, so after STARTTLS they could read the ClientHello as clear text. And they cannot shut down
/// sending while they go on receiving.
/// </summary>
public sealed class PortableTransport(TimeProvider? time = null) : IMailTransport
{
    // The maximum number of connections that wait to be accepted. After an outage, many clients connect at the same time. The kernel limits this number to
    // net.core.somaxconn, by default 4,096.
    private const int Backlog = 4_096;

    private readonly SpliceSweep _sweep = new(time ?? TimeProvider.System);

    public string Name => "portable";

    /// <summary>
    /// Listens on an endpoint. Throws <see cref="AddressInUseException"/> if the address is in use, and <see cref="SocketException"/> for other failures.
    /// </summary>
    public ValueTask<IConnectionListener> BindAsync(EndPoint endpoint, CancellationToken cancellationToken = default)
    {
        cancellationToken.ThrowIfCancellationRequested();
        var socket = new Socket(endpoint.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
        try
        {
            if (endpoint is IPEndPoint ip and not IPv6OnlyEndPoint && ip.Address.Equals(IPAddress.IPv6Any))
            {
                socket.DualMode = true;
            }

            socket.Bind(endpoint);
            socket.Listen(Backlog);
        }
        catch (SocketException exception) when (exception.SocketErrorCode == SocketError.AddressAlreadyInUse)
        {
            socket.Dispose();
            throw new AddressInUseException(exception.Message, exception);
        }
        catch
        {
            socket.Dispose();
            throw;
        }

        return ValueTask.FromResult<IConnectionListener>(new PortableListener(socket, Adopt));
    }

    /// <summary>Connects to an <see cref="IPEndPoint"/> or <see cref="DnsEndPoint"/>; throws <see cref="SocketException"/> if that fails.</summary>
    public async ValueTask<ConnectionContext> ConnectAsync(EndPoint endpoint, CancellationToken cancellationToken = default)
    {
        var socket = SourcedEndPoint.SocketFor(endpoint);
        try
        {
            await socket.ConnectAsync(endpoint, cancellationToken);
            return socket.Handle < DescriptorCeiling.Outgoing ? Adopt(socket) : throw new SocketException((int)SocketError.TooManyOpenSockets);
        }
        catch (SocketException exception) when (exception.SocketErrorCode == SocketError.NotConnected)
        {
            // The connection was made, but the peer reset it before we could read the peer's address.
            socket.Dispose();
            throw new SocketException((int)SocketError.ConnectionReset);
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    private MailConnection Adopt(Socket socket) => new(new SocketChannel(socket), _sweep);
}
