namespace MailProxy.Routing.Health;

/// <summary>
/// The health of a store, according to this proxy's own connections. This object keeps the health of each address. It also knows whether logins must be limited
/// after an outage.
/// </summary>
public sealed class StoreHealth
{
    private readonly Dictionary<(string Address, int Port), EndpointHealth> _endpoints = [];
    private readonly Dictionary<string, ReturnRamp> _serverRamps = new(StringComparer.Ordinal);
    private readonly Lock _gate = new();
    private volatile ReturnRamp? _ramp;
    private volatile bool _isBack;

    /// <summary>
    /// True from the moment when users can change servers within the store. Sessions that began before see it here, because their route does not change.
    /// </summary>
    public bool HasPlaces { get => Volatile.Read(ref field); internal set => Volatile.Write(ref field, value); }

    public StoreListing Listing { get; } = new();

    /// <summary>True if logins need not wait, because the store has not been down lately.</summary>
    public bool IsCalm => !_isBack && _ramp is null;

    /// <summary>The number of logins that are waiting for their turn, because logins are limited after an outage.</summary>
    public int Waiting
    {
        get
        {
            lock (_gate)
            {
                return (_ramp?.Waiting ?? 0) + _serverRamps.Values.Sum(ramp => ramp.Waiting);
            }
        }
    }

    /// <summary>
    /// Records that the store works again after an outage. From the next login on, the number of simultaneous logins is limited for some seconds.
    /// </summary>
    public void MarkBack() => _isBack = true;

    /// <summary>Returns the health of an address and port. For the same address and port, the result is always the same object.</summary>
    internal EndpointHealth Of(string address, int port)
    {
        lock (_gate)
        {
            if (!_endpoints.TryGetValue((address, port), out var endpoint))
            {
                _endpoints[(address, port)] = endpoint = new EndpointHealth(address, port);
            }

            endpoint.IsRetired = false;
            return endpoint;
        }
    }

    /// <summary>Forgets all addresses that are not in this list.</summary>
    internal void Keep(IEnumerable<EndpointHealth> named)
    {
        var kept = named.ToHashSet();
        lock (_gate)
        {
            foreach (var (key, endpoint) in _endpoints.Where(entry => !kept.Contains(entry.Value)).ToList())
            {
                endpoint.IsRetired = true;
                _endpoints.Remove(key);
            }
        }
    }

    /// <summary>
    /// Returns the limiter for simultaneous logins at this store, or null if logins are not limited. If the store has just come back, a new limit begins.
    /// </summary>
    internal ReturnRamp? Ramp(Func<StoreHealth, ReturnRamp> begin)
    {
        if (!_isBack)
        {
            return _ramp;
        }

        lock (_gate)
        {
            if (_isBack)
            {
                // The limit from the previous outage may still be active, if the store went down again while its users were returning. That limit ends here.
                _ramp?.End();
                _ramp = begin(this);
                _isBack = false;
            }

            return _ramp;
        }
    }

    /// <summary>Returns the limit for logins at a server that takes over the users of a dead server.</summary>
    internal ReturnRamp RampOf(string server, Func<StoreHealth, ReturnRamp> begin)
    {
        lock (_gate)
        {
            return _serverRamps.TryGetValue(server, out var ramp) ? ramp : _serverRamps[server] = begin(this);
        }
    }

    /// <summary>Removes a limit, so that new logins need not wait.</summary>
    internal void Calm(ReturnRamp ramp)
    {
        lock (_gate)
        {
            foreach (var (server, _) in _serverRamps.Where(entry => entry.Value == ramp).ToList())
            {
                _serverRamps.Remove(server);
            }

            if (_ramp == ramp)
            {
                _ramp = null;
            }
        }
    }
}
