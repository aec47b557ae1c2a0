namespace MailProxy.Routing.Consul.Feeds;

/// <summary>
/// The relays for outgoing mail, which are the instances of a Consul service. The known relays stay in use if Consul does not answer, refuses the request or
/// lists no relay. This does no harm, because the proxy notices a dead relay when connections to it fail. The proxy starts without waiting for the relays.
/// Until the relays are known, outgoing mail gets a temporary failure.
/// </summary>
public sealed class ConsulRelays : IRelayPool, IWatchSource<IReadOnlyList<ServiceHealth>>, IAsyncDisposable
{
    private readonly BackgroundLoop _loop = new();
    private readonly IConsulClient _consul;
    private readonly string _service;
    private readonly BlockingWatch<IReadOnlyList<ServiceHealth>> _watch;
    private readonly StoreHealth _health = new();
    private readonly ServiceProblems _problems;
    private volatile StoreNode? _node;
    private volatile bool _isDoubted;

    /// <param name="service">The name of the Consul service.</param>
    /// <exception cref="ConsulException">The address of Consul is not valid. To avoid this exception, call <see cref="ConsulOptions.Validate"/>
    /// first.</exception>
    public ConsulRelays(string service, ConsulOptions options, ILoggerFactory loggers, TimeProvider time)
        : this(service, ConsulClients.Create(options, time), new WatchOptions { Wait = options.WaitTime }, loggers.CreateLogger("MailProxy.Routing"), time,
            Random.Shared)
    {
    }

    internal ConsulRelays(string service, IConsulClient consul, WatchOptions watch, ILogger logger, TimeProvider time, Random random)
    {
        (_service, _consul, _problems) = (service, consul, new ServiceProblems(service, logger));
        _watch = new BlockingWatch<IReadOnlyList<ServiceHealth>>(this, watch, time, random, logger);
    }

    public StoreNode? Node => _node;

    public string? Notice =>
        _watch.Status.Problem is { } problem ? $"{_service}: {problem}"
        : _node is null ? $"Consul lists no {_service}: register a relay under this name, or correct Relay:PoolService"
        : _isDoubted ? $"Consul no longer lists any {_service}; the last {_node.Candidates.Count} stay in use"
        : null;

    string IWatchSource<IReadOnlyList<ServiceHealth>>.Name => _service;

    /// <summary>Begins to watch the service. Call this only once.</summary>
    public void Start() => _loop.Run(() => _watch.RunAsync(_loop.Token));

    Task<ConsulAnswer<IReadOnlyList<ServiceHealth>>> IWatchSource<IReadOnlyList<ServiceHealth>>.ReadAsync(
        ConsulQuery query, CancellationToken cancellationToken) =>
        _consul.Health.ServiceAsync(_service, query, cancellationToken);

    ValueTask<WatchVerdict> IWatchSource<IReadOnlyList<ServiceHealth>>.TakeAsync(
        ConsulAnswer<IReadOnlyList<ServiceHealth>> answer, CancellationToken cancellationToken)
    {
        if (answer.Value.Count == 0 && _node is not null)
        {
            _isDoubted = true;
            return ValueTask.FromResult(WatchVerdict.Believed);
        }

        _isDoubted = false;
        var problems = new HashSet<string>();
        StoreInstance[] instances =
        [
            .. answer.Value.OrderBy(said => said.Service.Id, StringComparer.Ordinal).ThenBy(said => said.Node.Node, StringComparer.Ordinal)
                .Select(said => RelayInstanceReader.Read(_service, said, problems)).OfType<StoreInstance>(),
        ];
        if (instances.Length > 0)
        {
            _node = StoreMerge.Of(instances, _health, problems);
        }

        _problems.Log(problems);
        return ValueTask.FromResult(WatchVerdict.Believed);
    }

    public async ValueTask DisposeAsync()
    {
        await _loop.DisposeAsync();
        _consul.Dispose();
    }
}
