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
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(7);

    public static string? Size(long? octets) => octets is { } known ? Amount.Size(known) : null;

    /// <summary>Asks the reference stores, and takes the last measurement of the others.</summary>
    public static async Task<RoomReading> ReadAsync(ClusterView cluster, IEnumerable<StoreNode> stores, CancellationToken stop)
    {
        var rooms = new ConcurrentDictionary<string, StoreRoom>();
        var unknown = new ConcurrentDictionary<string, string>();
        using var timeout = new CancellationTokenSource(Patience, cluster.Time);
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(stop, timeout.Token);
        var byKind = stores.ToLookup(store => StoreKinds.Of(store) == StoreKind.Reference);
        var clients = new Lazy<StoreApiClients>(() => new(cluster.Settings.LoadStoreReach()));
        var asked = byKind[true].Where(store => store.State != StoreState.Offline);
        await Task.WhenAll([.. asked.Select(store => TryAsync(store.Id, AskAsync(store))), TryAsync("", RecallAsync())]);
        if (clients.IsValueCreated)
        {
            clients.Value.Dispose();
        }

        return new(rooms, unknown);

        async Task AskAsync(StoreNode store) => rooms[store.Id] = await StoreRoom.AskAsync(clients.Value, store, cluster.Time, limit.Token);

        async Task RecallAsync()
        {
            if (!byKind[false].Any())
            {
                return;
            }

            using var routes = new RouteLedgers(cluster.Settings.Consul, cluster.Time);
            var recorded = await routes.Rooms.ListAsync(limit.Token);
            foreach (var store in byKind[false].Where(store => recorded.ContainsKey(store.Id)))
            {
                rooms[store.Id] = recorded[store.Id].Within(store);
            }
        }

        async Task TryAsync(string store, Task reading)
        {
            if (await FailedReads.ReasonOfAsync(reading, stop) is { } reason)
            {
                unknown[store] = reason;
            }
        }
    }

    public static async Task<MeasureAnswer> MeasureAsync(OperationCall call, MeasureRequest request)
    {
        await using var context = call.Cluster.OpenMoves(call.Operator);
        await context.StartAsync(call.Stop);
        var stores = request.Store is { } named
            ? [context.RequireStore(named)]
            : context.Router.Stores.Where(store => store.State != StoreState.Offline && StoreKinds.Of(store) != StoreKind.Reference).ToList();
        var rooms = new SortedDictionary<string, StoreRoom>(StringComparer.Ordinal);
        var recorded = await context.Routes.Rooms.ListAsync(call.Stop);
        IReadOnlyDictionary<string, long>? routed = null;
        foreach (var store in stores)
        {
            await context.Routes.Rooms.RequireRightAsync(store.Id, call.Stop);
            await call.Notes.WriteLineAsync($"Measuring {store.Id} ...");
            var room = await StoreRoom.MeasureAsync(context, store, call.Stop);
            var mail = request.AcceptLoss ? null : recorded.GetValueOrDefault(store.Id)?.Mail;
            if (room.Mail?.Last is { } census)
            {
                routed ??= await RoutedUsers.CountAsync(context, call.Stop);
                mail = MailCount.After(mail, census with { Users = Math.Max(census.Users, routed.GetValueOrDefault(store.Id)) }, room.Measured);
            }

            rooms[store.Id] = room with { Mail = mail };
            await context.Routes.Rooms.WriteAsync(store.Id, rooms[store.Id], call.Stop);
        }

        return new(rooms);
    }

    /// <summary>Chooses at random, by free space. If all new users went to the emptiest store, it would become the busiest.</summary>
    public static async Task<SuggestAnswer> SuggestAsync(OperationCall call, SuggestRequest _)
    {
        var online = (await call.Cluster.Proxies.StoresAsync(call.Stop))
            .Where(store => store is { Health: StoreState.Online, Operator: null or StoreState.Online }).Select(store => store.Node).OfType<StoreNode>();
        var reading = await call.Cluster.RoomsAsync([.. online], call.Stop);
        await reading.TellUnknownAsync(call.Notes);
        var free = reading.Rooms.Where(room => room.Value.FreeOctets > 0).ToList();
        var point = Random.Shared.NextInt64(free.Sum(room => room.Value.FreeOctets!.Value));
        return free.Count == 0
            ? throw new OperationException("No store that is online is known to have free space. For a Dovecot, register its capacity, and run: mailproxy stores measure")
            : free.Select(room => new SuggestAnswer(room.Key, room.Value.FreeOctets!.Value)).First(room => (point -= room.FreeOctets) < 0);
    }
}
