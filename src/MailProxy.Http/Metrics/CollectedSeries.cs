namespace MailProxy.Http.Metrics;

/// <summary>The values of a metric for one combination of tags.</summary>
/// <param name="bounds">The upper bounds of a histogram's buckets, or null if the metric is not a histogram.</param>
internal sealed class CollectedSeries(KeyValuePair<string, object?>[] tags, double[]? bounds)
{
    private const int Parts = 8;

    // The value is split into parts, and each thread picks a part by its thread id. A single shared number would be slow, because the CPU cores would contend
    // for it a dozen times in each login.
    private readonly Part?[] _parts = new Part?[Parts];

    public IReadOnlyList<KeyValuePair<string, object?>> Tags => tags;

    public bool Has(ReadOnlySpan<KeyValuePair<string, object?>> other)
    {
        // A local array lets the compiler leave out the checks of the index.
        var own = tags;
        if (other.Length != own.Length)
        {
            return false;
        }

        // Most tags are constants. A loop without calls keeps its variables in registers.
        var same = 0;
        while (same < own.Length && ReferenceEquals(other[same].Value, own[same].Value) && ReferenceEquals(other[same].Key, own[same].Key))
        {
            same++;
        }

        return same == own.Length || AreEqual(own.AsSpan(same), other[same..]);
    }

    /// <param name="isTotal">True to replace the stored value, false to add to it.</param>
    public void Record(double value, bool isTotal)
    {
        var index = isTotal ? 0 : Environment.CurrentManagedThreadId & (Parts - 1);
        var part = _parts[index] ?? Interlocked.CompareExchange(ref _parts[index], new Part(bounds), null) ?? _parts[index]!;
        part.Record(value, isTotal);
    }

    /// <summary>Returns the current value. For a histogram, returns the sum of its values and the count in each bucket.</summary>
    public CollectedValue Read()
    {
        var sum = 0.0;
        var buckets = new long[bounds?.Length + 1 ?? 0];
        foreach (var part in _parts)
        {
            sum += part?.AddTo(buckets) ?? 0;
        }

        return new CollectedValue(sum, bounds ?? [], buckets);
    }

    private static bool AreEqual(ReadOnlySpan<KeyValuePair<string, object?>> own, ReadOnlySpan<KeyValuePair<string, object?>> other)
    {
        for (var i = 0; i < own.Length; i++)
        {
            if (!Equals(other[i].Value, own[i].Value) || other[i].Key != own[i].Key)
            {
                return false;
            }
        }

        return true;
    }

    // This class uses no lock, because a lock would slow down each login. So a scrape may see a measurement in a bucket before the measurement is added to the
    // sum.
    private sealed class Part(double[]? bounds)
    {
        private readonly long[] _buckets = new long[bounds?.Length + 1 ?? 0];
        private double _value;

        public void Record(double value, bool isTotal)
        {
            if (bounds is not null)
            {
                var (index, own) = (0, bounds);
                while (index < own.Length && value > own[index])
                {
                    index++;
                }

                Interlocked.Increment(ref _buckets[index]);
            }

            double before;
            do
            {
                before = Volatile.Read(ref _value);
            }
            while (!Interlocked.CompareExchange(ref _value, isTotal ? value : before + value, before).Equals(before));
        }

        public double AddTo(long[] buckets)
        {
            for (var index = 0; index < buckets.Length; index++)
            {
                buckets[index] += Interlocked.Read(ref _buckets[index]);
            }

            return Volatile.Read(ref _value);
        }
    }
}

/// <param name="Bounds">The upper bounds of all buckets but the last one, which has no bound.</param>
internal sealed record CollectedValue(double Sum, double[] Bounds, long[] Buckets);
