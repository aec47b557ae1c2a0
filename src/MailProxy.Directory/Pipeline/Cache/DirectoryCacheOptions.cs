namespace MailProxy.Directory.Pipeline.Cache;

/// <summary>The settings in the section <c>Directory:Cache</c>: how long the directory's answers are kept.</summary>
public sealed class DirectoryCacheOptions
{
    /// <summary>
    /// How long a correct password is accepted again without asking the directory. During this time, disabled users can still log in, and old passwords still
    /// work. With the provider file, changes apply at once. 0: ask at each login.
    /// </summary>
    /// <remarks>
    /// With the default, a disabled user can log in for one more minute. This matters little, because sessions last for hours anyway. In return, the directory
    /// gets far fewer requests when all clients connect again after a network fault.
    /// </remarks>
    [Range(typeof(TimeSpan), "00:00:00", "1.00:00:00")]
    public TimeSpan Positive { get; set; } = TimeSpan.FromMinutes(1);

    /// <summary>
    /// How long the same wrong password is refused again without asking the directory. Use 10m for an auth_http service that asks an LDAP server which locks
    /// accounts. 0: ask each time.
    /// </summary>
    /// <remarks>The cache refuses only a repeated wrong password. If the user enters another password, the directory is asked at once.</remarks>
    [Range(typeof(TimeSpan), "00:00:00", "00:10:00")]
    public TimeSpan Negative { get; set; } = TimeSpan.FromSeconds(5);

    /// <summary>
    /// How long an expired answer is still used while the directory cannot be reached. Users then log in with a password that has worked at this node,
    /// unless the directory has since refused that password or the account. 0: never.
    /// </summary>
    /// <remarks>
    /// With the default of twelve hours, mail goes on even if the directory is down for a night. Users who have not logged in recently must wait until the
    /// directory works again.
    /// </remarks>
    [Range(typeof(TimeSpan), "00:00:00", "7.00:00:00")]
    public TimeSpan LastGood { get; set; } = TimeSpan.FromHours(12);

    /// <summary>
    /// Maximum number of cached answers about logins. The same number of answers about addresses is cached as well. An answer takes about 300 bytes.
    /// Empty: one for each 8 kB of the memory that the process may use, from 100,000 to 4 million.
    /// </summary>
    [Range(16, 10_000_000)]
    public int? Entries { get; set; }

    internal int Capacity => Entries ?? TableSize.AtLeast(100_000);

    internal bool IsOff => Positive == TimeSpan.Zero && Negative == TimeSpan.Zero && LastGood == TimeSpan.Zero;

    public IEnumerable<string> Validate(string path) => SettingRanges.Validate(this, path);
}
