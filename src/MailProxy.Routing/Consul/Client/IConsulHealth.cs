namespace MailProxy.Routing.Consul.Client;

public interface IConsulHealth
{
    /// <summary>Lists all instances of a service, healthy or not. If the ACL forbids reading the service, the list is empty, and there is no error.</summary>
    Task<ConsulAnswer<IReadOnlyList<ServiceHealth>>> ServiceAsync(string name, ConsulQuery query, CancellationToken cancellationToken);

    /// <summary>Lists the checks of a node. The list is empty if there is no such node.</summary>
    Task<IReadOnlyList<HealthCheck>> NodeAsync(string node, CancellationToken cancellationToken);
}
