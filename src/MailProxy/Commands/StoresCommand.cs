namespace MailProxy.Commands;

/// <summary>
/// <c>mailproxy stores</c>: lists the stores from Consul or from a static configuration. Shows how many sessions each store has, and which of its addresses the
/// proxies cannot reach. The exit code is 1 if a proxy did not answer.
/// </summary>
internal static class StoresCommand
{
    public static Command Create() => OperatorCommand.WithProxies(
        new Command("stores", "List the stores, or set one online, offline or drained.")
        {
            StoresStateCommand.Create("online", "Let proxies use a store again, if it is healthy."),
            StoresStateCommand.Create("offline", "Stop proxies from using a store: its users get temporary failures at once, even if it is healthy."),
            StoresDrainCommand.Create(),
        },
        (_, nodes, isJson, stop) => ListAsync(nodes, isJson, stop));

    private static async Task<int> ListAsync(ProxyNodes nodes, bool isJson, CancellationToken stop)
    {
        var asking = nodes.CanAsk
            ? nodes.AskAsync(null, (client, at, token) => client.NodeAsync(at, token), stop) : Task.FromResult<IReadOnlyList<NodeAnswer<AdminNode>>>([]);
        var stores = await nodes.StoresAsync(stop);
        var answers = await asking;
        Terminal.Out.WriteLine(isJson
            ? OperatorCommand.Json(new
            {
                stores = stores.Select(store => new
                {
                    store.Id,
                    store.Address,
                    Ports = store.Ports.ToDictionary(port => port.Key.ToString().ToLowerInvariant(), port => port.Value),
                    store.Health,
                    store.Operator,
                    store.Detail,
                    Sessions = SessionsAt(store.Id, answers),
                    Unreachable = UnreachableStores.Describe(store.Id, answers),
                }),
                unanswered = OperatorCommand.Unanswered(answers),
            })
            : Text(stores, answers));
        return await OperatorCommand.TellUnansweredAsync(answers);
    }

    private static int SessionsAt(string store, IEnumerable<NodeAnswer<AdminNode>> answers) =>
        answers.Sum(answer => answer.Value?.ByStore.GetValueOrDefault(store) ?? 0);

    private static string Text(IReadOnlyList<StoreListing> stores, IReadOnlyList<NodeAnswer<AdminNode>> answers)
    {
        var table = new TextTable("STORE", "ADDRESS", "PORTS", "HEALTH", "OPERATOR", "SESSIONS", "DETAIL");
        foreach (var store in stores)
        {
            table.Add(
                store.Id,
                store.Address,
                string.Join(
                    ' ', store.Ports.OrderBy(port => port.Key)
                        .Select(port => $"{port.Key.ToString().ToLowerInvariant()}:{port.Value.ToString(CultureInfo.InvariantCulture)}")),
                store.Health.ToString().ToLowerInvariant(),
                store.Operator?.ToString().ToLowerInvariant(),
                SessionsAt(store.Id, answers).ToString(CultureInfo.InvariantCulture),
                string.Join("; ", UnreachableStores.Describe(store.Id, answers).Prepend(store.Detail).Where(text => text.Length > 0)));
        }

        return table.ToString();
    }
}
