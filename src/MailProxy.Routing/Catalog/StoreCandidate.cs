namespace MailProxy.Routing.Catalog;

/// <summary>One of a store's network addresses. All addresses of a store lead to the same mailboxes.</summary>
public sealed class StoreCandidate
{
    private static readonly int Services = Enum.GetValues<StoreService>().Length;

    private readonly EndpointHealth?[] _endpoints = new EndpointHealth?[Services];

    public StoreCandidate(
        string address, FrozenDictionary<StoreService, int> ports, StoreHealth health, int weight = 1, bool isOut = false, string detail = "",
        string server = "")
    {
        (Address, Ports, Weight, IsOut, Detail, Server) = (address, ports, weight, isOut, detail, server);
        foreach (var (service, port) in ports)
        {
            _endpoints[(int)service] = health.Of(address, port);
        }
    }

    public string Address { get; }

    /// <summary>The name of the server's node in Consul, or empty if the address comes from the configuration.</summary>
    public string Server { get; }

    public FrozenDictionary<StoreService, int> Ports { get; }

    /// <summary>The address's share of the store's users. An address with share 0 is used only if no other address can be reached.</summary>
    public int Weight { get; }

    /// <summary>True if the address must not be used, because Consul reports a critical check or maintenance mode for it.</summary>
    public bool IsOut { get; }

    /// <summary>An explanation from the address's checks in Consul, or an empty text.</summary>
    public string Detail { get; }

    /// <summary>True if the server is registered with the role standby.</summary>
    public bool IsStandby { get; init; }

    public CheckResults Checks { get; init; } = CheckResults.None;

    public StoreUpkeep Upkeep { get; init; } = StoreUpkeep.None;

    internal IEnumerable<EndpointHealth> Endpoints => _endpoints.OfType<EndpointHealth>();

    /// <summary>The health of the port for a service, or null if the address does not offer the service.</summary>
    public EndpointHealth? For(StoreService service) => _endpoints[(int)service];

    /// <summary>True if a session may connect to this address for a service.</summary>
    public bool MayDial(StoreService service) => !IsOut && _endpoints[(int)service] is { IsDown: false };

    /// <summary>
    /// Returns true if this login is chosen to test the address. The caller must then try the address. Such tests are made only while the address is marked as
    /// down for not answering logins.
    /// </summary>
    internal bool TakeTrial(StoreService service, string key, bool isOnlyWay) =>
        !IsOut && _endpoints[(int)service] is { } endpoint && endpoint.TakeTrial(key, isOnlyWay);

    /// <summary>
    /// Returns this address, marked as usable even if its checks in Consul are critical. The users who are assigned to this server still need the address. No
    /// other server is allowed to serve them until the proxies have reassigned them.
    /// </summary>
    internal StoreCandidate Usable(StoreHealth health) =>
        IsOut ? new(Address, Ports, health, Weight, isOut: false, Detail, Server) { Upkeep = Upkeep, Checks = Checks, IsStandby = IsStandby } : this;

    internal bool IsSameMachine(StoreCandidate other) =>
        Address == other.Address && Ports.Any(port => other.Ports.TryGetValue(port.Key, out var known) && known == port.Value);

    internal static bool Same(StoreCandidate left, StoreCandidate right) =>
        left.Address == right.Address && left.Server == right.Server && left.Weight == right.Weight && left.IsOut == right.IsOut && left.Detail == right.Detail
        && left.Upkeep == right.Upkeep && left.Checks == right.Checks && left.IsStandby == right.IsStandby && left.Ports.Count == right.Ports.Count
        && left.Ports.All(p => right.Ports.TryGetValue(p.Key, out var port) && port == p.Value);
}
