using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;

namespace MailProxy.Routing.Consul.Registration;

/// <summary>
/// Connects to a port and waits for a greeting or an answer to a TLS handshake. An accepted connection alone proves nothing: load balancers and container hosts
/// also accept connections for servers that are gone.
/// </summary>
/// <param name="own">The addresses on which this process listens.</param>
internal sealed class GreetingProbe(IReadOnlyCollection<IPEndPoint> own, TimeSpan? patience = null) : IGreetingProbe
{
    // The timeout for an answer. It is short, because the probe delays the start of this store. Even a busy store answers sooner.
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(2);

    public async Task<bool> AnswersAsync(string host, int port, bool isTls, CancellationToken cancellationToken)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(patience ?? Patience);
        try
        {
            using var socket = await Dialer.ConnectAsync(host, port, limit.Token);
            if (IsOwn((IPEndPoint)socket.LocalEndPoint!, (IPEndPoint)socket.RemoteEndPoint!))
            {
                return false;
            }

            await using var stream = new NetworkStream(socket);
            return isTls ? await AnswersTlsAsync(stream, host, limit.Token) : await stream.ReadAsync(new byte[1], limit.Token) > 0;
        }
        catch (Exception exception)
            when (exception is SocketException or IOException || (exception is OperationCanceledException && !cancellationToken.IsCancellationRequested))
        {
            return false;
        }
    }

    // Every certificate is refused, because the connection is not used after the handshake. Any answer to the handshake proves that a server runs there.
    private static async Task<bool> AnswersTlsAsync(NetworkStream stream, string host, CancellationToken cancellationToken)
    {
        await using var secure = new SslStream(stream);
        try
        {
            await secure.AuthenticateAsClientAsync(
                new SslClientAuthenticationOptions { TargetHost = host, RemoteCertificateValidationCallback = (_, _, _, _) => false }, cancellationToken);
        }
        catch (AuthenticationException)
        {
            return true;
        }

        return true;
    }

    // Returns true if the connection leads to this process itself. The peer must be on this machine, at an address and port on which this process listens.
    private bool IsOwn(IPEndPoint here, IPEndPoint there)
    {
        var address = Plain(there.Address);
        var isLocal = address.Equals(Plain(here.Address)) || IPAddress.IsLoopback(address);
        return isLocal && own.Any(mine => mine.Port == there.Port
            && (mine.Address.Equals(IPAddress.Any) || mine.Address.Equals(IPAddress.IPv6Any) || Plain(mine.Address).Equals(address)));
    }

    private static IPAddress Plain(IPAddress address) => address.IsIPv4MappedToIPv6 ? address.MapToIPv4() : address;
}
