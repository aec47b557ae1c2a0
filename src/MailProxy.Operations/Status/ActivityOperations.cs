namespace MailProxy.Operations.Status;

/// <summary><c>mailproxy traffic</c> and <c>audit</c>.</summary>
internal static class ActivityOperations
{
    public static async Task<TrafficAnswer> ReadTrafficAsync(OperationCall call, TrafficRequest _)
    {
        var answers = await call.Cluster.Proxies.AskSomeAsync(null, ProxyRequests.Traffic.AskAsync, call.Stop);
        var nodes = answers.Values();
        static TrafficCounts Sum(IEnumerable<TrafficCounts> counts) => counts.Aggregate((sum, one) => sum.Add(one));

        // A step that has just ended is left out, because not every proxy may have taken its sample.
        var newest = call.Cluster.Time.GetUtcNow().AddSeconds(-1);
        var steps = nodes.SelectMany(node => node.Samples).Where(sample => sample.Time < newest).GroupBy(sample => sample.Time).OrderBy(step => step.Key);
        return new(
            [.. steps.Select(step => new TrafficSample(step.Key, step.Sum(one => one.Sessions), Sum(step.Select(one => one.Counts))))],
            nodes.SelectMany(node => node.Stores).GroupBy(store => store.Key, store => store.Value).ToDictionary(same => same.Key, Sum), answers.Unanswered());
    }

    public static async Task<AuditAnswer> ReadAuditAsync(OperationCall call, AuditRequest request)
    {
        var answers = await call.Cluster.Proxies.AskSomeAsync(null, ProxyRequests.Audit.AskAsync, call.Stop);
        return new([.. answers.Values().SelectMany(lines => lines).OrderBy(line => line.Time).TakeLast(request.Limit)], answers.Unanswered());
    }
}
