using System.Net;
using System.Net.Sockets;

namespace MailProxy.Runtime;

/// <summary>For whom a request waits in a <see cref="TurnQueue"/>.</summary>
/// <param name="User">Null if the request has no user. It then counts only for its address.</param>
/// <param name="Address">The client's address. All requests without one count as one client.</param>
public readonly record struct Asker(string? User, IPAddress? Address)
{
    /// <summary>The IPv4 address, or the IPv6 /64, in which a subscriber can use any address (RFC 6177).</summary>
    internal IPAddress Network()
    {
        if (Address is not { AddressFamily: AddressFamily.InterNetworkV6 })
        {
            return Address ?? IPAddress.None;
        }

        if (Address.IsIPv4MappedToIPv6)
        {
            return Address.MapToIPv4();
        }

        var octets = Address.GetAddressBytes();
        octets.AsSpan(8).Clear();
        return new IPAddress(octets);
    }
}
