namespace MailProxy.Proxy.Traffic;

/// <summary>Counts a recipient's fate, and decides which server is to blame for it.</summary>
internal static class MailFaults
{
    public static void Count(TrafficTally traffic, MailEnd end, DateTimeOffset now)
    {
        var (delivery, failure) = (end.Delivery, end.Fault?.Failure);
        var isForRelay = delivery?.IsSmarthost == true
            || (delivery is null && end.Recipient is { Found.Outcome: LookupOutcome.NotOurDomain, Doubt: null } && failure != ProxyFailure.RelayDenied);
        var tally = isForRelay ? traffic.Relay : traffic.Of(end.Store);
        tally.Count(end.Fate);
        if (end is { Fate: MailFate.Refused, Recipient.IsKnown: true } && !isForRelay)
        {
            tally.Bounce();
        }

        if (MailFates.IsTaken(end.Fate))
        {
            tally.TakeMail();
            traffic.Other.Mail.Good();
        }
        else if (failure == ProxyFailure.NoRoute)
        {
            traffic.Other.Mail.Add(now, end.Detail, end.Recipient.Address, isUserSuspect: true);
        }
        else if (failure == ProxyFailure.StoreLacksUser)
        {
            tally.UnknownUsers.Add(now, end.Fault!.Reason, delivery?.Mailbox, isUserSuspect: true);
        }
        else if (end is { Fault: null, HasMessage: false, Delivery: { IsSmarthost: true, Said.Code: >= 500 } } && IsServersFault(end))
        {
            tally.Mail.AddOfRecipient(now, end.Detail, end.Submitter, end.Recipient.Address);
        }
        else if (IsServersFault(end) && tally != traffic.Other)
        {
            var user = isForRelay ? end.Submitter : delivery?.Mailbox;
            tally.Mail.Add(now, end.Detail, user, isUserSuspect: end.Fault is null && IsUserSuspect(end));
        }
        else if (end is { Fate: MailFate.Refused, Recipient: { IsGuessable: true, IsKnown: true } })
        {
            tally.Deny(now, end.Detail, end.Recipient.Address);
        }
        else if (IsStoresBounce(end))
        {
            tally.Bounces.Add(now, end.Detail, delivery!.Mailbox, isUserSuspect: true);
        }
    }

    // A full mailbox, a user on hold and an unknown address are no faults of the server.
    private static bool IsServersFault(MailEnd end)
    {
        if (end.Fault is { Failure: var failure })
        {
            return FailureTable.Of(failure).IsTemporary
                && failure is not (ProxyFailure.UserHeld or ProxyFailure.DirectoryUnavailable or ProxyFailure.DirectoryLostUsers);
        }

        return end.Delivery?.Said is { Code: >= 400 } said && (said.Code < 500 || end.Delivery.IsSmarthost) && !IsAboutMailbox(said);
    }

    // A script's "reject" has the status 5.2.0 at Dovecot, and 5.7.1 elsewhere. It is the user's will.
    private static bool IsStoresBounce(MailEnd end)
    {
        if (end is not { Fate: MailFate.Refused, Recipient.IsGuessable: false, Delivery: { IsFull: false, Said: { Code: >= 500 } said } })
        {
            return false;
        }

        var status = said.Lines[^1].Split(' ')[0];
        var isAboutMessage = status is "5.2.3" or "5.3.4" or ['5', '.', '6', '.', ..] || (end.HasMessage && status is "5.2.0" or "5.7.1");
        return !isAboutMessage;
    }

    // RFC 3463: x.1.x is about the address, and x.2.x about the mailbox. But x.2.0 says nothing.
    private static bool IsAboutMailbox(SmtpReply said) => said.Lines[^1] is [_, '.', '1', '.', ..] or [_, '.', '2', '.', not '0', ..];

    // Dovecot answers 4.2.0 for one broken mailbox, and for a full disk. A relay refuses one user's spam, and everything if it is set up wrongly.
    private static bool IsUserSuspect(MailEnd end) =>
        end.Delivery?.Said is { Lines: [.., [_, '.', '2', ..]] } || (end.Delivery?.Said is { Code: >= 500 } && end.HasMessage);
}

/// <summary>What became of one delivery.</summary>
/// <param name="Fault">Null unless the proxy itself has refused it, or the connection broke.</param>
/// <param name="Submitter">The user who logged in to send the message, or null.</param>
/// <param name="HasMessage">False if it ended at RCPT.</param>
internal readonly record struct MailEnd(
    MailFate Fate, Recipient Recipient, Delivery? Delivery, FailureReport? Fault, string Store, string Detail, string? Submitter, bool HasMessage);
