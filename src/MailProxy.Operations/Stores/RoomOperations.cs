using System.Collections.Concurrent;
using MailProxy.Moves.Bulk;
using MailProxy.Moves.Ledger;
using MailProxy.Moves.Room;
using MailProxy.Moves.Stores;

namespace MailProxy.Operations.Stores;

/// <summary><c>stores measure</c>, <c>stores suggest</c>, and the figures of <c>stores</c>.</summary>
internal static class RoomOperations
{
    // A store that hangs must not hold up the list of stores.
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(3);

    public static string? Size(long? octets) => octets is { } known ? BulkMoveReport.Size(known) : null;

    /// <summary>Asks the reference stores, and takes the last measurement of the others. A store whose figures are not known is left out.</summary>
    public static async Task<IReadOnlyDictionary<string, StoreRoom>> ReadAsync(ClusterView cluster, IEnumerable<StoreNode> stores, CancellationToken stop)
    {
        var rooms = new ConcurrentDictionary<string, StoreRoom>();
        using var timeout = new CancellationTokenSource(Patience, cluster.Time);
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(stop, timeout.Token);
        var byKind = stores.ToLookup(store => StoreKinds.Of(store) == StoreKind.Reference);
        async Task AskAsync()
        {
            using var clients = new StoreApiClients(cluster.Settings.LoadStoreReach());
            await Task.WhenAll(byKind[true].Where(store => store.State != StoreState.Offline).Select(
                async store => rooms[store.Id] = await StoreRoom.AskAsync(clients, store, cluster.Time, limit.Token)));
        }

        async Task RecallAsync()
        {
            using var routes = new RouteLedgers(cluster.Settings.Consul, cluster.Time);
            var recorded = await routes.Rooms.ListAsync(limit.Token);
            foreach (var store in byKind[false].Where(store => recorded.ContainsKey(store.Id)))
            {
                rooms[store.Id] = recorded[store.Id].Within(store);
            }
        }

        await Task.WhenAll(byKind[true].Any() ? AskAsync() : Task.CompletedTask, byKind[false].Any() ? RecallAsync() : Task.CompletedTask)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return rooms;
    }

    public static async Task<MeasureAnswer> MeasureAsync(OperationCall call, MeasureRequest request)
    {
        await using var context = call.Cluster.OpenMoves(call.Operator);
        await context.StartAsync(call.Stop);
        var stores = request.Store is { } named
            ? [context.RequireStore(named)]
            : context.Router.Stores.Where(store => store.State != StoreState.Offline && StoreKinds.Of(store) != StoreKind.Reference).ToList();
        var rooms = new SortedDictionary<string, StoreRoom>(StringComparer.Ordinal);
        foreach (var store in stores)
        {
            await context.Routes.Rooms.RequireRightAsync(store.Id, call.Stop);
            await call.Notes.WriteLineAsync($"Measuring {store.Id} ...");
            await context.Routes.Rooms.WriteAsync(store.Id, rooms[store.Id] = await StoreRoom.MeasureAsync(context, store, call.Stop), call.Stop);
        }

        return new(rooms);
    }

    /// <summary>Chooses at random, by free space. If all new users went to the emptiest store, it would become the busiest.</summary>
    public static async Task<SuggestAnswer> SuggestAsync(OperationCall call, SuggestRequest _)
    {
        var online = (await call.Cluster.Proxies.StoresAsync(call.Stop))
            .Where(store => store is { Health: StoreState.Online, Operator: null or StoreState.Online }).Select(store => store.Node).OfType<StoreNode>();
        var free = (await call.Cluster.RoomsAsync([.. online], call.Stop)).Where(room => room.Value.FreeOctets > 0).ToList();
        var point = Random.Shared.NextInt64(free.Sum(room => room.Value.FreeOctets!.Value));
        return free.Count == 0
            ? throw new OperationException("No store that is online is known to have free space. For a Dovecot, register its capacity, and run: mailproxy stores measure")
            : free.Select(room => new SuggestAnswer(room.Key, room.Value.FreeOctets!.Value)).First(room => (point -= room.FreeOctets) < 0);
    }
}
