namespace MailProxy.Moves.OldCopies;

/// <summary>
/// After a failover, the server that served before may have mail that was never copied. No command sees that mail, and a
/// deletion at the store reaches it by replication when the server returns. Each look costs at most two reads in Consul.
/// </summary>
internal static class UnmergedServers
{
    /// <exception cref="MoveException">The store has such a server, so nothing may be deleted there.</exception>
    public static async Task RequireNoneAsync(MoveContext context, string store, CancellationToken stop)
    {
        if (await DescribeAsync(context, store, stop) is { } found)
        {
            throw new MoveException($"Nothing is deleted at {store} for now. {found}") { Cause = MoveCauses.Unmerged };
        }
    }

    /// <summary>Returns sentences that name each such server and what to do, or null if the store has none.</summary>
    public static async Task<string?> DescribeAsync(MoveContext context, string store, CancellationToken stop)
    {
        if (context.NodeOf(store) is not { } node)
        {
            return null;
        }

        List<string> found = [];
        if (node.Placement is not null)
        {
            var servers = await context.Routes.Servers.FindUnmergedServersAsync(store, stop);
            found.AddRange(servers.Select(server => Describe(
                store, server, $"When it is back and both have each other's mail, run '{Command("caught-up", store, server)}'.")));
        }

        if (StoreKinds.Of(node) == StoreKind.Reference && await context.Routes.Servers.FindUnmergedNodeAsync(store, stop) is { } away)
        {
            found.Add(Describe(store, away.Host, "Start it, and put its mail back (docs/store-standby.md#when-things-are-put-back)."));
        }

        return found.Count == 0 ? null : PrintableText.Of(string.Join(' ', found), int.MaxValue);
    }

    private static string Describe(string store, string server, string howToMerge) =>
        $"The server {server} has served {store}, and may have mail that was never copied. {howToMerge} "
        + $"If its disk is lost for good, run '{Command("lost", store, server)}'.";

    private static string Command(string verb, string store, string server) => $"mailproxy servers {verb} {store} {ShellWord.Of(server)}";
}
