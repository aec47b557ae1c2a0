namespace MailProxy.Directory.Pipeline.Access;

/// <summary>The content of a file of blocked networks. A line has one address or network, and perhaps a comment after <c>#</c> or <c>;</c>.</summary>
public sealed class BlockList
{
    private const int MappedPrefix = 96;

    private readonly NetworkTable<uint> _v4 = new();
    private readonly NetworkTable<UInt128> _v6 = new();

    public BlockList(IEnumerable<string> lines)
    {
        foreach (var (index, line) in lines.Index())
        {
            var comment = line.AsSpan().IndexOfAny('#', ';');
            if (line[..(comment < 0 ? line.Length : comment)].Trim() is { Length: > 0 } entry && Add(entry, index + 1) is { } problem)
            {
                Skipped.Add(index + 1, entry, problem);
            }
        }

        _v4.Complete();
        _v6.Complete();
    }

    public static BlockList Empty { get; } = new([]);

    /// <summary>The number of lines that are used.</summary>
    public int Count { get; private set; }

    public SkippedLines Skipped { get; } = new();

    /// <summary>Returns the widest network that has this address, and the number of its line.</summary>
    public (IPNetwork Network, int Line)? Find(IPAddress address)
    {
        address = address.IsIPv4MappedToIPv6 ? address.MapToIPv4() : address;
        return address.AddressFamily == AddressFamily.InterNetwork ? _v4.Find(address) : _v6.Find(address);
    }

    private string? Add(string entry, int line)
    {
        if (!PeerNetworks.TryParse(entry, out var network))
        {
            return "is no address, and no network such as 192.0.2.0/24";
        }

        // 192.0.2.0/2 is rather a line that was cut off than the wish to block a quarter of all addresses.
        var slash = entry.IndexOf('/', StringComparison.Ordinal);
        if (slash >= 0 && !network.BaseAddress.Equals(IPAddress.Parse(entry.AsSpan(0, slash))))
        {
            return $"is not the first address of its network, {network}";
        }

        if (network.BaseAddress.IsIPv4MappedToIPv6)
        {
            network = new IPNetwork(network.BaseAddress.MapToIPv4(), network.PrefixLength - MappedPrefix);
        }

        if (network.BaseAddress.AddressFamily == AddressFamily.InterNetwork)
        {
            _v4.Add(network, line);
        }
        else
        {
            _v6.Add(network, line);
        }

        Count++;
        return null;
    }
}
