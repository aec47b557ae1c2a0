namespace MailProxy.Proxy.Attempts;

/// <summary>
/// Passes a record on as evidence for or against a server that has users of its own. Only the server's own faults count, so no
/// client can bring a failover about (docs/rules-failover.md).
/// </summary>
internal static class FailoverPolicy
{
    public static void Read(in Attempt attempt, in ServerContact contact, SessionServices services)
    {
        if (attempt.Outcome is null)
        {
            contact.Endpoint.Work.Served(services.Time.GetTimestamp());
            return;
        }

        if (Counts(attempt, contact) && services.Connector.Health?.NotServed(contact.Endpoint, contact.Key, attempt.Detail!, contact.Began) == true)
        {
            services.Routing.ServerFailed(contact.Node);
        }
    }

    /// <summary>True for a failure that counts against the server. Probes find a server that does not greet.</summary>
    public static bool Counts(in Attempt attempt, in ServerContact contact)
    {
        var isOutage = attempt.Meaning is { } meaning ? !meaning.IsLasting : attempt.Outcome is { IsOutage: true };
        return attempt.Blame == Blame.Server && isOutage && contact is { IsGreeted: true, IsCrowdedOut: false };
    }
}
