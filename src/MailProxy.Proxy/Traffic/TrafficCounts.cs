namespace MailProxy.Proxy.Traffic;

/// <param name="Refused">Logins with a wrong password, or refused for another lasting reason.</param>
/// <param name="Failed">Logins that met a temporary fault.</param>
/// <param name="LoginSeconds">How long the served logins have waited for their route and their store, all together.</param>
/// <param name="Delivered">Recipients whose mail a store or relay took.</param>
/// <param name="Deferred">Recipients who were put off with 4xx.</param>
/// <param name="Rejected">Recipients who were refused with 5xx.</param>
public sealed record TrafficCounts(long Served, long Refused, long Failed, double LoginSeconds, long Delivered, long Deferred, long Rejected)
{
    public static TrafficCounts None { get; } = new(0, 0, 0, 0, 0, 0, 0);

    /// <summary>Those of <see cref="Rejected"/> who are or were users here. The others are mostly guessed by spammers.</summary>
    public long Bounced { get; init; }

    /// <param name="sign">1 to add, -1 to subtract.</param>
    public TrafficCounts Add(TrafficCounts other, int sign = 1) => new(
        Served + (sign * other.Served), Refused + (sign * other.Refused), Failed + (sign * other.Failed), LoginSeconds + (sign * other.LoginSeconds),
        Delivered + (sign * other.Delivered), Deferred + (sign * other.Deferred), Rejected + (sign * other.Rejected))
    {
        Bounced = Bounced + (sign * other.Bounced),
    };
}
