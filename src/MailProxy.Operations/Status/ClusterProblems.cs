using System.Diagnostics.Metrics;

namespace MailProxy.Operations.Status;

/// <summary>
/// Offers the problems that no single proxy sees as a metric, so that alerts know all that <c>status</c> does. The
/// cluster is asked only while somebody reads the metrics.
/// </summary>
internal sealed class ClusterProblems : IDisposable
{
    // Each proxy asks all others. So with many proxies it does that less often, and each is asked once a second.
    private static readonly TimeSpan Fresh = TimeSpan.FromSeconds(15);
    private static readonly TimeSpan FreshForEachProxy = TimeSpan.FromSeconds(1);

    private readonly Meter _meter = new("MailProxy.Cluster");
    private readonly Func<ClusterView> _open;
    private readonly SharedAnswer<StatusAnswer?> _status;
    private readonly CancellationToken _stop;
    private volatile StatusAnswer? _last;

    /// <param name="open">Returns the cluster as this node sees it now.</param>
    public ClusterProblems(Func<ClusterView> open, TimeProvider time, CancellationToken stop)
    {
        (_open, _status, _stop) = (open, new(AskAsync, time), stop);
        _meter.CreateObservableGauge(
            "mailproxy.cluster.problems", Observe, "{problem}", "The problems of 'mailproxy status' that no single proxy sees, by kind.");
    }

    public void Dispose() => _meter.Dispose();

    // A scrape never waits: it gets the last results, and has new ones fetched for the next.
    private IEnumerable<Measurement<int>> Observe()
    {
        _ = _status.GetAsync(TimeSpan.FromTicks(Math.Max(Fresh.Ticks, FreshForEachProxy.Ticks * (_last?.Proxies ?? 0))));
        return (_last?.Problems ?? []).Where(problem => problem.SeenBy.Count == 0).CountBy(problem => problem.Kind)
            .Select(kind => new Measurement<int>(kind.Value, new KeyValuePair<string, object?>("mailproxy.problem", kind.Key)));
    }

    private async Task<StatusAnswer?> AskAsync()
    {
        await using var cluster = _open();
        var call = new OperationCall { Operator = "the metrics", Cluster = cluster, Report = _ => { }, Notes = TextWriter.Null, Stop = _stop };
        try
        {
            _last = (StatusAnswer)await OperationTable.For(new StatusRequest()).RunAsync(call, new StatusRequest());
        }
        catch (OperationException)
        {
            // Consul is away, or this node stops. Other metrics tell of both.
            _last = null;
        }

        return _last;
    }
}
