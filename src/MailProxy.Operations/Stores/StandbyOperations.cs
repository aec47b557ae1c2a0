namespace MailProxy.Operations.Stores;

/// <summary><c>mailproxy servers caught-up</c> and <c>servers lost</c>. See docs/standby.md.</summary>
internal static class StandbyOperations
{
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
}
