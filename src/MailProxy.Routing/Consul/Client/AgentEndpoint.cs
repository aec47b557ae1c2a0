namespace MailProxy.Routing.Consul.Client;

/// <summary>
/// The services of the local Consul agent. Services can be registered even while Consul has no quorum. The agent then passes the registration on to the Consul
/// servers later.
/// </summary>
public sealed class AgentEndpoint(ConsulHttp http)
{
    /// <summary>Registers a service with its checks. Replaces the service if it exists.</summary>
    public async Task RegisterServiceAsync(ServiceDefinition service, CancellationToken cancellationToken)
    {
        var body = JsonSerializer.SerializeToUtf8Bytes(service, ConsulJson.Default.ServiceDefinition);

        // Without this parameter, the checks of an earlier registration would stay active.
        (await http.SendAsync(HttpMethod.Put, "agent/service/register", "replace-existing-checks=true", body, cancellationToken)).Require();
    }

    /// <summary>Removes a service. Does nothing if the service does not exist.</summary>
    public async Task DeregisterServiceAsync(string serviceId, CancellationToken cancellationToken)
    {
        var reply = await http.SendAsync(HttpMethod.Put, "agent/service/deregister/" + ConsulKey.Escape(serviceId), "", null, cancellationToken);

        // If the service does not exist, Consul answers 404. Consul 1.10 answers 500 with the text "Unknown service".
        if (reply.IsSuccess)
        {
            return;
        }

        var error = reply.Error();
        if (!ConsulFaults.IsUnknownService(error.Message))
        {
            throw error;
        }
    }

    /// <summary>Reads a service of this agent, or returns null if the agent has no such service.</summary>
    public async Task<AgentService?> ServiceAsync(string serviceId, CancellationToken cancellationToken)
    {
        var reply = await http.SendAsync(HttpMethod.Get, "agent/service/" + ConsulKey.Escape(serviceId), "", null, cancellationToken);
        return reply.RequireOrNotFound()?.Json(ConsulJson.Default.AgentService);
    }

    /// <summary>
    /// Reports the state of a service to its TTL check. If the agent does not know the check, this method throws an exception with
    /// <see cref="ConsulFault.Permanent"/>. The service must then be registered again.
    /// </summary>
    public async Task UpdateCheckAsync(string checkId, CheckUpdate update, CancellationToken cancellationToken)
    {
        var body = JsonSerializer.SerializeToUtf8Bytes(update, ConsulJson.Default.CheckUpdate);
        (await http.SendAsync(HttpMethod.Put, "agent/check/update/" + ConsulKey.Escape(checkId), "", body, cancellationToken)).Require();
    }
}
