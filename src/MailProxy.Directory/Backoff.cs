namespace MailProxy.Directory;

/// <summary>
/// Exponential backoff with jitter: the pause doubles with each consecutive failure. Because of the jitter, nodes that failed at the same time retry at
/// different times.
/// </summary>
internal static class Backoff
{
    // The pause doubles at most this many times. With more doublings, the number would overflow.
    private const int MostDoublings = 20;

    /// <summary>Returns the pause before the next attempt.</summary>
    /// <param name="failures">The number of consecutive failures, not counting the latest: 0 after the first failure.</param>
    public static TimeSpan After(int failures, TimeSpan first, TimeSpan longest, double chance)
    {
        var full = first * (1L << Math.Clamp(failures, 0, MostDoublings));
        return (full < longest ? full : longest) * (0.5 + (chance / 2));
    }
}
