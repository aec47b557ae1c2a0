using MailProxy.Routing.Consul.Registration;

namespace MailProxy.Hosting;

/// <summary>What a starting proxy does with Consul: it waits for the routes before it listens, and registers itself afterwards.</summary>
internal static class RoutingStart
{
    // The time between two log lines that say that the node is still waiting.
    private static readonly TimeSpan Reminder = TimeSpan.FromSeconds(10);

    /// <summary>Waits until the node knows which store has which user. Until then its listeners are closed, so clients connect to another proxy.</summary>
    public static async Task WaitAsync(IRoutingSource routing, ILogger logger, TimeProvider time, CancellationToken cancellationToken)
    {
        while (true)
        {
            try
            {
                await routing.ReadyAsync(cancellationToken).WaitAsync(Reminder, time, cancellationToken);
                return;
            }
            catch (TimeoutException) when (routing is RoutingService { IsSuspended: true })
            {
                logger.LogWarning("Waiting for all routes to load before listening: {Detail}", routing.Detail);
            }
            catch (TimeoutException)
            {
                logger.LogWarning("Waiting for the first answer from Consul before listening (without Consul: Routing:Mode static): {Detail}", routing.Detail);
            }
        }
    }

    /// <summary>Returns null if there is no Consul agent, or no address at which Consul could check the node's health.</summary>
    public static ProxyRegistration? Register(
        ProxyConfig config, IPEndPoint? health, IEnumerable<(ListenerOptions Listener, EndPoint Bound)> listeners, ILoggerFactory loggers, TimeProvider time)
    {
        if (health is null || config.Routing.Mode != RoutingMode.Consul || config.Listeners.Count == 0 || config.Consul.SessionNode.Length > 0)
        {
            return null;
        }

        var ports = listeners.Select(entry => (entry.Listener.Name, ((IPEndPoint)entry.Bound).Port)).ToList();
        var registration = new ProxyRegistration(
            config.Consul,
            new ProxyRegistrationOptions
            {
                NodeId = config.Node.Name,
                Address = config.Node.ReachableAddress,
                Port = ports[0].Port,
                Readiness = new UriBuilder("http", ProxyAddresses.HostOf(health, config.Node), health.Port, "/readyz").Uri,
                Meta = ports.DistinctBy(port => port.Name).ToDictionary(port => port.Name, port => port.Port.ToString(CultureInfo.InvariantCulture)),
            },
            loggers,
            time);
        registration.Start();
        return registration;
    }
}
