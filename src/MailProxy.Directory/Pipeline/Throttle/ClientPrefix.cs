namespace MailProxy.Directory.Pipeline.Throttle;

/// <summary>
/// The address under which wrong passwords are counted: an IPv4 address, or an IPv6 /64 network. The network counts as one client, because a subscriber gets at
/// least a /64 (RFC 6177) and can use any address in it.
/// </summary>
internal readonly record struct ClientPrefix(ulong Prefix, bool IsV6)
{
    /// <summary>Returns null on the in-memory transport, where clients have no address.</summary>
    public static ClientPrefix? Of(IPEndPoint? client)
    {
        if (client is null)
        {
            return null;
        }

        Span<byte> octets = stackalloc byte[16];
        var isV6 = client.AddressFamily == AddressFamily.InterNetworkV6 && !client.Address.IsIPv4MappedToIPv6;
        _ = client.Address.TryWriteBytes(octets, out var length);
        return isV6
            ? new ClientPrefix(BinaryPrimitives.ReadUInt64BigEndian(octets), true)
            : new ClientPrefix(BinaryPrimitives.ReadUInt32BigEndian(octets[(length - sizeof(uint))..]), false);
    }

    /// <summary>Returns the IPv4 address, or the IPv6 network as <c>2001:db8:1:2::/64</c>.</summary>
    public override string ToString()
    {
        Span<byte> octets = stackalloc byte[16];
        if (!IsV6)
        {
            BinaryPrimitives.WriteUInt32BigEndian(octets, (uint)Prefix);
            return new IPAddress(octets[..sizeof(uint)]).ToString();
        }

        octets.Clear();
        BinaryPrimitives.WriteUInt64BigEndian(octets, Prefix);
        return $"{new IPAddress(octets)}/64";
    }
}
