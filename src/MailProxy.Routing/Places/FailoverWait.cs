namespace MailProxy.Routing.Places;

/// <summary>Tells an operator that a failover waits for silent proxies, and how to end the wait.</summary>
internal static class FailoverWait
{
    private const int MostNames = 5;

    /// <param name="unconfirmed">The proxies that have not confirmed the table.</param>
    public static List<StoppedTakeover> Of(string store, PlaceTable table, IReadOnlyList<string> unconfirmed)
    {
        if (unconfirmed.Count == 0)
        {
            return [];
        }

        var names = string.Join(", ", unconfirmed.Take(MostNames).Select(name => PrintableText.Of(name)));
        var more = unconfirmed.Count > MostNames ? $" and {unconfirmed.Count - MostNames} more" : "";
        var why = $"has failed, and its failover waits for these proxies: {names}{more}. "
            + "A site that is cut off looks like one that is down, so first switch them off or isolate them. "
            + $"Then run: {CommandFor(store, table, unconfirmed)}";
        return [.. table.Servers.Where(server => server.State == ServerState.Leaving).Select(server => new StoppedTakeover(store, server.Name, why))];
    }

    // On shared storage two servers must never write at once, so no switch can be forced there.
    private static string CommandFor(string store, PlaceTable table, IReadOnlyList<string> unconfirmed)
    {
        if (table.Serving is not null && table.NextOf(0) != table.OwnerOf(0))
        {
            return $"mailproxy servers switch {store} {table.Servers[table.NextOf(0)].Name} --force";
        }

        return unconfirmed is [var only] ? $"mailproxy proxies forget {PrintableText.Of(only)}" : "mailproxy proxies forget NODE, for each of them";
    }
}
