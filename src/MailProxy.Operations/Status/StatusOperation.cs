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
        var asking = call.Cluster.Proxies.AskAnyAsync((client, node, stop) => AskAsync(client, node, call.Cluster.Time, stop), call.Stop);
        var (jobs, rooms) = (JobsAsync(call.Cluster, limit.Token), RoomsAsync(call.Cluster, limit.Token));
        var setAside = call.Cluster.SetAside.ReadAsync(call, limit.Token);
        var search = LastSearch.ReadAsync(call.Cluster, limit.Token);
        var backups = BackupFindings.ReadAsync(call, limit.Token);
        await Task.WhenAll(jobs, rooms, setAside, search, backups).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        var answers = await asking;
        var others = await CompareAsync(call, answers);
        others.AddRange(await backups);
        if (setAside.IsCompletedSuccessfully)
        {
            others.AddRange(SetAsideFindings.Of(await setAside));
        }

        return ProblemList.Of(
            answers, jobs.IsCompletedSuccessfully ? await jobs : [], rooms.IsCompletedSuccessfully ? await rooms : new Dictionary<string, StoreRoom>(),
            call.Cluster.Time.GetUtcNow(), search.IsCompletedSuccessfully ? await search : null, others);
    }

    private static async Task<List<Finding>> CompareAsync(OperationCall call, IReadOnlyList<NodeAnswer<NodeFindings>> answers)
    {
        // A directory that hangs would only delay the answer.
        var comparable = answers.Where(answer => answer.Value is { Settings.ComparesDirectory: true } node
            && !node.Findings.Any(finding => finding.Kind == ProblemKinds.DirectoryDown.Name));
        var directories = await call.Cluster.Directories.FindAsync(call, [.. comparable.Select(answer => answer.Proxy)]);
        var nodes = answers.Values();
        return
        [
            .. new[] { directories }.OfType<Finding>(), .. SettingsComparison.Find(nodes),
            .. ClockOffsets.Find(nodes, call.Cluster.Settings.Watch.ClockOffset),
        ];
    }

    private static async Task<AdminAnswer<NodeFindings>> AskAsync(AdminClient client, Uri node, TimeProvider time, CancellationToken stop)
    {
        var asked = time.GetUtcNow();
        var answer = await ProxyRequests.Problems.AskAsync(client, node, stop);

        // A proxy answers before its probes of hung servers have ended, so it is asked again.
        if (answer.Value is { IsLooking: true })
        {
            asked = time.GetUtcNow();
            answer = await ProxyRequests.Problems.AskAsync(client, node, stop);
        }

        return answer.Value is { } told ? new(told with { ClockOffset = ClockOffsets.Of(told.Now, asked, time.GetUtcNow()) }, null) : answer;
    }

    private static async Task<IReadOnlyList<JobListing>> JobsAsync(ClusterView cluster, CancellationToken stop)
    {
        using var ledger = cluster.Settings.Routing.Mode == RoutingMode.Consul ? new JobLedger(cluster.Settings.Consul, cluster.Time) : null;
        return ledger is null ? [] : await ledger.ListAsync(stop);
    }

    private static async Task<IReadOnlyDictionary<string, StoreRoom>> RoomsAsync(ClusterView cluster, CancellationToken stop) =>
        await cluster.RoomsAsync([.. (await (cluster.Proxies.Consul?.StoresAsync(stop) ?? Task.FromResult<IReadOnlyList<StoreListing>>([])))
            .Select(store => store.Node).OfType<StoreNode>()], stop);
}
