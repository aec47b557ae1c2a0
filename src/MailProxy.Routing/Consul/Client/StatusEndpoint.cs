namespace MailProxy.Routing.Consul.Client;

/// <summary>Consul's HTTP endpoint <c>/v1/status</c>, and what the agent knows of the servers.</summary>
public sealed class StatusEndpoint(ConsulHttp http)
{
    /// <summary>Returns the Raft address of the leader, or an empty text if there is no leader.</summary>
    public async Task<string> LeaderAsync(CancellationToken cancellationToken) =>
        (await http.SendAsync(HttpMethod.Get, "status/leader", "", null, cancellationToken)).Require().Json(ConsulJson.Default.String);

    /// <summary>Lists the Raft addresses of the Consul servers.</summary>
    public async Task<IReadOnlyList<string>> PeersAsync(CancellationToken cancellationToken) =>
        (await http.SendAsync(HttpMethod.Get, "status/peers", "", null, cancellationToken)).Require().Json(ConsulJson.Default.ListString);

    /// <summary>Returns the servers' <c>bootstrap_expect</c>, or 0 if they have none.</summary>
    public async Task<int> ExpectedServersAsync(CancellationToken cancellationToken)
    {
        var reply = await http.SendAsync(HttpMethod.Get, "agent/members", "", null, cancellationToken);
        var members = reply.Require().Json(ConsulJson.Default.ListAgentMember);
        return members.Where(member => member.Status == AgentMember.Alive)
            .Select(member => int.TryParse(member.Tags?.GetValueOrDefault("expect"), out var expected) ? expected : 0).DefaultIfEmpty().Max();
    }
}
