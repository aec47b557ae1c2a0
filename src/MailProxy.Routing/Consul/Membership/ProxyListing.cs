namespace MailProxy.Routing.Consul.Membership;

/// <summary>A running proxy, as Consul lists it.</summary>
/// <param name="Applied">
/// The version of the pins that the proxy uses, as a Consul index. A pin is a key that assigns one user to a store. The value may be a second old.
/// </param>
/// <param name="Admin">The URL of the proxy's admin API, or null if the proxy has no admin API.</param>
public sealed record ProxyListing(string Node, string? Version, DateTimeOffset? Started, ulong Applied, Uri? Admin);
