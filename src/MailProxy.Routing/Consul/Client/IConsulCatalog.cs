namespace MailProxy.Routing.Consul.Client;

public interface IConsulCatalog
{
    /// <summary>Registers an instance of a service, and its node. An agent on that node would undo this.</summary>
    Task RegisterAsync(string service, ServiceHealth server, CancellationToken stop);

    /// <summary>Removes an instance of a service. Its node stays.</summary>
    Task DeregisterAsync(string node, string serviceId, CancellationToken stop);
}
