using System.Net.Sockets;
using MailProxy.Transport;
using MailProxy.Transport.Serving;

namespace MailProxy.Http;

/// <summary>Checks that ports are free, but does not listen on them, so that no client can connect before the node is ready.</summary>
public static class PortTrial
{
    /// <summary>Binds each port for a moment. Port 0 is skipped, because the system chooses a free port for it.</summary>
    /// <exception cref="ListenFailedException">A port is in use, or the process has no right to use it.</exception>
    public static void Require(IReadOnlyCollection<IPEndPoint> endPoints)
    {
        foreach (var endPoint in endPoints.Where(endPoint => endPoint.Port > 0).Select(endPoint => IPv6OnlyEndPoint.Beside(endPoint, endPoints)))
        {
            try
            {
                using var socket = new Socket(endPoint.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
                if (endPoint.Address.Equals(IPAddress.IPv6Any) && endPoint is not IPv6OnlyEndPoint)
                {
                    socket.DualMode = true;
                }

                socket.Bind(endPoint);
            }
            catch (SocketException exception)
            {
                throw new ListenFailedException(endPoint, exception);
            }
        }
    }
}
