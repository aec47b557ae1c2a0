namespace MailProxy.Routing.Consul.Client;

/// <summary>Consul's HTTP endpoint <c>/v1/health</c>.</summary>
internal sealed class HealthEndpoint(ConsulHttp http) : IConsulHealth
{
    public async Task<ConsulAnswer<IReadOnlyList<ServiceHealth>>> ServiceAsync(string name, ConsulQuery query, CancellationToken cancellationToken)
    {
        var reply = await http.ReadAsync("health/service/" + ConsulKey.Escape(name), "", query, cancellationToken);
        var found = reply.Require().Json(ConsulJson.Default.ListServiceHealth);
        return new ConsulAnswer<IReadOnlyList<ServiceHealth>>(found, reply.Index, found.Count != 0, reply.KnownLeader) { IsFiltered = reply.IsFiltered };
    }

    public async Task<IReadOnlyList<HealthCheck>> NodeAsync(string node, CancellationToken cancellationToken)
    {
        var reply = await http.ReadAsync("health/node/" + ConsulKey.Escape(node), "", default, cancellationToken);
        return reply.RequireOrNotFound()?.Json(ConsulJson.Default.ListHealthCheck) ?? [];
    }
}
