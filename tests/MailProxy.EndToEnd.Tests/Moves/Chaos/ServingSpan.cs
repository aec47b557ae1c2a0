namespace MailProxy.EndToEnd.Tests.Moves.Chaos;

/// <summary>A time span in which a store served a user, by the monotonic clock.</summary>
/// <param name="Store">The store's name.</param>
/// <param name="User">The user's name.</param>
/// <param name="What">The protocol and the session.</param>
/// <param name="From">The start time.</param>
/// <param name="Until">The end time. If the store was killed, this is no later than the kill.</param>
/// <param name="IsInstant">True for a delivery, which happened at one unknown instant within the span.</param>
/// <param name="IsKilled">True if the store was killed during the span.</param>
internal sealed record ServingSpan(string Store, string User, string What, double From, double Until, bool IsInstant, bool IsKilled = false)
{
    /// <summary>True if the two spans certainly overlap.</summary>
    public bool Contradicts(ServingSpan other) => (IsInstant, other.IsInstant) switch
    {
        (false, false) => From < other.Until && other.From < Until,
        (true, false) => From > other.From && Until < other.Until,
        (false, true) => other.Contradicts(this),
        _ => false,
    };
}
