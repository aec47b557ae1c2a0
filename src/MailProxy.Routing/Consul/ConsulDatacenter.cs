namespace MailProxy.Routing.Consul;

/// <summary>
/// Checks that a proxy or store uses the datacenter of its own Consul agent. Reading from another datacenter would work, but the node's registration and Consul
/// session would not appear in that datacenter.
/// </summary>
public static class ConsulDatacenter
{
    // Consul's servers register themselves under this name.
    private const string ServersName = "consul";

    /// <summary>
    /// Checks the datacenter in the options. The check passes in three cases: the options name no datacenter, they name the agent's own datacenter, or Consul
    /// does not answer.
    /// </summary>
    /// <exception cref="ConsulException">The datacenter in the options is not the agent's own.</exception>
    public static Task RequireOwnAsync(ConsulOptions options, TimeProvider time, CancellationToken cancellationToken) =>
        RequireOwnAsync(ConsulEnvironment.Apply(options, Environment.GetEnvironmentVariable), null, time, cancellationToken);

    internal static async Task RequireOwnAsync(ConsulOptions options, HttpMessageHandler? handler, TimeProvider time, CancellationToken cancellationToken)
    {
        if (options.Datacenter.Length == 0)
        {
            return;
        }

        var own = ConsulEnvironment.Apply(options, _ => null);
        own.Datacenter = "";
        using var consul = ConsulClients.Create(own, handler, time);
        string? name;
        try
        {
            name = (await consul.Health.ServiceAsync(ServersName, default, cancellationToken)).Value is [var server, ..] ? server.Node.Datacenter : null;
        }
        catch (ConsulException e) when (e.Fault != ConsulFault.Permanent)
        {
            return;
        }

        if (name is { Length: > 0 } && !string.Equals(name, options.Datacenter, StringComparison.OrdinalIgnoreCase))
        {
            throw new ConsulException(
                ConsulFault.Permanent,
                $"Consul:Datacenter is '{options.Datacenter}', but the agent at {consul.Address} belongs to '{name}', and a node can only use the datacenter of its agent. Leave Consul:Datacenter empty, or name an agent of '{options.Datacenter}'");
        }
    }
}
