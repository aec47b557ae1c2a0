using System.Net;

namespace MailProxy.Routing.Consul.Registration;

/// <summary>The data that a store registers in Consul.</summary>
public sealed record StoreRegistrationOptions
{
    /// <summary>The store id, which is also the id of the Consul service. The store id is unique in the cluster.</summary>
    public required string StoreId { get; init; }

    /// <summary>The host name or IP address to which proxies connect.</summary>
    public required string Address { get; init; }

    /// <summary>The port of each service that the store offers.</summary>
    public required IReadOnlyDictionary<StoreService, int> Ports { get; init; }

    /// <summary>
    /// The addresses on which this process listens. Before the store registers, it looks for another process with the same store id. In that search, an answer
    /// from one of these addresses is ignored, because it comes from this process.
    /// </summary>
    public IReadOnlyList<IPEndPoint> Listening { get; init; } = [];

    /// <summary>
    /// A number that grows with each takeover in an active/standby pair. A node must register a higher number than every node that was active before it. The
    /// value is 0 if the store is not a pair.
    /// </summary>
    public ulong Term { get; init; }

    /// <summary>True if only one process serves this store at a time, so that its other registrations are left over.</summary>
    public bool IsExclusive { get; init; }

    public StoreTlsMode Tls { get; init; } = StoreTlsMode.StartTls;

    /// <summary>The method with which proxies log in at the store, e.g. <c>external</c> or <c>master</c>. Null if each proxy's own setting decides.</summary>
    public string? Login { get; init; }

    /// <summary>
    /// Called at each heartbeat. If it returns a warning, Consul's check gets the state <c>warning</c>, and proxies go on
    /// using the store. While a problem lasts, its text must stay the same, because Consul sends every change to all proxies.
    /// </summary>
    public Func<IReadOnlyList<StoreWarning>> Warnings { get; init; } = () => [];

    /// <summary>
    /// Called before the first registration. After a <see cref="ConsulException"/> it is called again. After a
    /// <see cref="StoreNameTakenException"/> the store is not registered.
    /// </summary>
    public Func<CancellationToken, Task> Admit { get; init; } = _ => Task.CompletedTask;

    /// <summary>The time for which the store counts as healthy after a heartbeat. The store sends three heartbeats in this time.</summary>
    public TimeSpan Ttl { get; init; } = TimeSpan.FromSeconds(10);
}
