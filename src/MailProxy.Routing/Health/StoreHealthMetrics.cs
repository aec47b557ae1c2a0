using System.Diagnostics.Metrics;

namespace MailProxy.Routing.Health;

/// <summary>The metrics of stores' health, which docs/telemetry.md describes.</summary>
internal sealed class StoreHealthMetrics : IDisposable
{
    public const string MeterName = "MailProxy.Routing";

    private readonly Meter _meter = new(MeterName);
    private readonly Counter<long> _failures;
    private readonly Counter<long> _opened;
    private readonly UpDownCounter<long> _open;
    private readonly UpDownCounter<long> _waiting;

    public StoreHealthMetrics()
    {
        _failures = _meter.CreateCounter<long>("mailproxy.store.failures", "{failure}", "Connections to stores that failed before a login was answered.");
        _opened = _meter.CreateCounter<long>("mailproxy.store.opened", "{event}", "How often addresses of stores went down.");
        _open = _meter.CreateUpDownCounter<long>("mailproxy.store.down", "{address}", "Addresses of stores that are down.");
        _waiting = _meter.CreateUpDownCounter<long>("mailproxy.store.waiting", "{login}", "Logins that wait for their turn at a busy or returning store.");
    }

    public void Failed(StoreNode store, EndpointHealth endpoint) => _failures.Add(1, Store(store), Address(endpoint), Port(endpoint));

    public void Opened(StoreNode store, EndpointHealth endpoint)
    {
        _opened.Add(1, Store(store), Address(endpoint), Port(endpoint));
        _open.Add(1, Store(store), Address(endpoint), Port(endpoint));
    }

    public void Closed(StoreNode store, EndpointHealth endpoint) => _open.Add(-1, Store(store), Address(endpoint), Port(endpoint));

    /// <param name="change">1 if a login begins to wait, -1 if it stops waiting.</param>
    public void Waiting(StoreNode store, int change) => _waiting.Add(change, Store(store));

    public void Dispose() => _meter.Dispose();

    private static KeyValuePair<string, object?> Store(StoreNode store) => new("mailproxy.store", store.Id);

    private static KeyValuePair<string, object?> Address(EndpointHealth endpoint) => new("server.address", endpoint.Address);

    private static KeyValuePair<string, object?> Port(EndpointHealth endpoint) => new("server.port", endpoint.Port);
}
