namespace MailProxy.Proxy.Traffic;

/// <summary>Counts the logins and the mail of one store since this node started. Thread-safe.</summary>
public sealed class StoreTally
{
    private long _served;
    private long _refused;
    private long _failed;
    private long _loginTicks;
    private long _delivered;
    private long _deferred;
    private long _rejected;

    public FaultRun Logins { get; } = new();

    public FaultRun Mail { get; } = new();

    public TrafficCounts Read() => new(_served, _refused, _failed, TimeSpan.FromTicks(_loginTicks).TotalSeconds, _delivered, _deferred, _rejected);

    internal void Serve(TimeSpan waited)
    {
        Interlocked.Increment(ref _served);
        Interlocked.Add(ref _loginTicks, waited.Ticks);
        Logins.End();
    }

    internal void Refuse(bool isTemporary) => Interlocked.Increment(ref isTemporary ? ref _failed : ref _refused);

    internal void Count(MailFate fate) => _ = fate switch
    {
        MailFate.Delivered or MailFate.Relayed => Interlocked.Increment(ref _delivered),
        MailFate.Deferred or MailFate.Unknown => Interlocked.Increment(ref _deferred),
        MailFate.Refused => Interlocked.Increment(ref _rejected),
        _ => 0,
    };
}

/// <param name="Refused">Logins with a wrong password, or refused for another lasting reason.</param>
/// <param name="Failed">Logins that met a temporary fault.</param>
/// <param name="LoginSeconds">How long the served logins have waited for their route and their store, all together.</param>
/// <param name="Delivered">Recipients whose mail a store or relay took.</param>
/// <param name="Deferred">Recipients who were put off with 4xx.</param>
/// <param name="Rejected">Recipients who were refused with 5xx.</param>
public sealed record TrafficCounts(long Served, long Refused, long Failed, double LoginSeconds, long Delivered, long Deferred, long Rejected)
{
    public static TrafficCounts None { get; } = new(0, 0, 0, 0, 0, 0, 0);

    /// <param name="sign">1 to add, -1 to subtract.</param>
    public TrafficCounts Add(TrafficCounts other, int sign = 1) => new(
        Served + (sign * other.Served), Refused + (sign * other.Refused), Failed + (sign * other.Failed), LoginSeconds + (sign * other.LoginSeconds),
        Delivered + (sign * other.Delivered), Deferred + (sign * other.Deferred), Rejected + (sign * other.Rejected));
}
