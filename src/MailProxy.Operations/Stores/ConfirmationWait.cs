namespace MailProxy.Operations.Stores;

/// <summary>Limits how long a command waits for proxies that do not confirm a change of servers.</summary>
internal sealed class ConfirmationWait(TimeProvider time)
{
    public const string Advice = "Repair or stop those proxies. If one is switched off for good: mailproxy proxies forget NODE";

    /// <summary>Well above the 20 s in which a working proxy ends its sessions.</summary>
    public static readonly TimeSpan Limit = TimeSpan.FromMinutes(1);

    private (long? Epoch, long Since)? _waiting;

    /// <summary>Call this with each new listing. Returns true if one table has stayed unconfirmed for too long.</summary>
    public bool IsOver(ServerListing listing)
    {
        if (listing.Unconfirmed.Count == 0 || _waiting is not { } waiting || waiting.Epoch != listing.Epoch)
        {
            _waiting = (listing.Epoch, time.GetTimestamp());
            return false;
        }

        return time.GetElapsedTime(waiting.Since) >= Limit;
    }
}
