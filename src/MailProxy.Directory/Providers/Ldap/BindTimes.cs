namespace MailProxy.Directory.Providers.Ldap;

/// <summary>
/// Remembers how long the LDAP server took for the last password checks. The proxy refuses some logins without asking the server. Such a refusal would be
/// faster than a real check, and could reveal who has an account. So the proxy delays the refusal by the duration of a recent check.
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

    /// <summary>
    /// Returns the duration of a recent password check, or zero if no delay is needed. Each call takes the next of the remembered durations.
    /// </summary>
    public TimeSpan Next()
    {
        var known = Math.Min(Volatile.Read(ref _learnt), Places);
        var time = known == 0 ? TimeSpan.Zero : TimeSpan.FromTicks(Volatile.Read(ref _ticks[Interlocked.Increment(ref _told) % known]));
        return time < Shortest ? TimeSpan.Zero : time;
    }
}
