namespace MailProxy.Transport.Serving;

/// <summary>
/// One IPv4 address, or one IPv6 /64 (RFC 6177). All connections from such a network share a limit, because they probably come from one client. A dual-stack
/// listener reports IPv4 addresses mapped into IPv6 (RFC 4291 2.5.5.2). Mapped addresses count as IPv4. Otherwise all IPv4 clients would share one limit,
/// because all mapped addresses are in the same /64.
/// </summary>
/// <param name="Prefix">The IPv4 address, or the first 64 bits of the IPv6 address.</param>
public readonly record struct ClientNetwork(ulong Prefix, bool IsV6)
{
    /// <summary>Returns the network of a client; null if the client has no IP address, as with the memory transport.</summary>
    public static ClientNetwork? Of(EndPoint? client)
    {
        if (client is not IPEndPoint { Address: var address })
        {
            return null;
        }

        Span<byte> octets = stackalloc byte[16];
        if (address.AddressFamily == AddressFamily.InterNetworkV6 && !address.IsIPv4MappedToIPv6)
        {
            _ = address.TryWriteBytes(octets, out _);
            return new ClientNetwork(BinaryPrimitives.ReadUInt64BigEndian(octets), IsV6: true);
        }

        _ = address.TryWriteBytes(octets, out var length);
        return new ClientNetwork(BinaryPrimitives.ReadUInt32BigEndian(octets[(length - sizeof(uint))..]), IsV6: false);
    }
}
