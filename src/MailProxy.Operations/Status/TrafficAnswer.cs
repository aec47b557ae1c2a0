namespace MailProxy.Operations.Status;

/// <param name="Samples">The last hour of all proxies together, in steps of ten seconds.</param>
/// <param name="Stores">The last minute of each store.</param>
public sealed record TrafficAnswer(
    IReadOnlyList<TrafficSample> Samples, IReadOnlyDictionary<string, TrafficCounts> Stores, IReadOnlyList<UnansweredProxy> Unanswered) : Answer
{
    /// <summary>The last day, in steps of five minutes. Null without <c>--day</c>.</summary>
    public IReadOnlyList<TrafficSample>? Day { get; init; }

    internal override IReadOnlyList<UnansweredProxy> Silent => Unanswered;

    internal TrafficCounts LastMinute => Samples.TakeLast(60 / TrafficSamples.StepSeconds).Aggregate(TrafficCounts.None, (sum, one) => sum.Add(one.Counts));

    /// <summary>How long a login waited for its store on average, or null if there was none.</summary>
    internal static double? Milliseconds(TrafficCounts counts) => counts.Served == 0 ? null : 1_000 * counts.LoginSeconds / counts.Served;

    internal override string ToText()
    {
        var table = new TextTable("LAST MINUTE", "LOGINS", "REFUSED", "FAILED", "LOGIN MS", "DELIVERED", "DEFERRED", "REJECTED", "BOUNCED");
        var rows = Stores.OrderBy(store => store.Key, StringComparer.Ordinal).Append(new("all", LastMinute)).ToList();
        if (Day is not null)
        {
            rows.Add(new("all, last day", Day.Aggregate(TrafficCounts.None, (sum, one) => sum.Add(one.Counts))));
        }

        foreach (var (name, one) in rows)
        {
            table.Add(
                name, $"{one.Served}", $"{one.Refused}", $"{one.Failed}", $"{Milliseconds(one):0}", $"{one.Delivered}", $"{one.Deferred}", $"{one.Rejected}",
                $"{one.Bounced}");
        }

        return table.ToString();
    }
}
