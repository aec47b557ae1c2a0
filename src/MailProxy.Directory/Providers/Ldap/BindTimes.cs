namespace MailProxy.Directory.Providers.Ldap;

/// <summary>
/// Remembers how long the LDAP server took for the last password checks. If a login is refused without asking the server, it is delayed for as long as a recent
/// password check took. A quick refusal could reveal who has an account.
/// </summary>
internal sealed class BindTimes
{
    private const int Places = 32;

    // The shortest delay that is worth a timer.
    private static readonly TimeSpan Shortest = TimeSpan.FromMilliseconds(1);

    private readonly long[] _ticks = new long[Places];
    private uint _learnt;
    private uint _told;

    public void Learn(TimeSpan time) => Volatile.Write(ref _ticks[(Interlocked.Increment(ref _learnt) - 1) % Places], time.Ticks);

    /// <summary>Returns the duration of one of the recent password checks, each in turn, or zero if no delay is needed.</summary>
    public TimeSpan Next()
    {
        var known = Math.Min(Volatile.Read(ref _learnt), Places);
        var time = known == 0 ? TimeSpan.Zero : TimeSpan.FromTicks(Volatile.Read(ref _ticks[Interlocked.Increment(ref _told) % known]));
        return time < Shortest ? TimeSpan.Zero : time;
    }
}
