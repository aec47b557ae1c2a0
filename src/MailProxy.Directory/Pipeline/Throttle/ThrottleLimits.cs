namespace MailProxy.Directory.Pipeline.Throttle;

/// <summary>
/// The limits for wrong passwords, computed from the settings. With the defaults, an attacker can try 45 passwords an hour against one user from one IP
/// address. From all addresses together, attackers can try about 450 an hour against one user. From an address where nobody logs in, they can try 175 an hour
/// against all users together.
/// </summary>
internal sealed class ThrottleLimits(ThrottleOptions options)
{
    // The limit of wrong passwords for a whole IP address is this many times the limit for one user at that address. The factor is high because of offices.
    // Among 300 people, a third of the phones may still have an old password, and they all connect after a restart.
    private const int UsersOfAnAddress = 25;

    // The limit of wrong passwords for one user, from all IP addresses together, is this many times the user's limit at one address. The factor is low, because
    // a user's own mistakes come from few addresses.
    private const int AddressesOfAUser = 4;

    /// <summary>
    /// Each user who has logged in from an address raises the address's limit by this many wrong passwords. This leaves room for the typing errors of real
    /// users. Attackers gain nothing, because they never log in.
    /// </summary>
    public const int ForEachResident = 3;

    /// <summary>The maximum number of logged-in users that raise an address's limit (see <see cref="ForEachResident"/>).</summary>
    public const int MostResidents = 100_000;

    /// <summary>
    /// How much a failed SCRAM, CRAM-MD5 or APOP login counts. An ordinary wrong password counts as 1. With these mechanisms, the proxy cannot tell a repeated
    /// password from a new guess. The weight is lower because a mail program may keep retrying an old password.
    /// </summary>
    public const double OfAProof = 0.2;

    /// <summary>The allowed number of wrong passwords for a user from one address, before delays begin.</summary>
    public int Free { get; } = options.Free;

    /// <summary>The allowed number of wrong passwords if the user has recently logged in from the address.</summary>
    public int FreeWhereKnown { get; } = Math.Max(options.Free, options.FreeWhereKnown);

    /// <summary>
    /// The allowed number of wrong passwords from an address where nobody has logged in. Above this number, attempts from the address are checked one at a
    /// time.
    /// </summary>
    public int AddressFree { get; } = options.Free * UsersOfAnAddress;

    /// <summary>
    /// The number of wrong passwords that one user may get from new IP addresses, in total. An IP address is new if the user has not logged in from it. Above
    /// this number, attempts from new IP addresses are checked one at a time.
    /// </summary>
    public int UserFree { get; } = options.Free * AddressesOfAUser;

    /// <summary>How fast the count of wrong passwords for one user at one IP address falls, per second.</summary>
    public double ForgottenByVisitor { get; } = 2 * options.Free / options.Memory.TotalSeconds;

    /// <summary>
    /// How fast the count of wrong passwords for one user at all IP addresses falls, per second. The count falls faster than guesses from a single address can
    /// raise it. So an attacker with one address cannot delay the user's logins from other addresses.
    /// </summary>
    public double ForgottenByUser { get; } = 3 * options.Free / options.Memory.TotalSeconds;

    /// <summary>How fast the count of wrong passwords for an IP address falls, per second. The value is a fraction of the address's limit.</summary>
    public double ForgottenByAddress { get; } = 0.1 / options.Memory.TotalSeconds;

    /// <summary>The longest time in seconds that a login attempt may wait.</summary>
    public double Patience { get; } = options.LongestWait.TotalSeconds;

    public double Memory { get; } = options.Memory.TotalSeconds;

    /// <summary>For this many seconds after a successful login, the client's IP address counts as known for that user.</summary>
    public double Known { get; } = options.Known.TotalSeconds;

    /// <summary>
    /// Returns the seconds between two attempts for a user from one address. The pause grows exponentially. Once the count of wrong passwords is more than
    /// twice the allowed number, each attempt must wait until the count has fallen by one.
    /// </summary>
    /// <param name="beyond">The number of wrong passwords above the allowed number, including this attempt.</param>
    public double VisitorTurn(double beyond, int free, double chance) => beyond > free
        ? 1 / ForgottenByVisitor
        : Backoff.After((int)Math.Ceiling(beyond) - 1, options.FirstDelay, options.LongestDelay, chance).TotalSeconds;

    /// <summary>
    /// Returns the pause in seconds between a user's login attempts from new IP addresses. The pause applies while attackers guess this user's password from
    /// many addresses.
    /// </summary>
    public double NewcomerTurn(double chance) => options.LongestDelay.TotalSeconds * (0.5 + (chance / 2));

    /// <summary>
    /// Returns the delay in seconds for an IP address that has used up more than half of its limit of wrong passwords. The delay is at most half a second,
    /// because the address may belong to an office.
    /// </summary>
    public double Slowness(double chance) => Math.Min(1, options.FirstDelay.TotalSeconds) * (0.25 + (chance / 4));
}
