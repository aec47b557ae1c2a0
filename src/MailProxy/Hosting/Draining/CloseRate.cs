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

        // _due is the number of sessions that this step is allowed to end. At most 1 of the unused number carries over to the next step. Otherwise _due would
        // grow while there are no sessions, and a later step would end many at once.
        _due = Math.Min(_due - count, 1);
        return count;
    }
}
