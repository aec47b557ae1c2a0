namespace MailProxy.Operations.Admin;

/// <summary>
/// The answer to <c>GET /v1/cluster</c>: the proxies and stores that a node has cached from Consul. Operators' commands use these lists while Consul does not
/// answer.
/// </summary>
/// <param name="Proxies">The proxies in Consul's last list; empty if the node has no list yet or does not use Consul.</param>
/// <param name="Seconds">Seconds since Consul last confirmed these lists.</param>
public sealed record AdminCluster(string Node, IReadOnlyList<AdminProxy> Proxies, IReadOnlyList<AdminStore> Stores, double Seconds);

/// <summary>A proxy as Consul listed it.</summary>
/// <param name="Applied">
/// The proxy has applied all changes to pins up to this Consul index. A pin is an entry in Consul that assigns a user to a mail store.
/// </param>
/// <param name="Admin">URL of the proxy's admin API; null if it has none.</param>
public sealed record AdminProxy(string Node, string? Version, DateTimeOffset? Started, ulong Applied, Uri? Admin);

/// <summary>A mail store and its state, as one node sees them.</summary>
/// <param name="Address">Host names or IP addresses, separated by commas.</param>
/// <param name="Ports">Port numbers by service, such as <c>imap</c>.</param>
/// <param name="State"><c>online</c>, <c>draining</c> or <c>offline</c>. The state depends on Consul's checks, and on the state that an operator has
/// set.</param>
/// <param name="Detail">The reason for the state, or empty.</param>
public sealed record AdminStore(string Id, string Address, IReadOnlyDictionary<string, int> Ports, string State, string Detail);
