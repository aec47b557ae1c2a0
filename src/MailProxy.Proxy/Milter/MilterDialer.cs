namespace MailProxy.Proxy.Milter;

internal static class MilterDialer
{
    /// <summary>Connects by TCP or a UNIX socket, without TLS. Throws <see cref="IOException"/> or <see cref="SocketException"/> if that fails.</summary>
    public static async ValueTask<Stream> ConnectAsync(EndPoint endPoint, CancellationToken cancellationToken)
    {
        if (endPoint is DnsEndPoint name)
        {
            return new NetworkStream(await Dialer.ConnectAsync(name.Host, name.Port, cancellationToken), ownsSocket: true);
        }

        var socket = endPoint is UnixDomainSocketEndPoint
            ? new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified)
            : new Socket(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        try
        {
            await socket.ConnectAsync(endPoint, cancellationToken);
            return new NetworkStream(socket, ownsSocket: true);
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }
}
