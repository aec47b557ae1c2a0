using MailProxy.Routing.Places;

namespace MailProxy.Operations.Stores;

/// <summary><c>mailproxy servers switch</c>, <c>servers caught-up</c> and <c>servers lost</c>. See docs/standby.md.</summary>
internal static class StandbyOperations
{
    private static readonly TimeSpan LookEvery = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan TellAfter = TimeSpan.FromSeconds(3);

    public static async Task<ServerStateAnswer> SetCaughtUpAsync(OperationCall call, ServerCaughtUpRequest request)
    {
        var desk = ServerOperations.DeskOf(call);
        var server = ServerOperations.Find(await desk.ListAsync(call.Stop), request.Store, request.Server).Name;
        await ServerOperations.ChangeAsync(desk.SetCaughtUpAsync(request.Store, server, call.Stop));

        // The proxies take the word back at once if the server is still away.
        await Task.Delay(TellAfter, call.Cluster.Time, call.Stop);
        var now = ServerOperations.Find(await desk.ListAsync(call.Stop), request.Store, server);
        if (now.IsBehind)
        {
            throw new OperationException($"{server} is still behind, because {now.Why}.");
        }

        await ServerOperations.ChangeAsync(desk.SetMergedAsync(request.Store, server, call.Stop));
        return new(request.Store, server, "caught-up");
    }

    public static async Task<ServerStateAnswer> SetLostAsync(OperationCall call, ServerLostRequest request)
    {
        var desk = ServerOperations.DeskOf(call);
        var listings = await desk.ListAsync(call.Stop);
        if (!listings.Any(listing => listing.Store == request.Store))
        {
            return await SetNodeLostAsync(call, request);
        }

        var server = ServerOperations.Find(listings, request.Store, request.Server);
        if (server.Places > 0)
        {
            throw new OperationException($"{server.Name} has users of {request.Store}. Give them to another server first.");
        }

        await ServerOperations.ChangeAsync(desk.SetMergedAsync(request.Store, server.Name, call.Stop));
        return new(request.Store, server.Name, "lost");
    }

    public static async Task<ServerStateAnswer> SwitchAsync(OperationCall call, SwitchServerRequest request)
    {
        var desk = ServerOperations.DeskOf(call);
        var server = ServerOperations.Find(await desk.ListAsync(call.Stop), request.Store, request.Server).Name;
        var order = request.Force ? SwitchOrder.Forced : SwitchOrder.Planned;
        await ServerOperations.ChangeAsync(desk.OrderSwitchAsync(request.Store, server, order, call.Stop));
        var (began, told) = (call.Cluster.Time.GetTimestamp(), "");
        while (true)
        {
            var listings = await desk.ListAsync(call.Stop);
            var now = ServerOperations.Find(listings, request.Store, server);
            if (now is { Places: > 0, IsWaiting: false })
            {
                return new(request.Store, server, "serving");
            }

            if (!now.IsWaiting)
            {
                var why = now.Why.Length > 0 ? now.Why : "another switch or a takeover came between";
                throw new OperationException($"{server} does not have the users, because {why}. See docs/standby.md#a-planned-switch.");
            }

            var waiting = WaitingFor(listings.First(listing => listing.Store == request.Store), now);
            if (waiting != told && call.Cluster.Time.GetElapsedTime(began) >= TellAfter)
            {
                await call.Notes.WriteLineAsync($"Waiting for {told = waiting}.");
            }

            await Task.Delay(LookEvery, call.Cluster.Time, call.Stop);
        }
    }

    private static async Task<ServerStateAnswer> SetNodeLostAsync(OperationCall call, ServerLostRequest request)
    {
        await using var context = call.Cluster.OpenMoves(call.Operator);
        var ledger = context.Routes.Servers;
        var node = StoreId.Problem(request.Store) is null ? await ledger.FindUnmergedNodeAsync(request.Store, call.Stop) : null;
        if (node is null)
        {
            throw new OperationException($"No server of {request.Store} waits to be merged, so there is nothing to declare.");
        }

        if (node.Host != request.Server)
        {
            throw new OperationException($"The node of {request.Store} that is not merged is {node.Host}. Name that one.");
        }

        await ledger.DeclareLostAsync(request.Store, node, call.Stop);
        return new(request.Store, node.Host, "lost");
    }

    private static string WaitingFor(ServerListing listing, ServerLook server)
    {
        if (server.Places > 0)
        {
            return "the program Promote";
        }

        var proxies = listing.Unconfirmed.Union(listing.Missing).ToList();
        return proxies.Count > 0 ? $"these proxies: {string.Join(", ", proxies)}" : $"{server.Name} to be ready";
    }
}
