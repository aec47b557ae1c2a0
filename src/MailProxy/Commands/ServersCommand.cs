using MailProxy.Routing.Places;

namespace MailProxy.Commands;

/// <summary><c>mailproxy servers</c>: lists the servers that share a store's mailboxes. See docs/shared-storage.md.</summary>
internal static class ServersCommand
{
    public static Command Create()
    {
        var store = new Option<string?>("--store") { Description = "Only this store." };
        return OperatorCommand.WithProxies(
            new Command("servers", "List the servers of stores that share their mailboxes, or take one out of use.")
            {
                store,
                ServersDrainCommand.Create("drain", "Move a server's users to the other servers of the store. If this command is interrupted, the proxies go on.", isDrained: true),
                ServersDrainCommand.Create("online", "Let a drained server have users again.", isDrained: false),
            },
            (parsed, nodes, isJson, stop) => ListAsync(nodes, parsed.GetValue(store), isJson, stop));
    }

    /// <summary>Finds the server that an operator named by its name or address. If the store has no such server, prints an error and returns null.</summary>
    public static async Task<ServerLook?> FindAsync(IReadOnlyList<ServerListing> stores, string store, string server)
    {
        if (stores.FirstOrDefault(listing => listing.Store == store) is not { } found)
        {
            await OperatorCommand.RefuseAsync(
                stores.Count == 0 ? "No store has several servers." : $"{store} is no store with several servers. These are: {string.Join(", ", stores.Select(known => known.Store))}.");
            return null;
        }

        ServerLook[] named = [.. found.Servers.Where(known => known.Name == server || known.Address == server)];
        if (named is [var only])
        {
            return only;
        }

        await OperatorCommand.RefuseAsync(named.Length > 1
            ? $"Several servers of {store} have the address {server}. Name one of them: {string.Join(", ", named.Select(known => known.Name))}."
            : $"{store} has no server '{server}'. It has: {string.Join(", ", found.Servers.Select(known => $"{known.Name} ({known.Address})"))}.");
        return null;
    }

    /// <summary>Number of users' sessions at a server, from the answers of all proxies.</summary>
    public static int SessionsAt(string store, string server, IEnumerable<NodeAnswer<AdminNode>> answers) =>
        answers.Sum(answer => answer.Value?.ByServer.GetValueOrDefault($"{store} {server}") ?? 0);

    private static async Task<int> ListAsync(ProxyNodes nodes, string? only, bool isJson, CancellationToken stop)
    {
        if (nodes.Servers is not { } desk)
        {
            return await OperatorCommand.RefuseAsync("Routing:Mode is static: users are kept on one server each only with Consul.");
        }

        var stores = (await desk.ListAsync(stop)).Where(listing => only is null || listing.Store == only).ToList();
        if (stores.Count == 0)
        {
            return await OperatorCommand.RefuseAsync(only is null ? "No store has several servers." : $"{only} is no store with several servers.");
        }

        var answers = await nodes.AskAsync(null, (client, at, token) => client.NodeAsync(at, token), stop);
        Terminal.Out.WriteLine(isJson ? Json(stores, answers) : string.Join("\n\n", stores.Select(listing => Text(listing, answers))));
        return await OperatorCommand.TellUnansweredAsync(answers);
    }

    private static string Json(IEnumerable<ServerListing> stores, IReadOnlyList<NodeAnswer<AdminNode>> answers) =>
        OperatorCommand.Json(stores.Select(listing => new
        {
            listing.Store,
            listing.Epoch,
            listing.Missing,
            listing.Unconfirmed,
            listing.Lost,
            servers = listing.Servers.Select(server => new
            {
                server.Name,
                server.Address,
                server.Weight,
                server.Places,
                Sessions = SessionsAt(listing.Store, server.Name, answers),
                server.State,
                server.Since,
                server.Why,
            }),
        }));

    internal static string Text(ServerListing listing, IReadOnlyList<NodeAnswer<AdminNode>> answers)
    {
        var table = new TextTable("SERVER", "ADDRESS", "WEIGHT", "PLACES", "SESSIONS", "STATE", "SINCE", "WHY");
        foreach (var server in listing.Servers)
        {
            table.Add(
                server.Name, server.Address, server.Weight.ToString(CultureInfo.InvariantCulture), server.Places.ToString(CultureInfo.InvariantCulture),
                SessionsAt(listing.Store, server.Name, answers).ToString(CultureInfo.InvariantCulture), server.State,
                server.Since?.ToString("yyyy-MM-dd HH:mm:ss'Z'", CultureInfo.InvariantCulture), server.Why);
        }

        return string.Join('\n', [$"{listing.Store}: {Promise(listing)}", table.ToString(), .. Unreachable(listing, answers)]);
    }

    // Describes the servers to which proxies cannot connect. Such a server may still be listed as up. That happens if only some proxies cannot reach it, or if
    // too many servers are down at once.
    private static IEnumerable<string> Unreachable(ServerListing listing, IReadOnlyList<NodeAnswer<AdminNode>> answers) =>
        from answer in answers
        from down in answer.Value?.Down ?? []
        where down.Store == listing.Store
        group (answer.Value!.Name, down.Reason) by down.Address into failed
        select $"{string.Join(", ", failed.Select(one => one.Name).Distinct())} cannot connect to {failed.Key}: {failed.First().Reason}";

    private static string Promise(ServerListing listing) => listing switch
    {
        { IsSpreadFree: true } => "its users may use any server (spread: free)",
        { IsOutdated: true } => "Consul has an older table than the proxies: was it restored from a backup? See docs/shared-storage.md",
        { Missing: [_, ..] } => $"a user may be on several servers, because these proxies do not take part: {string.Join(", ", listing.Missing)}. "
            + "Are they older versions? If not, their /readyz?verbose says why",
        { Epoch: null } => "the proxies begin to keep each user on one server",
        _ when listing.Servers.Sum(server => server.Places) is var kept && kept < PlaceHash.Count =>
            $"the proxies begin to keep each user on one server: {kept} of {PlaceHash.Count} places are done",
        { Lost: [_, ..] } => $"each user is on one server; changes wait for {string.Join(", ", listing.Lost)}, which does not run and may still have users on servers. "
            + "If it is switched off for good: mailproxy proxies forget NODE",
        { Unconfirmed: [_, ..] } => $"each user is on one server; a change waits for {string.Join(", ", listing.Unconfirmed)}",
        _ => "each user is on one server",
    };
}
