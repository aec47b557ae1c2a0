namespace MailProxy.Directory.Pipeline.Throttle;

/// <summary>
/// Delays the refusals of logins, so that each refusal takes as long as the slowest recent refusal. Many directories answer faster or slower for an unknown
/// user than for a wrong password. Without the delay, the response time could reveal who has an account.
/// </summary>
internal sealed class RefusalDelay(TimeProvider time)
{
    // The longest delay. A directory that was slow once must not delay everybody.
    private static readonly TimeSpan Longest = TimeSpan.FromSeconds(1);

    // Time is divided into periods of this length. The slowest refusal of each period is remembered until the next period ends.
    private static readonly TimeSpan Period = TimeSpan.FromMinutes(10);

    private readonly Lock _gate = new();
    private long _since = time.GetTimestamp();
    private TimeSpan _slowest;
    private TimeSpan _slowestBefore;

    /// <summary>Waits until a refusal may be sent to the client.</summary>
    public Task WaitAsync(long began, CancellationToken cancellationToken)
    {
        var now = time.GetTimestamp();
        var took = time.GetElapsedTime(began, now);
        var rest = SlowestWith(took < Longest ? took : Longest, now) - took;
        return rest > TimeSpan.Zero ? Task.Delay(rest, time, cancellationToken) : Task.CompletedTask;
    }

    private TimeSpan SlowestWith(TimeSpan took, long now)
    {
        lock (_gate)
        {
            if (time.GetElapsedTime(_since, now) is var age && age >= Period)
            {
                (_slowestBefore, _slowest, _since) = (age < 2 * Period ? _slowest : TimeSpan.Zero, TimeSpan.Zero, now);
            }

            _slowest = took > _slowest ? took : _slowest;
            return _slowest > _slowestBefore ? _slowest : _slowestBefore;
        }
    }
}
