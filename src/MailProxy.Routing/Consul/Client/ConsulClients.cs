namespace MailProxy.Routing.Consul.Client;

/// <summary>The only place that chooses the implementation of <see cref="IConsulClient"/>.</summary>
public static class ConsulClients
{
    /// <summary>Creates a client for the Consul agent whose address is in the options or in Consul's environment variables.</summary>
    /// <exception cref="ConsulException">The address of Consul is not valid, or the CA file cannot be used.</exception>
    public static IConsulClient Create(ConsulOptions options, TimeProvider time) =>
        Create(ConsulEnvironment.Apply(options, Environment.GetEnvironmentVariable), options.Network, time);

    /// <summary>The same without the environment.</summary>
    /// <param name="handler">Null to connect as the options say.</param>
    internal static IConsulClient Create(ConsulOptions options, HttpMessageHandler? handler, TimeProvider time) =>
        new ConsulClient(options, handler, time);
}
