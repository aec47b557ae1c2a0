using MailProxy.Moves.Ledger;
using MailProxy.Routing.Rules;

namespace MailProxy.Operations.Stores;

/// <summary><c>mailproxy stores</c>, <c>stores online</c>, <c>stores offline</c> and <c>slots</c>.</summary>
internal static class StoreOperations
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(15);

    /// <summary>Lists the stores from Consul or from a static configuration, with their sessions, and the addresses that the proxies cannot reach.</summary>
    public static async Task<StoresAnswer> ListAsync(OperationCall call, StoresRequest _)
    {
        var asking = call.Cluster.Proxies.StatesAsync(call.Stop);
        var stores = await call.Cluster.Proxies.StoresAsync(call.Stop);
        var rooms = await call.Cluster.RoomsAsync([.. stores.Select(store => store.Node).OfType<StoreNode>()], call.Stop);
        await rooms.TellUnknownAsync(call.Notes);
        var answers = await asking;
        return new([.. stores.Select(AnswerOf)], answers.Unanswered());

        StoreAnswer AnswerOf(StoreListing store) => new(
            store.Id, store.Address, store.Ports.OrderBy(port => port.Key).ToDictionary(port => port.Key.ToString().ToLowerInvariant(), port => port.Value),
            store.Health, store.Operator, store.Detail, answers.Sum(answer => answer.Value?.ByStore.GetValueOrDefault(store.Id) ?? 0),
            [.. UnreachableStores.Describe(store.Id, answers)])
        { Room = rooms.Rooms.GetValueOrDefault(store.Id) };
    }

    /// <summary>Writes the store's state to Consul, in the key <c>mailproxy/stores/ID</c>. All proxies apply the new state within a second.</summary>
    public static async Task<StoreStateAnswer> SetStateAsync(OperationCall call, StoreStateRequest request)
    {
        var (id, word) = (request.Store, request is StoreOnlineRequest ? "online" : "offline");
        var consul = call.Cluster.Proxies.Consul
            ?? throw new OperationException("Routing:Mode is static, so the state of a store cannot be set: that needs Consul.");

        // With a misspelt id, the command would seem to work but change nothing, so the id is checked.
        var stores = await consul.StoresAsync(call.Stop);
        if (!stores.Any(store => store.Id == id))
        {
            throw new OperationException($"Consul has no store '{id}'. It has: {string.Join(", ", stores.Select(store => store.Id))}.");
        }

        await consul.SetStoreStateAsync(id, word, call.Stop);
        return new(id, word) { Unreached = await UnreachedProxies.DescribeAsync(call) };
    }

    public static async Task<SlotsAnswer> ListSlotsAsync(OperationCall call, SlotsRequest _)
    {
        using var timeout = new CancellationTokenSource(Patience, call.Cluster.Time);
        using var patience = CancellationTokenSource.CreateLinkedTokenSource(call.Stop, timeout.Token);
        using var routes = new RouteLedgers(call.Cluster.Settings.Consul, call.Cluster.Time);
        try
        {
            var table = (await routes.Slots.ReadAsync(patience.Token)).Table;
            return table is null ? new(0, 0, null) : new(table.Count, table.Epoch, [.. SharesOf(table)]);
        }
        catch (OperationCanceledException) when (!call.Stop.IsCancellationRequested)
        {
            throw new OperationException($"Consul did not answer within {Patience.TotalSeconds:0} s.");
        }
    }

    private static IEnumerable<SlotShare> SharesOf(SlotTable table) => table.Counts().OrderBy(count => count.Key, StringComparer.Ordinal).Select(count =>
        new SlotShare(count.Key, count.Value, (double)count.Value / table.Count, table.Weights.GetValueOrDefault(count.Key, 1), Ranges(table, count.Key)));

    private static string Ranges(SlotTable table, string store) =>
        string.Join(
            ", ", table.Ranges().Where(range => range.Store == store).Select(range => range.From == range.To ? $"{range.From}" : $"{range.From}-{range.To}"));
}
