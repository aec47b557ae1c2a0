namespace MailProxy.Store.Engine.Quota;

/// <summary>An amount of mail. If the amount is a quota, 0 means unlimited.</summary>
public readonly record struct Usage(long Messages, long Octets)
{
    public Usage Plus(long messages, long octets) => new(Messages + messages, Octets + octets);

    /// <summary>True if the number of messages or their size has reached the given percentage of its limit.</summary>
    public bool Reaches(Usage limit, int percent = 100) =>
        (limit.Messages > 0 && (Int128)Messages * 100 >= (Int128)limit.Messages * percent)
            || (limit.Octets > 0 && (Int128)Octets * 100 >= (Int128)limit.Octets * percent);

    public bool Exceeds(Usage limit) => (limit.Messages > 0 && Messages > limit.Messages) || (limit.Octets > 0 && Octets > limit.Octets);
}

/// <summary>A user's usage and quota (RFC 9208).</summary>
public sealed record QuotaState(Usage Used, Usage Limit);
