namespace MailProxy.Moves.Bulk;

/// <summary>The progress of a bulk move, and the expected time until its end.</summary>
/// <param name="Octets">The size of the mail that is to be moved.</param>
/// <param name="Elapsed">The time since the first move began.</param>
internal readonly record struct Estimate(int Users, long Octets, int Done, int Failed, long OctetsDone, TimeSpan Elapsed)
{
    // Moving a user who has no mail still takes about 0.4 s. A store could copy 10 MB in that time (25 MB/s, docs/performance.md). So the estimate adds 10 MB
    // to the size of each user's mail.
    private const double OctetsOfUser = 10_000_000;

    public int Left => Math.Max(0, Users - Done - Failed);

    public double PerMinute => Elapsed > TimeSpan.Zero ? Done / Elapsed.TotalMinutes : 0;

    /// <summary>The expected time until the last move ends, or null if no user was moved yet.</summary>
    public TimeSpan? Remaining
    {
        get
        {
            if (Done == 0 || Elapsed <= TimeSpan.Zero)
            {
                return null;
            }

            var done = OctetsDone + (Done * OctetsOfUser);
            var left = Math.Max(0, Octets - OctetsDone) + (Left * OctetsOfUser);
            return Left == 0 ? TimeSpan.Zero : Elapsed * (left / done);
        }
    }
}
