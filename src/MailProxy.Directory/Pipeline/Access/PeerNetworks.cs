namespace MailProxy.Directory.Pipeline.Access;

/// <summary>A list of networks from the settings, such as the networks of the load balancers.</summary>
public sealed class PeerNetworks(IEnumerable<string> networks)
{
    private readonly IPNetwork[] _networks =
        [.. networks.Select(
            static text => TryParse(text, out var network) ? network : throw new ArgumentException($"'{text}' is not a network.", nameof(networks)))];

    public IReadOnlyList<IPNetwork> All => _networks;

    public bool IsEmpty => _networks.Length == 0;

    public static IEnumerable<string> Validate(IReadOnlyList<string> networks, string path) => networks
        .Select((text, index) => TryParse(text, out _)
            ? null : $"{path}:{index}: '{text}' is not a network; write 192.0.2.0/24, 2001:db8::/64 or a single address.")
        .OfType<string>();

    /// <summary>Reads a network such as <c>192.0.2.0/24</c>, or a single address, which becomes a network of one address.</summary>
    internal static bool TryParse(string text, out IPNetwork network)
    {
        network = default;
        var slash = text.IndexOf('/', StringComparison.Ordinal);
        var written = slash < 0 ? text : text[..slash];

        // .NET parses "10" as 0.0.0.10 and "010.0.0.1" as 8.0.0.1, which is never intended. So an IPv4 address is accepted only in its canonical form.
        if (!IPAddress.TryParse(written, out var address) || (address.AddressFamily == AddressFamily.InterNetwork && address.ToString() != written))
        {
            return false;
        }

        if (slash >= 0)
        {
            return IPNetwork.TryParse(text, out network);
        }

        network = new IPNetwork(address, address.GetAddressBytes().Length * 8);
        return true;
    }

    /// <summary>
    /// Returns true if the address is in one of the networks. An IPv4 address that is written as IPv6 (<c>::ffff:192.0.2.7</c>) counts as IPv4.
    /// </summary>
    public bool Contains(IPEndPoint? peer)
    {
        if (peer is null)
        {
            return false;
        }

        var address = peer.Address.IsIPv4MappedToIPv6 ? peer.Address.MapToIPv4() : peer.Address;
        foreach (var network in _networks)
        {
            if (network.Contains(address))
            {
                return true;
            }
        }

        return false;
    }
}
