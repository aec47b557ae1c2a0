namespace MailProxy.Directory.Pipeline.Throttle;

/// <summary>
/// The limits for wrong passwords, computed from the settings. By default, an attacker can try 45 passwords an hour against one user from one IP address, and
/// about 450 from all addresses together. An address from which nobody logs in can try 175 passwords an hour against all users together.
/// </summary>
internal sealed class ThrottleLimits(ThrottleOptions options)
{
    // An IP address's limit for all users together is this many times its limit for one user. The factor is high because of offices: among 300 people, a third
    // of the phones may still have an old password, and they all connect after a restart.
    private const int UsersOfAnAddress = 25;

    // A user's limit for all IP addresses together is this many times the limit for one address. The factor is low, because a user's own mistakes come from few
    // addresses.
    private const int AddressesOfAUser = 4;

    /// <summary>
    /// Each user who has logged in from an address raises the address's limit by this many wrong passwords. Real users mistype passwords, and attackers never
    /// log in.
    /// </summary>
    public const int ForEachResident = 3;

    /// <summary>The maximum number of logged-in users that raise an address's limit (see <see cref="ForEachResident"/>).</summary>
    public const int MostResidents = 100_000;

    /// <summary>
    /// The weight of a failed SCRAM, CRAM-MD5 or APOP login, where a wrong password has the weight 1. The weight is lower because a mail program may keep
    /// retrying an old password, and with these mechanisms the proxy cannot tell a retry from a new guess.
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
    /// The allowed number of wrong passwords for one user, from all addresses where the user has not logged in. Above this number, attempts from new addresses
    /// are checked one at a time.
    /// </summary>
    public int UserFree { get; } = options.Free * AddressesOfAUser;

    /// <summary>How fast the count of wrong passwords for one user at one IP address falls, per second.</summary>
    public double ForgottenByVisitor { get; } = 2 * options.Free / options.Memory.TotalSeconds;

    /// <summary>
    /// How fast the count of wrong passwords for one user at all IP addresses falls, per second. A single address may not guess this fast, so an attacker with
    /// one address cannot delay the user's logins from other addresses.
    /// </summary>
    public double ForgottenByUser { get; } = 3 * options.Free / options.Memory.TotalSeconds;

    /// <summary>How fast an IP address's count of wrong passwords falls, per second, as a fraction of the address's limit.</summary>
    public double ForgottenByAddress { get; } = 0.1 / options.Memory.TotalSeconds;

    /// <summary>The longest time in seconds that a login attempt may wait.</summary>
    public double Patience { get; } = options.LongestWait.TotalSeconds;

    public double Memory { get; } = options.Memory.TotalSeconds;

    /// <summary>For this many seconds after a successful login, the client's IP address counts as known for that user.</summary>
    public double Known { get; } = options.Known.TotalSeconds;

    /// <summary>
    /// Returns the seconds between two attempts for a user from one address. The pause grows exponentially. Above twice the allowed number of wrong passwords,
    /// the pause is the time in which the count falls by one.
    /// </summary>
    /// <param name="beyond">The number of wrong passwords above the allowed number, including this attempt.</param>
    public double VisitorTurn(double beyond, int free, double chance) => beyond > free
        ? 1 / ForgottenByVisitor
        : Backoff.After((int)Math.Ceiling(beyond) - 1, options.FirstDelay, options.LongestDelay, chance).TotalSeconds;

    /// <summary>
    /// Returns the seconds between two attempts for one user from addresses that are new for this user. This pause applies while many addresses guess the
    /// user's password.
    /// </summary>
    public double NewcomerTurn(double chance) => options.LongestDelay.TotalSeconds * (0.5 + (chance / 2));

    /// <summary>
    /// Returns the delay in seconds for attempts from an address that has sent more than half of its allowed wrong passwords. The delay is at most half a
    /// second, because the address may belong to an office.
    /// </summary>
    public double Slowness(double chance) => Math.Min(1, options.FirstDelay.TotalSeconds) * (0.25 + (chance / 4));
}
