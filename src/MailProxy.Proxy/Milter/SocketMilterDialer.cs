namespace MailProxy.Proxy.Milter;

internal sealed class SocketMilterDialer : IMilterDialer
{
    public async ValueTask<Stream> ConnectAsync(EndPoint endPoint, CancellationToken cancellationToken)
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
