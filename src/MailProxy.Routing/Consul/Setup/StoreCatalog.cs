namespace MailProxy.Routing.Consul.Setup;

/// <summary>The registrations of mail servers in Consul. Each method that asks throws <see cref="ConsulException"/>.</summary>
public sealed class StoreCatalog(IConsulClient consul, string service)
{
    /// <summary>Reads a registration as a proxy would. Returns null if a proxy would ignore it.</summary>
    public static StoreNode? NodeOf(ServiceHealth server, ISet<string> problems) =>
        StoreInstanceReader.Read(server, null, problems) is { } instance
            ? StoreMerge.Of([instance], new StoreHealth(), problems) : null;

    public static string AddressOf(ServiceHealth server) => StoreInstanceReader.AddressOf(server);

    /// <summary>True if an agent runs on the node of these checks. It would undo each change of the catalog.</summary>
    public static bool HasAgent(IEnumerable<HealthCheck> checks) =>
        checks.Any(check => check is { CheckId: "serfHealth", Status: HealthStatus.Passing });

    public async Task<bool> HasAgentAsync(string node, CancellationToken stop) => HasAgent(await consul.Health.NodeAsync(node, stop));

    public async Task<IReadOnlyList<ServiceHealth>> ListAsync(CancellationToken stop) =>
        (await consul.Health.ServiceAsync(service, new(Consistent: true), stop)).Value;

    /// <summary>Registers a server on a node that has no agent.</summary>
    public Task RegisterAsync(ServiceHealth server, CancellationToken stop) => consul.Catalog.RegisterAsync(service, server, stop);

    /// <summary>Removes a server from a node that has no agent. The node stays, because it may have other services.</summary>
    public Task RemoveAsync(ServiceHealth server, CancellationToken stop) => consul.Catalog.DeregisterAsync(server.Node.Node, server.Service.Id, stop);

    /// <summary>Describes the routes that lead to a store, such as <c>pins: 3</c>. Homes in the directory are not seen.</summary>
    public static IReadOnlyList<string> RoutesTo(string store, RoutingService routing)
    {
        var view = routing.View;
        (int Count, string What)[] routes =
        [
            (view.Pins.Values.Count(pin => pin.Store == store || pin.Moving == store), "pins"),
            (view.Domains.Values.Count(id => id == store), "domains"),
            (view.Slots?.Counts().GetValueOrDefault(store) ?? 0, "slots"),
        ];
        return [.. routes.Where(route => route.Count > 0).Select(route => $"{route.What}: {route.Count}")];
    }
}
