using System.Text.Json.Serialization;

namespace MailProxy.Operations.Watching;

/// <summary>A proxy's traffic of the last hour, in steps of ten seconds, and of the last day. Thread-safe.</summary>
internal sealed class TrafficSamples(WatchedNode node)
{
    public const int StepSeconds = 10;

    public const int DayStepSeconds = 300;

    private const int KeptOfDay = 86_400 / DayStepSeconds;
    private const int Kept = 3_600 / StepSeconds;
    private const int Minute = 60 / StepSeconds;

    private readonly Lock _gate = new();
    private readonly Queue<TrafficSample> _samples = [];
    private readonly Queue<Dictionary<string, TrafficCounts>> _byStore = [];
    private readonly Queue<TrafficSample> _day = [];
    private TrafficCounts _total = TrafficCounts.None;
    private TrafficCounts _totalOfDay = TrafficCounts.None;
    private long? _dayStep;

    /// <summary>Call this at the end of each step. The steps follow the clock, so that the samples of several proxies can be added.</summary>
    public void Take()
    {
        var stores = node.Traffic.Stores.ToDictionary(store => store.Key, store => store.Value.Read());
        var total = stores.Values.Append(node.Traffic.Relay.Read()).Aggregate(node.Traffic.Other.Read(), (sum, one) => sum.Add(one));
        var end = DateTimeOffset.FromUnixTimeSeconds((node.Time.GetUtcNow().ToUnixTimeSeconds() + (StepSeconds / 2)) / StepSeconds * StepSeconds);
        lock (_gate)
        {
            _samples.Enqueue(new(end, node.Proxy.Limits.Count, total.Add(_total, -1)));
            _byStore.Enqueue(stores);
            _total = total;
            TakeDay(end, total);
            _ = _samples.Count > Kept && _samples.TryDequeue(out _);
            _ = _byStore.Count > Minute + 1 && _byStore.TryDequeue(out _);
        }
    }

    public NodeTraffic Read(bool withDay)
    {
        lock (_gate)
        {
            var first = _byStore.Count > Minute ? _byStore.Peek() : [];
            return new([.. _samples], (_byStore.LastOrDefault() ?? []).ToDictionary(
                store => store.Key, store => store.Value.Add(first.GetValueOrDefault(store.Key, TrafficCounts.None), -1)))
            {
                Day = withDay ? [.. _day] : null,
            };
        }
    }

    // The caller must hold the lock.
    private void TakeDay(DateTimeOffset end, TrafficCounts total)
    {
        var step = end.ToUnixTimeSeconds() / DayStepSeconds;
        if (step != (_dayStep ??= step))
        {
            _day.Enqueue(new(DateTimeOffset.FromUnixTimeSeconds(step * DayStepSeconds), node.Proxy.Limits.Count, total.Add(_totalOfDay, -1)));
            (_dayStep, _totalOfDay) = (step, total);
        }

        if (_day.Count > KeptOfDay)
        {
            _day.Dequeue();
        }
    }
}

/// <param name="Time">The end of the step.</param>
/// <param name="Sessions">At that time.</param>
public sealed record TrafficSample(DateTimeOffset Time, int Sessions, TrafficCounts Counts);

/// <summary>The answer to <c>GET /v1/traffic</c>.</summary>
/// <param name="Stores">The last minute of each store.</param>
internal sealed record NodeTraffic(IReadOnlyList<TrafficSample> Samples, IReadOnlyDictionary<string, TrafficCounts> Stores)
{
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<TrafficSample>? Day { get; init; }
}
