namespace MailProxy.Directory.Pipeline.Throttle;

/// <summary>Lets login attempts begin one after the other, even if many arrive at once. This type is not thread-safe.</summary>
internal struct Turns
{
    // Waits shorter than this (in seconds) come from rounding errors, and count as zero.
    private const double Instant = 0.001;

    private double _next;

    /// <summary>
    /// Reserves the next possible time for an attempt, and returns the seconds until that time. If the wait would be longer than allowed, the method reserves
    /// nothing and returns null.
    /// </summary>
    /// <param name="now">The current time in seconds.</param>
    /// <param name="apart">The seconds between this attempt and the next.</param>
    /// <param name="patience">The longest allowed wait in seconds.</param>
    public double? Take(double now, double apart, double patience)
    {
        var wait = _next - now < Instant ? 0 : _next - now;
        if (wait > patience)
        {
            return null;
        }

        _next = now + wait + apart;
        return wait;
    }
}
