using MailProxy.Moves.Jobs;
using MailProxy.Moves.Room;
using MailProxy.Operations.Locating;

namespace MailProxy.Operations.Status;

/// <summary><c>mailproxy status</c>.</summary>
internal static class StatusOperation
{
    // The proxies report a Consul that hangs, so its jobs and rooms are not waited for.
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(5);

    public static async Task<StatusAnswer> LookAsync(OperationCall call, StatusRequest _)
    {
        using var timeout = new CancellationTokenSource(Patience, call.Cluster.Time);
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(call.Stop, timeout.Token);
        var asking = call.Cluster.Proxies.AskAnyAsync(AskAsync, call.Stop);
        var (jobs, rooms) = (JobsAsync(call.Cluster, limit.Token), RoomsAsync(call.Cluster, limit.Token));
        var setAside = call.Cluster.SetAside.ReadAsync(call, limit.Token);
        var search = LastSearch.ReadAsync(call.Cluster, limit.Token);
        await Task.WhenAll(jobs, rooms, setAside, search).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return ProblemList.Of(
            await asking, jobs.IsCompletedSuccessfully ? await jobs : [], rooms.IsCompletedSuccessfully ? await rooms : new Dictionary<string, StoreRoom>(),
            call.Cluster.Time.GetUtcNow(), setAside.IsCompletedSuccessfully ? await setAside : [], search.IsCompletedSuccessfully ? await search : null);
    }

    // A proxy answers before its probes of hung servers have ended, so it is asked again.
    private static async Task<AdminAnswer<NodeFindings>> AskAsync(AdminClient client, Uri node, CancellationToken stop) =>
        await ProxyRequests.Problems.AskAsync(client, node, stop) is var first && first.Value is { IsLooking: true }
            ? await ProxyRequests.Problems.AskAsync(client, node, stop) : first;

    private static async Task<IReadOnlyList<JobListing>> JobsAsync(ClusterView cluster, CancellationToken stop)
    {
        using var ledger = cluster.Settings.Routing.Mode == RoutingMode.Consul ? new JobLedger(cluster.Settings.Consul, cluster.Time) : null;
        return ledger is null ? [] : await ledger.ListAsync(stop);
    }

    private static async Task<IReadOnlyDictionary<string, StoreRoom>> RoomsAsync(ClusterView cluster, CancellationToken stop) =>
        await cluster.RoomsAsync([.. (await (cluster.Proxies.Consul?.StoresAsync(stop) ?? Task.FromResult<IReadOnlyList<StoreListing>>([])))
            .Select(store => store.Node).OfType<StoreNode>()], stop);
}
