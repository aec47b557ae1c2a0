namespace MailProxy.Transport.Serving;

/// <summary>
/// The address <c>[::]</c> for IPv6 only. Normally a listener on <c>[::]</c> also accepts IPv4. This class is for the case that another listener already has an
/// IPv4 address with the same port.
/// </summary>
public sealed class IPv6OnlyEndPoint(int port) : IPEndPoint(IPAddress.IPv6Any, port)
{
    /// <summary>
    /// Returns the endpoint to which the listener must bind. If the configuration also has an IPv4 address with the same port, <c>[::]</c> becomes an
    /// IPv6OnlyEndPoint.
    /// </summary>
    /// <param name="all">All endpoints of the configuration, including <paramref name="endPoint"/>.</param>
    public static IPEndPoint Beside(IPEndPoint endPoint, IEnumerable<IPEndPoint> all)
    {
        ArgumentNullException.ThrowIfNull(endPoint);
        return endPoint.Port > 0 && endPoint.Address.Equals(IPAddress.IPv6Any)
            && all.Any(other => other.Port == endPoint.Port && other.AddressFamily == System.Net.Sockets.AddressFamily.InterNetwork)
                ? new IPv6OnlyEndPoint(endPoint.Port)
                : endPoint;
    }
}
