namespace MailProxy.Operations.Status;

/// <summary><c>mailproxy traffic</c>.</summary>
internal static class TrafficOperation
{
    public static async Task<TrafficAnswer> ReadTrafficAsync(OperationCall call, TrafficRequest request)
    {
        var answers = await call.Cluster.Proxies.AskSomeAsync(null, ProxyRequests.Traffic.With(new(request.Day ? "true" : null)), call.Stop);
        var nodes = answers.Values();
        static TrafficCounts Sum(IEnumerable<TrafficCounts> counts) => counts.Aggregate((sum, one) => sum.Add(one));

        // A step that has just ended is left out, because not every proxy may have taken its sample.
        var newest = call.Cluster.Time.GetUtcNow().AddSeconds(-1);
        List<TrafficSample> Add(IEnumerable<TrafficSample> samples) =>
        [
            .. samples.Where(sample => sample.Time < newest).GroupBy(sample => sample.Time).OrderBy(step => step.Key)
                .Select(step => new TrafficSample(step.Key, step.Sum(one => one.Sessions), Sum(step.Select(one => one.Counts)))),
        ];
        return new(
            Add(nodes.SelectMany(node => node.Samples)),
            nodes.SelectMany(node => node.Stores).GroupBy(store => store.Key, store => store.Value).ToDictionary(same => same.Key, Sum), answers.Unanswered())
        {
            Day = request.Day ? Add(nodes.SelectMany(node => node.Day ?? [])) : null,
        };
    }
}

public sealed record TrafficRequest : Request<TrafficAnswer>
{
    [Option("Also count the last day. The JSON has it in steps of five minutes.")]
    public bool Day { get; init; }
}
