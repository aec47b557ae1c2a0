namespace MailProxy.Directory.Pipeline.Throttle;

/// <summary>The settings in the section <c>Directory:Guard</c>: protection against password guessing.</summary>
public sealed class ThrottleOptions
{
    /// <summary>
    /// Number of different wrong passwords that a user may send from one address before delays begin. For one address, counted over all users, the limit is 25
    /// times this number. For one user, counted over all addresses, the limit is 4 times this number.
    /// </summary>
    /// <remarks>Most people have several passwords and sometimes mistype them, so five wrong passwords are normal.</remarks>
    [Range(1, 1_000_000)]
    public int Free { get; set; } = 5;

    /// <summary>The same as Free, for an address from which the user has logged in lately (see Known).</summary>
    [Range(1, 1_000_000)]
    public int FreeWhereKnown { get; set; } = 50;

    /// <summary>First delay after too many wrong passwords. Each further wrong password doubles it.</summary>
    [Range(typeof(TimeSpan), "00:00:00", "90.00:00:00", MinimumIsExclusive = true)]
    public TimeSpan FirstDelay { get; set; } = TimeSpan.FromSeconds(1);

    /// <summary>
    /// Longest delay between two attempts. Once the count of wrong passwords reaches twice the allowed number, each new attempt must wait until an old wrong
    /// password is forgotten (see Memory).
    /// </summary>
    /// <remarks>
    /// The longest delay also applies while somebody guesses a user's password from many addresses. It then affects every address from which the user has not
    /// logged in lately. The default is short, because the real user may be at such an address.
    /// </remarks>
    [Range(typeof(TimeSpan), "00:00:00", "90.00:00:00", MinimumIsExclusive = true)]
    public TimeSpan LongestDelay { get; set; } = TimeSpan.FromSeconds(15);

    /// <summary>Longest time for which the proxy delays an attempt. An attempt that would have to wait longer is refused at once.</summary>
    /// <remarks>The default is less than 30 s, because most mail programs give up after this time.</remarks>
    [Range(typeof(TimeSpan), "00:00:00", "90.00:00:00", MinimumIsExclusive = true)]
    public TimeSpan LongestWait { get; set; } = TimeSpan.FromSeconds(20);

    /// <summary>How fast wrong passwords are forgotten: in this time, the count for a user at one address falls by twice the value of Free.</summary>
    [Range(typeof(TimeSpan), "00:00:00", "90.00:00:00", MinimumIsExclusive = true)]
    public TimeSpan Memory { get; set; } = TimeSpan.FromMinutes(15);

    /// <summary>How long an address counts as known for a user, after the user has logged in from it.</summary>
    /// <remarks>At a known address, only wrong passwords for this user from this address can delay a login.</remarks>
    [Range(typeof(TimeSpan), "00:00:00", "90.00:00:00", MinimumIsExclusive = true)]
    public TimeSpan Known { get; set; } = TimeSpan.FromDays(7);

    /// <summary>
    /// Maximum number of users that are remembered. The same maximum applies to addresses, and to pairs of a user and an address. An entry takes about 250
    /// bytes. Empty: one for each 8 kB of the memory that the process may use, from 50,000 to 4 million.
    /// </summary>
    [Range(16, 10_000_000)]
    public int? Entries { get; set; }

    internal int Capacity => Entries ?? TableSize.AtLeast(50_000);

    /// <summary>Maximum number of attempts that are delayed at the same time. Each of them keeps a session open.</summary>
    [Range(1, 1_000_000)]
    public int Waiting { get; set; } = 2_000;

    /// <summary>Networks (192.0.2.0/24) or addresses that are never delayed or refused, and whose wrong passwords are not counted.</summary>
    public List<string> Exempt { get; set; } = [];

    /// <summary>
    /// Whether the log shows the name of a failed login if no such user is known. true: always. This can put passwords into the log, because people sometimes
    /// type their password in place of their name. false: never. Not set: only if the name has one of your domains.
    /// </summary>
    public bool? ShowUnknownUsers { get; set; }

    public IEnumerable<string> Validate(string path) =>
        SettingRanges.Validate(this, path).Concat(PeerNetworks.Validate(Exempt, $"{path}:{nameof(Exempt)}"));
}
