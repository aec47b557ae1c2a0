using System.Net.NetworkInformation;

namespace MailProxy.Proxy.Login.Connect;

/// <summary>
/// The addresses that this node listens on. If the node used one of its own addresses as a store, it would forward sessions to itself in a loop.
/// </summary>
internal sealed class OwnListeners
{
    private volatile EndPoint[] _others = [];
    private volatile IPEndPoint[] _bound = [];
    private IReadOnlyCollection<IPAddress> _ownAddresses = [];

    public void Set(IReadOnlyList<EndPoint> bound)
    {
        _ownAddresses = NetworkInterface.GetAllNetworkInterfaces()
            .SelectMany(network => network.GetIPProperties().UnicastAddresses)
            .Select(unicast => unicast.Address)
            .ToHashSet();
        _others = [.. bound.Where(endPoint => endPoint is not IPEndPoint)];
        _bound = [.. bound.OfType<IPEndPoint>()];
    }

    public bool Contains(EndPoint target)
    {
        if (target is not IPEndPoint dialled)
        {
            return Array.IndexOf(_others, target) >= 0;
        }

        foreach (var own in _bound)
        {
            // Every login runs this loop, so it first compares the port, which nearly always differs.
            if (own.Port == dialled.Port
                && (own.Address.Equals(dialled.Address)
                    || ((own.Address.Equals(IPAddress.Any) || own.Address.Equals(IPAddress.IPv6Any))
                        && (IPAddress.IsLoopback(dialled.Address) || _ownAddresses.Contains(dialled.Address)))))
            {
                return true;
            }
        }

        return false;
    }
}
