namespace MailProxy.Routing.Consul.Setup;

/// <summary>The registrations of mail servers in Consul. Each method that asks throws <see cref="ConsulException"/>.</summary>
public sealed class StoreCatalog(ConsulClient consul, string service)
{
    /// <summary>Reads a registration as a proxy would. Returns null if a proxy would ignore it.</summary>
    public static StoreNode? NodeOf(ServiceHealth server, ISet<string> problems) =>
        StoreInstanceReader.Read(server, null, problems) is { } instance
            ? StoreMerge.Of([instance], new StoreHealth(), problems) : null;

    public static string AddressOf(ServiceHealth server) => StoreInstanceReader.AddressOf(server);

    /// <summary>True if an agent runs on the node of these checks. It would undo each change of the catalog.</summary>
    public static bool HasAgent(IEnumerable<HealthCheck> checks) =>
        checks.Any(check => check is { CheckId: "serfHealth", Status: HealthStatus.Passing });

    public async Task<bool> HasAgentAsync(string node, CancellationToken stop)
    {
        var reply = await consul.Http.ReadAsync($"health/node/{ConsulKey.Escape(node)}", "", default, stop);
        return HasAgent(reply.RequireOrNotFound()?.Json(ConsulJson.Default.ListHealthCheck) ?? []);
    }

    public async Task<IReadOnlyList<ServiceHealth>> ListAsync(CancellationToken stop) =>
        (await consul.Health.ServiceAsync(service, new(Consistent: true), stop)).Value;

    /// <summary>Registers a server on a node that has no agent.</summary>
    public async Task RegisterAsync(ServiceHealth server, CancellationToken stop)
    {
        var own = server.Service;
        var registration = new CatalogRegistration(
            server.Node.Node, own.Address, new(own.Id, service, own.Address, own.Weights, own.Meta));
        var body = JsonSerializer.SerializeToUtf8Bytes(registration, SetupJson.Default.CatalogRegistration);
        (await consul.Http.SendAsync(HttpMethod.Put, "catalog/register", "", body, stop)).Require();
    }

    /// <summary>Removes a server from a node that has no agent. The node stays, because it may have other services.</summary>
    public async Task RemoveAsync(ServiceHealth server, CancellationToken stop)
    {
        var body = JsonSerializer.SerializeToUtf8Bytes(new(server.Node.Node, server.Service.Id), SetupJson.Default.CatalogRemoval);
        (await consul.Http.SendAsync(HttpMethod.Put, "catalog/deregister", "", body, stop)).Require();
    }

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

internal sealed record CatalogRegistration(string Node, string Address, CatalogService Service);

internal sealed record CatalogService(
    [property: JsonPropertyName("ID")] string Id, string Service, string Address, ServiceWeights Weights,
    IReadOnlyDictionary<string, string>? Meta);

internal sealed record CatalogRemoval(string Node, [property: JsonPropertyName("ServiceID")] string ServiceId);
