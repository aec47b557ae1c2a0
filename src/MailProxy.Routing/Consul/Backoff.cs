namespace MailProxy.Routing.Consul;

/// <summary>
/// Computes the pauses after failures. Each pause is twice as long as the one before, up to a limit. Each pause is then shortened by a random amount of up to
/// half, so that many proxies do not try again at the same moment.
/// </summary>
internal sealed class Backoff(TimeSpan first, TimeSpan longest, Random random)
{
    // This number of doublings is always enough to reach the longest pause.
    private const int MaxDoublings = 16;

    private int _failures;

    /// <summary>Counts one more failure, and returns the pause after this failure.</summary>
    public TimeSpan Next()
    {
        var full = Math.Min(longest.TotalMilliseconds, first.TotalMilliseconds * Math.Pow(2, Math.Min(_failures++, MaxDoublings)));
        return TimeSpan.FromMilliseconds(full * (0.5 + (random.NextDouble() / 2)));
    }

    public void Reset() => _failures = 0;
}
