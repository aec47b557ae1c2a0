using System.Diagnostics.Metrics;
using MailProxy.Moves.Room;

namespace MailProxy.Operations.Stores;

/// <summary>A node's memory of how full the stores are, for its API and its metrics. Stores are asked only when somebody wants to know.</summary>
internal sealed class KnownRooms : IDisposable
{
    // With many stores, the figures are kept for longer, so that a node asks at most ten stores a second.
    private static readonly TimeSpan FreshForEachStore = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan FreshForMetrics = TimeSpan.FromMinutes(1);

    private readonly Meter _meter = new("MailProxy.Room");
    private readonly Func<ClusterView> _open;
    private readonly SharedAnswer<RoomReading> _rooms;
    private volatile RoomReading _last = RoomReading.None;

    /// <param name="open">Returns the cluster as this node sees it now.</param>
    public KnownRooms(Func<ClusterView> open, TimeProvider time)
    {
        (_open, _rooms) = (open, new(AskAsync, time));
        _meter.CreateObservableGauge("mailproxy.store.users", () => Observe(room => room.Users), "{user}", "Users who live at a store.");
        _meter.CreateObservableGauge("mailproxy.store.mail", () => Observe(room => room.Octets), "By", "Size of the mail at a store.");
        _meter.CreateObservableGauge("mailproxy.store.free", () => Observe(room => room.FreeOctets), "By", "Mail that a store can still take.");
    }

    public Task<RoomReading> ReadAsync(TimeSpan fresh = default) =>
        _rooms.GetAsync(fresh + (FreshForEachStore * _last.Rooms.Count));

    public void Dispose() => _meter.Dispose();

    private async Task<RoomReading> AskAsync()
    {
        await using var cluster = _open();
        return _last = cluster.Settings.Routing.Mode == RoutingMode.Consul
            ? await RoomOperations.ReadAsync(cluster, cluster.Routing.Router.Stores, CancellationToken.None) : _last;
    }

    // A scrape never waits for a store: it gets the last figures, and has new ones fetched for the next.
    private IEnumerable<Measurement<long>> Observe(Func<StoreRoom, long?> figure)
    {
        _ = ReadAsync(FreshForMetrics);
        return _last.Rooms.Where(room => figure(room.Value) is not null)
            .Select(room => new Measurement<long>(figure(room.Value)!.Value, new KeyValuePair<string, object?>("mailproxy.store", room.Key)));
    }
}
