namespace MailProxy.Routing.Places;

/// <summary>Tells an operator that a failover waits for proxies or for its fence, and how to end the wait.</summary>
internal static class FailoverWait
{
    private const int MostNames = 5;

    /// <param name="unconfirmed">The proxies that have not confirmed the table.</param>
    public static List<StoppedTakeover> Of(string store, PlaceTable table, IReadOnlyList<UnconfirmedProxy> unconfirmed)
    {
        if (unconfirmed.Count == 0)
        {
            return [];
        }

        var failed = table.Servers.Where(server => server.State == ServerState.Leaving);
        return [.. failed.Select(server => new StoppedTakeover(store, server.Name, Explain(store, table, server, unconfirmed)))];
    }

    private static string Explain(string store, PlaceTable table, PlaceServer failed, IReadOnlyList<UnconfirmedProxy> unconfirmed)
    {
        // A running proxy that waits for the fence does its duty. Switching it off would only lock more users out.
        var awaitsFence = PlaceSettlement.AwaitsFence(table, failed);
        var blamed = unconfirmed.Where(proxy => !(awaitsFence && proxy.IsRunning)).Select(proxy => PrintableText.Of(proxy.Node)).ToList();
        var fault = awaitsFence ? "has failed, and its fence has not succeeded; the proxies' log says why." : "has failed.";
        var forcedSwitch = ForcedSwitchOf(store, table);
        if (blamed.Count == 0)
        {
            return forcedSwitch is null ? $"{fault} Repair the fence or the server" : $"{fault} To go on without it, run: {forcedSwitch}";
        }

        var names = string.Join(", ", blamed.Take(MostNames));
        var more = blamed.Count > MostNames ? $" and {blamed.Count - MostNames} more" : "";
        var forget = blamed is [var only] ? $"mailproxy proxies forget {only}" : "mailproxy proxies forget NODE, for each of them";
        return $"{fault} Its failover waits for these proxies: {names}{more}. "
            + "A site that is cut off looks like one that is down, so first switch them off or isolate them. "
            + $"Then run: {forcedSwitch ?? forget}";
    }

    // On shared storage two servers must never write at once, so no switch can be forced there.
    private static string? ForcedSwitchOf(string store, PlaceTable table) => table.Serving is not null && table.NextOf(0) != table.OwnerOf(0)
        ? $"mailproxy servers switch {store} {table.Servers[table.NextOf(0)].Name} --force"
        : null;
}

/// <param name="IsRunning">True if the proxy has its session in Consul.</param>
internal sealed record UnconfirmedProxy(string Node, bool IsRunning);
