namespace MailProxy.Transport.Connections;

/// <summary>Addresses of this machine from which connections are opened in turn. Each has about 28,000 ports for each address and port of a peer.</summary>
public sealed class SourceAddresses(IReadOnlyList<IPAddress> addresses)
{
    private readonly ILookup<AddressFamily, IPAddress> _byFamily = addresses.ToLookup(address => address.AddressFamily);
    private uint _turn;

    /// <summary>
    /// Connects from the next address. If it has no port left, or is not on this machine, the others are tried. Without an address of the peer's family, the
    /// system chooses one.
    /// </summary>
    /// <param name="connect">Connects to an endpoint, which may be a <see cref="SourcedEndPoint"/>.</param>
    public async ValueTask<T> ConnectAsync<T>(EndPoint peer, Func<EndPoint, CancellationToken, ValueTask<T>> connect, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(connect);
        if (peer is DnsEndPoint name)
        {
            var found = await Dns.GetHostAddressesAsync(name.Host, cancellationToken);
            peer = Array.Find(found, address => _byFamily.Contains(address.AddressFamily)) is { } first ? new IPEndPoint(first, name.Port) : peer;
        }

        if (peer is not IPEndPoint to || _byFamily[to.AddressFamily].ToArray() is not { Length: > 0 } sources)
        {
            return await connect(peer, cancellationToken);
        }

        var turn = Interlocked.Increment(ref _turn);
        for (var tried = 1; ; tried++)
        {
            try
            {
                return await connect(new SourcedEndPoint(sources[(turn + tried) % sources.Length], to.Address, to.Port), cancellationToken);
            }
            catch (SocketException exception) when (tried < sources.Length && exception.SocketErrorCode == SocketError.AddressNotAvailable)
            {
                continue;
            }
        }
    }
}
