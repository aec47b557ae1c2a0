namespace MailProxy.Routing.Consul.Membership;

/// <summary>A proxy that may serve users, as Consul lists it.</summary>
/// <param name="Applied">
/// The version of the pins that the proxy uses, as a Consul index. A pin is a key that assigns one user to a store. The value may be a second old.
/// </param>
/// <param name="Admin">The URL of the proxy's admin API, or null if the proxy has no admin API.</param>
public sealed record ProxyListing(string Node, string? Version, DateTimeOffset? Started, ulong Applied, Uri? Admin)
{
    /// <summary>True if the proxy has no session in Consul. It has died, or it serves users with routes that get older.</summary>
    public bool HasLostConsul { get; init; }

    /// <summary>True for a node without listeners for users, such as an operations node.</summary>
    [JsonIgnore]
    public bool ServesNobody { get; init; }
}

/// <summary>A node that has stopped in order, and that nobody has forgotten. Nothing waits for it.</summary>
public sealed record StoppedProxy(string Node, DateTimeOffset Since, bool HasFailedToStart);
