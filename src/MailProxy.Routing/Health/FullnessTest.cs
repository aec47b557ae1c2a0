namespace MailProxy.Routing.Health;

/// <summary>Tells an operator whether a failing service is full, in any kind of store. It changes no state.</summary>
public sealed class FullnessTest(StoreHealthMonitor health, StoreHealthOptions options)
{
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(1.5);

    public bool IsCrowded(StoreCandidate server, StoreService service) =>
        ServiceLoad.At(server, service).Connections >= options.FullFrom;

    /// <summary>Returns null unless the service is crowded and does not greet while its server is alive. Takes 1.5 s at most.</summary>
    public async Task<FullService?> RunAsync(StoreNode store, StoreCandidate server, StoreService service, CancellationToken stop)
    {
        if (!IsCrowded(server, service))
        {
            return null;
        }

        var load = ServiceLoad.At(server, service);
        var looking = health.LookAsync(store, service, server.For(service)!, Limit, stop);
        var isAlive = server.Endpoints.Any(endpoint => endpoint.Load.IsFull) || await health.Servers.LivesAsync(store, server, service, stop);
        return await looking is { IsDefinite: false, IsLocal: false } && isAlive ? new(service, Greets: false, load.Connections) : null;
    }

    /// <summary>For a store whose logins fail after the greeting: names the limit that its sessions may have reached, or returns null.</summary>
    public string? Guess(StoreNode store)
    {
        var crowded =
            from server in store.Servers
            from service in server.Ports.Keys
            let endpoint = server.For(service)!
            let sessions = endpoint.Load.Own.Sessions
            where sessions >= options.FullFrom
            orderby sessions descending
            select new FullService(service, Greets: true, sessions).Describe(endpoint);
        return crowded.FirstOrDefault();
    }
}
