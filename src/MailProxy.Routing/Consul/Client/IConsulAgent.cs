namespace MailProxy.Routing.Consul.Client;

/// <summary>
/// The services of the local Consul agent. Services can be registered even while Consul has no quorum. The agent then passes the registration on to the Consul
/// servers later.
/// </summary>
public interface IConsulAgent
{
    /// <summary>Registers a service with its checks. Replaces the service if it exists.</summary>
    Task RegisterServiceAsync(ServiceDefinition service, CancellationToken cancellationToken);

    /// <summary>Removes a service. Does nothing if the service does not exist.</summary>
    Task DeregisterServiceAsync(string serviceId, CancellationToken cancellationToken);

    /// <summary>Reads a service of this agent, or returns null if the agent has no such service.</summary>
    Task<AgentService?> ServiceAsync(string serviceId, CancellationToken cancellationToken);

    /// <summary>
    /// Reports the state of a service to its TTL check. If the agent does not know the check, this method throws an exception with
    /// <see cref="ConsulFault.Permanent"/>. The service must then be registered again.
    /// </summary>
    Task UpdateCheckAsync(string checkId, CheckUpdate update, CancellationToken cancellationToken);
}
