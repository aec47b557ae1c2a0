namespace MailProxy.Operations.Cluster;

/// <summary>
/// Lists stores to which the proxies cannot connect. Consul's checks of a store can pass although the proxies refuse its certificate or cannot reach it.
/// </summary>
internal static class UnreachableStores
{
    private const int MostNames = 3;

    /// <summary>Asks all proxies, and leaves out those that don't answer.</summary>
    public static async Task<IReadOnlyList<NodeAnswer<AdminNode>>> AskAsync(OperationCall call)
    {
        try
        {
            return await call.Cluster.Proxies.StatesAsync(call.Stop);
        }
        catch (Exception exception) when (exception is ConsulException or CertificateFileException)
        {
            await call.Notes.WriteLineAsync($"The proxies were not asked whether they reach the store: {exception.Message}");
            return [];
        }
    }

    /// <summary>Returns a sentence for each of the store's addresses to which at least one proxy cannot connect.</summary>
    public static IEnumerable<string> Describe(string store, IEnumerable<NodeAnswer<AdminNode>> answers) =>
        answers.SelectMany(answer => (answer.Value?.Down ?? []).Select(down => (Node: answer.Value!.Name, Down: down)))
            .Where(found => found.Down.Store == store)
            .GroupBy(found => (found.Down.Service, found.Down.Address))
            .Select(group =>
            {
                string[] nodes = [.. group.Select(found => found.Node)];
                var names = string.Join(", ", nodes.Take(MostNames)) + (nodes.Length > MostNames ? $" and {nodes.Length - MostNames} more proxies" : "");
                return $"{names} cannot use {group.Key.Service} at {group.Key.Address}: {group.First().Down.Reason}";
            });
}
