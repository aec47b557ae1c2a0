using MailProxy.Operations.Locating;

namespace MailProxy.Operations.Status;

/// <summary><c>mailproxy status</c>.</summary>
internal static class StatusOperation
{
    // Below the 10 s after which Nagios ends a plugin.
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(8);

    // Also below that, and above the 8 s for which a probe waits for a greeting by default.
    private static readonly TimeSpan ForProbes = TimeSpan.FromSeconds(9);

    public static async Task<StatusAnswer> LookAsync(OperationCall call, StatusRequest _)
    {
        using var timeout = new CancellationTokenSource(Patience, call.Cluster.Time);
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(call.Stop, timeout.Token);
        var asking = call.Cluster.Proxies.AskAnyAsync((client, node, stop) => AskAsync(client, node, call.Cluster.Time, stop), call.Stop);
        var search = LastSearch.None;
        List<StatusSource> sources = [];
        if (call.Cluster.Proxies.Consul is not null)
        {
            sources.AddRange(StatusSource.OfConsul);
            sources.Add(new("the last search", ReadSearchAsync));
        }

        var read = await Task.WhenAll(sources.Select(source => source.ReadAsync(call, limit.Token)));
        var answers = await asking;
        List<Finding> findings = [.. read.SelectMany(found => found), .. await CompareAsync(call, answers)];
        return ProblemList.Of(answers, findings, call.Cluster.Time.GetUtcNow()) with { LastSearch = search.Result };

        // The answer also shows the search's result.
        async Task<IEnumerable<Finding>> ReadSearchAsync(OperationCall _, CancellationToken stop)
        {
            search = await LastSearch.ReadAsync(call.Cluster, stop);
            return search.Findings;
        }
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
        using var timeout = new CancellationTokenSource(ForProbes, time);
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(stop, timeout.Token);
        var asked = time.GetUtcNow();
        var told = WithOffset(await ProxyRequests.Problems.AskAsync(client, node, stop));

        // A proxy answers before its probes of hung servers have ended, so it is asked again.
        for (var again = 0; again < 2 && told.Value is { IsLooking: true }; again++)
        {
            try
            {
                asked = time.GetUtcNow();
                told = WithOffset(await ProxyRequests.Problems.AskAsync(client, node, limit.Token));
            }
            catch (OperationCanceledException) when (!stop.IsCancellationRequested)
            {
                break;
            }
        }

        return told;

        AdminAnswer<NodeFindings> WithOffset(AdminAnswer<NodeFindings> one) =>
            one.Value is { } value ? new(value with { ClockOffset = ClockOffsets.Of(value.Now, asked, time.GetUtcNow()) }, null) : one;
    }
}

public sealed record StatusRequest : Request<StatusAnswer>;
