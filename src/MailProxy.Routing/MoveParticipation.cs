namespace MailProxy.Routing;

/// <summary>The entry with which a proxy is listed in Consul. This entry is needed to move users, and for operators' commands.</summary>
/// <param name="NodeId">The name of the proxy's node, which is unique in the cluster.</param>
/// <param name="Admin">The URL of the proxy's admin API, or null if the proxy has no admin API.</param>
public sealed record MoveParticipation(string NodeId, string Version, string? Admin = null)
{
    /// <summary>Names who has started the proxy, and may say that it is gone. Null if only an operator may.</summary>
    public string? Group { get; init; }

    /// <summary>Tells whether the proxy reads the users from a copy on its own machine. Null if it never does.</summary>
    public Func<bool>? HasOwnUsers { get; init; }

    /// <summary>Returns false for a node without listeners for users. Once it has returned true, it must do so for ever.</summary>
    public Func<bool> ServesUsers { get; init; } = () => true;

    /// <summary>Is asked when the node stops.</summary>
    public Func<ProxyDeparture> Departure { get; init; } = () => ProxyDeparture.ForGood;
}

public enum ProxyDeparture
{
    /// <summary>The node is expected back, so <c>status</c> warns if it stays away.</summary>
    ForAWhile,
    FailedToStart,
    ForGood,
}
