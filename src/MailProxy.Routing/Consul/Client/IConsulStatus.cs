namespace MailProxy.Routing.Consul.Client;

public interface IConsulStatus
{
    /// <summary>Returns the Raft address of the leader, or an empty text if there is no leader.</summary>
    Task<string> LeaderAsync(CancellationToken cancellationToken);

    /// <summary>Lists the Raft addresses of the Consul servers.</summary>
    Task<IReadOnlyList<string>> PeersAsync(CancellationToken cancellationToken);

    /// <summary>Returns the servers' <c>bootstrap_expect</c>, or 0 if they have none.</summary>
    Task<int> ExpectedServersAsync(CancellationToken cancellationToken);
}
