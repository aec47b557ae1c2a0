namespace MailProxy.Hosting.Draining;

/// <summary>Spreads the end of sessions evenly over the remaining time, so that not all clients log in elsewhere in the same second.</summary>
/// <param name="leastRate">Minimum number of sessions to end per second.</param>
internal sealed class CloseRate(int leastRate)
{
    private double _due;

    /// <summary>Returns the number of sessions to end in this step.</summary>
    /// <param name="left">Number of sessions that still have to be ended.</param>
    /// <param name="time">Time until all sessions must have been told to end.</param>
    public int Next(int left, TimeSpan step, TimeSpan time)
    {
        if (time <= step)
        {
            return left;
        }

        _due += Math.Max(left * (step / time), leastRate * step.TotalSeconds);
        var count = Math.Min(left, (int)_due);

        // At most one unused session carries over to the next step. Otherwise a period without sessions would be followed by a burst.
        _due = Math.Min(_due - count, 1);
        return count;
    }
}
