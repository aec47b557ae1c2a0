namespace MailProxy.Directory.Providers.Ldap;

/// <summary>The time limit for a whole request, including the wait for a free thread and the attempts on all LDAP servers.</summary>
internal readonly struct Deadline(TimeProvider time, TimeSpan budget)
{
    private readonly long _start = time.GetTimestamp();

    /// <summary>The time that is left until the deadline, or a negative time after it.</summary>
    public TimeSpan Remaining => budget - time.GetElapsedTime(_start);

    /// <summary>
    /// Returns the given limit, or the remaining time if it is shorter. The result is at least a millisecond, because libldap treats 0 as "no limit".
    /// </summary>
    public TimeSpan AtMost(TimeSpan limit)
    {
        var remaining = Remaining;
        return remaining >= limit ? limit : remaining > TimeSpan.FromMilliseconds(1) ? remaining : TimeSpan.FromMilliseconds(1);
    }
}
