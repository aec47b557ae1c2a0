namespace MailProxy.Transport.Connections;

/// <summary>
/// TCP keep-alive (RFC 9293 3.8.4), with the same times on every transport. A peer that has vanished is noticed 4 minutes after its last packet.
/// </summary>
/// <remarks>
/// TCP_USER_TIMEOUT is not used. It also ends a connection whose peer answers but does not read, and it replaces the count of probes (tcp(7)).
/// </remarks>
public static class TcpKeepAlive
{
    // NATs and firewalls forget idle connections, usually after 5 minutes or more, so the first probe must come before that.
    internal const int IdleSeconds = 120;

    // The last probe comes 105 s after the first, so a connection survives every shorter loss of packets.
    internal const int IntervalSeconds = 15;
    internal const int Probes = 8;

    /// <summary>Turns keep-alive on, and returns the socket. A listening socket passes the options on to the sockets that it accepts.</summary>
    public static Socket KeptAlive(this Socket socket)
    {
        ArgumentNullException.ThrowIfNull(socket);
        try
        {
            socket.SetSocketOption(SocketOptionLevel.Socket, SocketOptionName.KeepAlive, true);
            socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveTime, IdleSeconds);
            socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveInterval, IntervalSeconds);
            socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveRetryCount, Probes);
        }
        catch (SocketException)
        {
            // The connection is gone already, or the system lacks an option. The idle limits of the protocols still apply.
        }

        return socket;
    }

    /// <summary>
    /// Turns keep-alive on for an outgoing connection that is not spliced and may be silent for long. The Linux transport saves these system calls otherwise.
    /// </summary>
    public static ConnectionContext KeptAlive(this ConnectionContext connection)
    {
        if (connection is LinuxConnection linux)
        {
            linux.Run(static self => ((LinuxConnection)self!).Socket.KeepAlive(), linux);
        }

        return connection;
    }
}
