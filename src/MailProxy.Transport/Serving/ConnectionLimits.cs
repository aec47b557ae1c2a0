namespace MailProxy.Transport.Serving;

/// <summary>
/// Connection limits that several servers share: one for the total, and one for each client network. Without limits, a flood of connections could use up all
/// descriptors. Refused connections are not counted.
/// </summary>
/// <param name="perNetwork">The maximum number of connections from one IPv4 address or IPv6 /64.</param>
public sealed class ConnectionLimits(int total, int perNetwork)
{
    private readonly BoundedCount _all = new(total);
    private volatile int _perNetwork = perNetwork;
    private readonly ConcurrentDictionary<ClientNetwork, int> _byNetwork = new();

    /// <summary>Changes the limits. Existing connections stay.</summary>
    public void Use(int nextTotal, int nextPerNetwork)
    {
        _all.Use(nextTotal);
        _perNetwork = nextPerNetwork;
    }

    /// <summary>The number of connections that are being served.</summary>
    public int Count => _all.Value;

    /// <summary>The number of client networks with at least one connection.</summary>
    public int Networks => _byNetwork.Count;

    /// <summary>
    /// Counts a connection, unless a limit is reached. If the result is not <see cref="LimitReached.None"/>, the connection is not counted and must be refused.
    /// </summary>
    /// <param name="isReplacement">True if another connection is ending to make way for this one.</param>
    internal LimitReached TryEnter(EndPoint? client, bool isReplacement = false)
    {
        if (isReplacement)
        {
            _all.Replace();
        }
        else if (!_all.TryEnter())
        {
            return LimitReached.Total;
        }

        if (ClientNetwork.Of(client) is { } network && !TryEnter(network))
        {
            _all.Leave();
            return LimitReached.Network;
        }

        return LimitReached.None;
    }

    /// <summary>
    /// Moves a connection from one client network's count to another's: from the network of <paramref name="before"/> to that of <paramref name="after"/>.
    /// Returns false and changes nothing if the new network has reached its limit. An endpoint that is null or has no IP address counts only in the total.
    /// </summary>
    internal bool TryExchange(EndPoint? before, EndPoint? after)
    {
        var (from, to) = (ClientNetwork.Of(before), ClientNetwork.Of(after));
        if (to is { } entered && to != from && !TryEnter(entered))
        {
            return false;
        }

        if (from is { } left && to != from)
        {
            Leave(left);
        }

        return true;
    }

    /// <summary>Stops counting a connection. <paramref name="client"/> must be the endpoint for which the connection was counted.</summary>
    internal void Leave(EndPoint? client)
    {
        if (ClientNetwork.Of(client) is { } network)
        {
            Leave(network);
        }

        // The total is reduced last. So when the total is zero, the counts of all networks are already zero.
        _all.Leave();
    }

    private void Leave(ClientNetwork network)
    {
        while (_byNetwork.TryGetValue(network, out var count))
        {
            // A network without connections has no entry, because the table would otherwise grow with every address that ever connected.
            if (count == 1 ? _byNetwork.TryRemove(new(network, 1)) : _byNetwork.TryUpdate(network, count - 1, count))
            {
                return;
            }
        }
    }

    private bool TryEnter(ClientNetwork network)
    {
        while (true)
        {
            if (!_byNetwork.TryGetValue(network, out var count))
            {
                if (_byNetwork.TryAdd(network, 1))
                {
                    return true;
                }
            }
            else if (count >= _perNetwork)
            {
                return false;
            }
            else if (_byNetwork.TryUpdate(network, count + 1, count))
            {
                return true;
            }
        }
    }
}

/// <summary>The limit that a new connection would exceed, or <see cref="None"/>.</summary>
public enum LimitReached
{
    /// <summary>No limit was reached, and the connection is served.</summary>
    None,

    /// <summary>The limit of a listener.</summary>
    Listener,

    /// <summary>The limit of all listeners together.</summary>
    Total,

    /// <summary>The limit of a client network: an IPv4 address or an IPv6 /64.</summary>
    Network,
}
