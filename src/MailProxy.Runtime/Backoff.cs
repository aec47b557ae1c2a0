namespace MailProxy.Runtime;

/// <summary>
/// Computes the pauses after failures. Each pause is twice as long as the one before, up to a limit. Each pause is then shortened by a random amount of up to
/// half, so that many proxies do not try again at the same moment.
/// </summary>
public sealed class Backoff(TimeSpan first, TimeSpan longest, Random random)
{
    // With more doublings, the pause could overflow.
    private const int MostDoublings = 20;

    private int _failures;

    /// <summary>Returns the pause before the next attempt.</summary>
    /// <param name="failures">The number of consecutive failures, not counting the latest: 0 after the first failure.</param>
    /// <param name="chance">A random number from 0 to 1.</param>
    public static TimeSpan After(int failures, TimeSpan first, TimeSpan longest, double chance)
    {
        var full = first * (1L << Math.Clamp(failures, 0, MostDoublings));
        return (full < longest ? full : longest) * (0.5 + (chance / 2));
    }

    /// <summary>Counts one more failure, and returns the pause after this failure.</summary>
    public TimeSpan Next() => After(_failures++, first, longest, random.NextDouble());

    public void Reset() => _failures = 0;
}
