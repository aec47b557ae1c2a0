namespace MailProxy.Routing.Consul.Membership;

/// <summary>A running proxy, as Consul lists it.</summary>
/// <param name="Applied">The Consul index of the pins (routes of single users) that the proxy uses. The value may be a second old.</param>
/// <param name="Admin">The URL of the proxy's admin API, or null if the proxy has no admin API.</param>
public sealed record ProxyListing(string Node, string? Version, DateTimeOffset? Started, ulong Applied, Uri? Admin);
