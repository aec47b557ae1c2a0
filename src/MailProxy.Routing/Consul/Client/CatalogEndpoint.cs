namespace MailProxy.Routing.Consul.Client;

/// <summary>Consul's HTTP endpoint <c>/v1/catalog</c>.</summary>
public sealed class CatalogEndpoint(ConsulHttp http)
{
    /// <summary>Registers an instance of a service, and its node. An agent on that node would undo this.</summary>
    public async Task RegisterAsync(string service, ServiceHealth server, CancellationToken stop)
    {
        var own = server.Service;
        var registration = new CatalogRegistration(
            server.Node.Node, own.Address, new(own.Id, service, own.Address, own.Weights, own.Meta));
        var body = JsonSerializer.SerializeToUtf8Bytes(registration, SetupJson.Default.CatalogRegistration);
        (await http.SendAsync(HttpMethod.Put, "catalog/register", "", body, stop)).Require();
    }

    /// <summary>Removes an instance of a service. Its node stays.</summary>
    public async Task DeregisterAsync(string node, string serviceId, CancellationToken stop)
    {
        var body = JsonSerializer.SerializeToUtf8Bytes(new(node, serviceId), SetupJson.Default.CatalogRemoval);
        (await http.SendAsync(HttpMethod.Put, "catalog/deregister", "", body, stop)).Require();
    }
}

internal sealed record CatalogRegistration(string Node, string Address, CatalogService Service);

internal sealed record CatalogService(
    [property: JsonPropertyName("ID")] string Id, string Service, string Address, ServiceWeights Weights,
    IReadOnlyDictionary<string, string>? Meta);

internal sealed record CatalogRemoval(string Node, [property: JsonPropertyName("ServiceID")] string ServiceId);
