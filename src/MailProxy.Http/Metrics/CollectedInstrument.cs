using System.Diagnostics.Metrics;
using System.Runtime.InteropServices;

namespace MailProxy.Http.Metrics;

/// <summary>The values of one metric, for each combination of its tags.</summary>
internal sealed class CollectedInstrument
{
    // The maximum number of values that one metric exports. The limit protects the memory of Prometheus and of this process. It is enough for 3,000 stores with
    // three values each.
    private const int MostValues = 10_000;

    // A power of two. A metric with MostValues has 20 series in each row.
    private const int Rows = 512;

    private static readonly double[] Seconds = [.. TimeBuckets.Seconds];

    // Each histogram exports one value per bucket bound, and three more: the sum, the count and the +Inf bucket.
    private static readonly int MostHistograms = MostValues / (Seconds.Length + 3);

    private readonly Lock _gate = new();
    private readonly bool _isTotal;

    // The series in the order of their creation, so that /metrics always lists them in the same order.
    private readonly List<CollectedSeries> _series = [];

    // Finds a series by the hash code of its tag values. Look-ups must be fast: every login updates metrics, and a cluster with many stores has thousands of
    // series. An entry never changes, so readers need no lock.
    private readonly Entry?[] _byHash = new Entry?[Rows];

    public CollectedInstrument(Instrument instrument)
    {
        var kind = instrument.GetType().Name;
        (Name, Unit, Help) = (instrument.Name, instrument.Unit ?? "", instrument.Description ?? "");
        IsObservable = instrument.IsObservable;
        Kind = kind.StartsWith("Histogram", StringComparison.Ordinal) ? MetricKind.Histogram
            : kind.StartsWith("Counter", StringComparison.Ordinal) || kind.StartsWith("ObservableCounter", StringComparison.Ordinal) ? MetricKind.Counter
            : MetricKind.Gauge;

        // Observable instruments and gauges report their current value. All other instruments report changes.
        _isTotal = IsObservable || kind.StartsWith("Gauge", StringComparison.Ordinal);
    }

    /// <summary>The name in the code, such as <c>mailproxy.splice.io</c>.</summary>
    public string Name { get; }

    /// <summary>The unit in UCUM notation, such as <c>s</c>, <c>By</c> or <c>{session}</c>.</summary>
    public string Unit { get; }

    public string Help { get; }

    /// <summary>
    /// True if the values are kept after their meter is disposed. That happens, for example, when a reload of the settings replaces the user directory. If a
    /// counter fell to zero then, Prometheus would assume a restart.
    /// </summary>
    public bool IsKept => !IsObservable && Kind != MetricKind.Gauge;

    public MetricKind Kind { get; }

    public bool IsObservable { get; }

    public IReadOnlyList<CollectedSeries> Series
    {
        get
        {
            lock (_gate)
            {
                return [.. _series];
            }
        }
    }

    /// <summary>Clears the series of an observable instrument before it is read again, because some of the series may no longer exist.</summary>
    public void BeginCollection()
    {
        if (IsObservable)
        {
            lock (_gate)
            {
                _series.Clear();
                Array.Clear(_byHash);
            }
        }
    }

    public void Record(double value, ReadOnlySpan<KeyValuePair<string, object?>> tags)
    {
        var hash = HashOf(tags);
        (Find(hash, tags) ?? Add(hash, tags))?.Record(value, _isTotal);
    }

    // This must be cheap, because each login looks up a dozen series. It uses only the length, the first letter and the last four letters of a long string.
    // That is enough to tell the names of listeners, login phases and stores apart.
    private static int HashOf(ReadOnlySpan<KeyValuePair<string, object?>> tags)
    {
        ulong hash = 0;
        foreach (var tag in tags)
        {
            hash *= 31;
            if (tag.Value is string { Length: >= 4 } text)
            {
                hash += MemoryMarshal.Read<ulong>(MemoryMarshal.AsBytes(text.AsSpan(text.Length - 4, 4))) + (uint)(text.Length + text[0]);
            }
            else if (tag.Value is not (null or ""))
            {
                hash += (uint)tag.Value.GetHashCode();
            }
        }

        return (int)((hash * 0x9E37_79B9_7F4A_7C15) >> 32);
    }

    private CollectedSeries? Find(int hash, ReadOnlySpan<KeyValuePair<string, object?>> tags)
    {
        for (var entry = _byHash[hash & (Rows - 1)]; entry is not null; entry = entry.Next)
        {
            if (entry.Hash == hash && entry.Series.Has(tags))
            {
                return entry.Series;
            }
        }

        return null;
    }

    // Adds the series for these tags. Returns null if the metric already has the maximum number of series.
    private CollectedSeries? Add(int hash, ReadOnlySpan<KeyValuePair<string, object?>> tags)
    {
        lock (_gate)
        {
            if (Find(hash, tags) is { } found)
            {
                return found;
            }

            if (_series.Count == (Kind == MetricKind.Histogram ? MostHistograms : MostValues))
            {
                return null;
            }

            var added = new CollectedSeries(tags.ToArray(), Kind == MetricKind.Histogram ? Seconds : null);
            _series.Add(added);
            var row = hash & (Rows - 1);
            Volatile.Write(ref _byHash[row], new(hash, added, _byHash[row]));
            return added;
        }
    }

    private sealed record Entry(int Hash, CollectedSeries Series, Entry? Next);
}

internal enum MetricKind
{
    Counter,
    Gauge,
    Histogram,
}
