namespace MailProxy.Routing.Health;

/// <summary>What one or more proxies hold at a service of a server.</summary>
/// <param name="Sessions">Open sessions of users.</param>
/// <param name="Busy">Logins under way and connections for mail, which the server has greeted.</param>
/// <param name="Greetings">All greetings so far. If the number changes, somebody has found room.</param>
/// <param name="Logins">The same for successful logins.</param>
internal sealed record ServiceLoad(int Sessions, int Busy, long Greetings, long Logins)
{
    public static ServiceLoad None { get; } = new(0, 0, 0, 0);

    [JsonIgnore]
    public int Connections => Sessions + Busy;

    /// <summary>The load of all proxies. A protocol's ports with and without implicit TLS share their limits.</summary>
    public static ServiceLoad At(StoreCandidate server, StoreService service) => Sum(
        server.Ports.Keys.Where(other => PlainOf(other) == PlainOf(service))
            .Select(other => server.For(other)!.Load).SelectMany(load => new[] { load.Own, load.Others }));

    /// <summary>This proxy's load at all services of a server.</summary>
    public static ServiceLoad OwnAt(StoreCandidate server) => Sum(server.Endpoints.Select(endpoint => endpoint.Load.Own));

    public static ServiceLoad Sum(IEnumerable<ServiceLoad> loads) => loads.Aggregate(None, (sum, load) => new(
        sum.Sessions + load.Sessions, sum.Busy + load.Busy, sum.Greetings + load.Greetings, sum.Logins + load.Logins));

    public static StoreService PlainOf(StoreService service) => service switch
    {
        StoreService.Imaps => StoreService.Imap,
        StoreService.Pop3s => StoreService.Pop3,
        _ => service,
    };
}
