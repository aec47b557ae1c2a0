using MailProxy.Proxy.Login.Connect;

namespace MailProxy.Operations.Cluster;

/// <summary>The part of a proxy's configuration that operations need.</summary>
internal sealed record ClusterSettings
{
    /// <summary>With the operator's token, if the configuration names one.</summary>
    public required ConsulOptions Consul { get; init; }

    /// <summary>With the proxy's own token.</summary>
    public required ConsulOptions OwnConsul { get; init; }

    public required bool HasOperatorToken { get; init; }

    public required RoutingOptions Routing { get; init; }

    public required DirectoryOptions Directory { get; init; }

    public required Directory.Homes.HomeOptions Homes { get; init; }

    public required string MasterSeparator { get; init; }

    public required StoreLegOptions Stores { get; init; }

    /// <summary>How long a login or a delivery waits for a store's connection and greeting.</summary>
    public TimeSpan UntilStoreGreets { get; init; }

    /// <summary>How long a proxy's probe of a store may take.</summary>
    public TimeSpan ProbeTimeout => Stores.Health.ProbeTimeoutFor(UntilStoreGreets);

    public WatchOptions Watch { get; init; } = new();

    /// <summary>The proxy to which the configuration belongs.</summary>
    public required ProxyListing Own { get; init; }

    /// <summary>The setting <c>Http:Admin</c> of that proxy.</summary>
    public required string? HttpAdmin { get; init; }

    /// <summary>Reads the token and certificates for the proxies' admin APIs. The argument is the time limit of a request.</summary>
    public required Func<TimeSpan, AdminClientSettings> LoadAdminAccess { get; init; }

    /// <summary>Returns false if this machine has no folder with set-aside mail.</summary>
    public Func<bool> HasSetAsideFolder { get; init; } = () => true;

    /// <summary>Reads what a login with a user's password needs.</summary>
    public required Func<Proxy.ProxySettings> LoadProxySettings { get; init; }

    /// <summary>Runs <c>stores add</c>, whose trials need the whole configuration.</summary>
    public Func<OperationCall, Stores.AddStoreRequest, Task<Stores.AddedStore>> AddStoreAsync { get; init; } =
        (_, _) => throw new OperationException("This node has no configuration with which to try a store.");

    /// <summary>Reads the certificates for the stores.</summary>
    public required Func<StoreReach> LoadStoreReach { get; init; }
}
