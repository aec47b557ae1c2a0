namespace MailProxy.Operations.Admin;

/// <summary>The state of a node: the answer to <c>GET /v1/node</c>, and to requests that begin or end a drain.</summary>
/// <param name="State">
/// <c>serving</c>, <c>refusing</c>, <c>ending</c>, <c>drained</c> or <c>stopping</c>. In the state <c>refusing</c>, <c>/readyz</c> says not ready, but the node
/// still accepts connections. In the state <c>ending</c>, the node accepts no new sessions and ends the open ones.
/// </param>
/// <param name="IsReady">True if <c>/readyz</c> says that the node is ready.</param>
/// <param name="Sessions">Number of connections to all mail listeners.</param>
/// <param name="Spliced">Number of sessions that are logged in and connected to a store.</param>
/// <param name="ByStore">Number of logged-in sessions for each store.</param>
/// <param name="SecondsLeft">Seconds until a drain ends the last sessions; null if the node is not draining.</param>
public sealed record AdminNode(
    string Name, string Version, string State, bool IsReady, IReadOnlyList<AdminCheck> Checks, int Sessions, int Spliced,
    IReadOnlyDictionary<string, int> ByStore, double? SecondsLeft)
{
    /// <summary>
    /// Number of sessions at each server, for stores that have several servers. Each key has the form <c>STORE SERVER</c>.
    /// </summary>
    public IReadOnlyDictionary<string, int> ByServer { get; init; } = new Dictionary<string, int>();

    /// <summary>
    /// The store addresses that this node avoids, because the node's own connections to these addresses failed.
    /// </summary>
    public IReadOnlyList<AdminDownAddress> Down { get; init; } = [];
}

/// <summary>A store address that a node avoids, because connections to this address failed.</summary>
/// <param name="Service"><c>imap</c>, <c>lmtp</c> ...</param>
/// <param name="Address">Host and port.</param>
/// <param name="Since">The time at which the node began to avoid the address.</param>
/// <param name="Reason">The reason why the last connection failed.</param>
public sealed record AdminDownAddress(string Store, string Service, string Address, DateTimeOffset Since, string Reason);

/// <param name="Name">The check's name in <c>/readyz?verbose</c>.</param>
/// <param name="Problem">The reason why the node is not ready; null if the check succeeded.</param>
/// <param name="Detail">A message for the operator about a check that succeeded; null if there is none.</param>
/// <param name="NeedsCare">True if <c>Detail</c> describes a problem that the operator has to correct.</param>
public sealed record AdminCheck(string Name, string? Problem, string? Detail, bool NeedsCare = false);
