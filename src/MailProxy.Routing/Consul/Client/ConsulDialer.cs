using System.Net;
using System.Net.Sockets;

namespace MailProxy.Routing.Consul.Client;

/// <summary>Opens TCP connections to Consul, whose name may have the addresses of several servers.</summary>
internal sealed class ConsulDialer
{
    // A blocking query is silent by nature, so only TCP can find that its server's machine has vanished. This takes 5 s.
    private const int IdleSeconds = 2;
    private const int Probes = 3;

    // tcp(7): TCP_USER_TIMEOUT, in milliseconds. No keep-alive is sent while a request is not acknowledged.
    private const int UserTimeoutOption = 18;
    private const int UserTimeout = (IdleSeconds + Probes) * 1_000;

    private volatile IPAddress? _last;

    public async ValueTask<Stream> ConnectAsync(SocketsHttpConnectionContext context, CancellationToken stop)
    {
        // Services and checks belong to one agent, so all connections go to the same one as long as it answers.
        var last = _last;
        var addresses = await HostResolver.Shared.ResolveAsync(context.DnsEndPoint.Host, stop);
        var lastFirst = addresses.OrderByDescending(address => address.Equals(last)).ToList();
        var socket = await Dialer.FirstAsync(lastFirst, context.DnsEndPoint.Port, Dialer.OpenAsync, stop);
        var stream = new NetworkStream(socket, ownsSocket: true);
        var peer = ((IPEndPoint)socket.RemoteEndPoint!).Address;
        peer = peer.IsIPv4MappedToIPv6 ? peer.MapToIPv4() : peer;
        _last = peer;
        if (!IPAddress.IsLoopback(peer))
        {
            WatchPeer(socket);
        }

        return stream;
    }

    private static void WatchPeer(Socket socket)
    {
        socket.SetSocketOption(SocketOptionLevel.Socket, SocketOptionName.KeepAlive, true);
        socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveTime, IdleSeconds);
        socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveInterval, 1);
        socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveRetryCount, Probes);
        if (OperatingSystem.IsLinux())
        {
            socket.SetRawSocketOption((int)SocketOptionLevel.Tcp, UserTimeoutOption, BitConverter.GetBytes(UserTimeout));
        }
    }
}
