namespace MailProxy.Routing.Health;

/// <summary>Limits the logins, and the new connections for mail and HTTP, that are under way at each address of a store.</summary>
public sealed class StoreQueues
{
    private readonly StoreHealthOptions _options;
    private readonly StoreHealthMetrics _metrics;
    private readonly TimeProvider _time;

    internal StoreQueues(StoreHealthOptions options, StoreHealthMetrics metrics, TimeProvider time) => (_options, _metrics, _time) = (options, metrics, time);

    public TurnQueue Of(EndpointHealth endpoint) => endpoint.Turns(_options, _time);

    /// <summary>Returns null if no turn came, or if the address went down.</summary>
    public async Task<Turn?> WaitAsync(
        StoreNode store, EndpointHealth endpoint, Asker asker, TimeSpan patience, Func<bool> isNeedless, CancellationToken cancellationToken)
    {
        _metrics.Waiting(store, 1);
        try
        {
            return await Of(endpoint).WaitAsync(asker, patience, () => endpoint.IsDown || isNeedless(), cancellationToken);
        }
        finally
        {
            _metrics.Waiting(store, -1);
        }
    }
}
