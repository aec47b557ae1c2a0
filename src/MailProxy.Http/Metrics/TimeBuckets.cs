namespace MailProxy.Http.Metrics;

public static class TimeBuckets
{
    /// <summary>
    /// The buckets that all duration histograms use. Each number is a bucket's upper bound in seconds. The bounds range from a millisecond to a minute. Logins
    /// take a few milliseconds, and the longest time limits are a minute.
    /// </summary>
    public static IReadOnlyList<double> Seconds { get; } = [0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10, 30, 60];
}
