using MailProxy.MoveApi;
using MailProxy.Moves.OldCopies;

namespace MailProxy.Operations.OldCopies;

/// <summary>A node's memory of the set-aside files, for <c>status</c>, which the console and monitoring ask for all the time.</summary>
internal sealed class KnownSetAside
{
    // With many stores, the list is kept for longer, so that a node asks about ten stores a second at most.
    private static readonly TimeSpan FreshForEachStore = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(3);

    private volatile Memory? _last;

    /// <summary>Leaves out the files of stores that do not answer, for those are problems of their own.</summary>
    public async Task<IReadOnlyList<SetAsideFile>> ReadAsync(OperationCall call, CancellationToken stop)
    {
        if (call.Cluster.Proxies.Consul is not { } consul)
        {
            return [];
        }

        if (_last is { } last && call.Cluster.Time.GetElapsedTime(last.ReadAt) < FreshForEachStore * last.Stores)
        {
            return last.Files;
        }

        await using var context = call.Cluster.OpenMoves(call.Operator);
        var stores = (await consul.StoresAsync(stop)).Select(store => store.Node).OfType<StoreNode>().ToList();
        var search = await SetAsideSearch.RunAsync(context, stores.Where(store => store.State != StoreState.Offline), Patience, stop);
        var files = search.Files.Select(found => found.File).ToList();
        _last = new(files, stores.Count, call.Cluster.Time.GetTimestamp());
        return files;
    }

    private sealed record Memory(IReadOnlyList<SetAsideFile> Files, int Stores, long ReadAt);
}
