namespace MailProxy.Transport.Connections;

/// <summary>A peer's address, to which a transport connects from a given address of this machine.</summary>
public sealed class SourcedEndPoint(IPAddress source, IPAddress address, int port) : IPEndPoint(address, port)
{
    // With IP_BIND_ADDRESS_NO_PORT (ip(7)), connect chooses the port. bind would choose one that is free towards every peer, so all stores would share the
    // ports. The option applies to IPv6 sockets too.
    internal const int IpLevel = 0;
    internal const int BindWithoutPort = 24;

    public IPAddress Source => source;

    /// <summary>Makes a socket that is ready to connect to an endpoint of any kind.</summary>
    /// <exception cref="SocketException">This machine does not have the source address.</exception>
    public static Socket SocketFor(EndPoint endPoint)
    {
        ArgumentNullException.ThrowIfNull(endPoint);
        var socket = endPoint is DnsEndPoint
            ? new Socket(SocketType.Stream, ProtocolType.Tcp) : new Socket(endPoint.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
        try
        {
            if (endPoint is SourcedEndPoint sourced)
            {
                if (OperatingSystem.IsLinux())
                {
                    socket.SetRawSocketOption(IpLevel, BindWithoutPort, BitConverter.GetBytes(1));
                }

                socket.Bind(new IPEndPoint(sourced.Source, 0));
            }

            return socket;
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }
}
