namespace MailProxy.Proxy.Symptoms;

/// <summary>Gives each recipient its outcome.</summary>
internal static class MailOutcomes
{
    /// <param name="heard">The reply to the sender, or null if it has left.</param>
    public static void RecipientEnded(this SymptomWatch watch, SessionContext session, MailEnd end, RelayReply? heard)
    {
        session.HasTriedMail = true;
        var attempt = AttemptOf(session) with { Recipient = end.Recipient.Address, Store = end.IsForRelay ? null : end.Store };
        if (MailFates.IsTaken(end.Fate))
        {
            watch.Succeeded(attempt);
            return;
        }

        // RFC 5321 4.5.3.1.10: the sender repeats this recipient at once.
        if (heard is { Code: 452 } && heard.Text.StartsWith("4.5.3 ", StringComparison.Ordinal))
        {
            return;
        }

        // A mistyped or guessed address is no fault, whoever sends to it.
        var code = CodeOf(end, heard);
        var isOfAddress = code == OutcomeCodes.Of(ProxyFailure.NoSuchUser) || code == OutcomeCodes.Of(ProxyFailure.DirectoryLostUsers)
            || (code == OutcomeCodes.Of(ProxyFailure.RelayDenied) && session.User is null);
        if (isOfAddress && !watch.HasTakenMailFor(end.Recipient.Address))
        {
            return;
        }

        var detail = end.Fault?.Detail ?? (code.Part is FaultyPart.Store or FaultyPart.Relay ? end.Detail : TextOf(heard));
        watch.Failed(attempt with { IsProven = attempt.IsProven || isOfAddress }, code, $"for <{end.Recipient.Address}>: {detail}");
    }

    /// <summary>For a refusal of MAIL, at which no recipient is known yet.</summary>
    public static void SenderRefused(this SymptomWatch watch, SessionContext session, string sender, RelayReply reply)
    {
        session.HasTriedMail = true;
        var code = reply.Cause is { } cause ? OutcomeCodes.Of(cause.Failure) : OwnCodeOf(reply);
        watch.Failed(AttemptOf(session), code, $"from <{sender}>: {TextOf(reply)}");
    }

    private static Attempt AttemptOf(SessionContext session) => session.User is { } user
        ? new(AttemptKind.SubmittedMail, session.Listener.Name, session.Client) { Name = user, IsProven = true }
        : new(AttemptKind.IncomingMail, session.Listener.Name, session.Client);

    private static OutcomeCode CodeOf(MailEnd end, RelayReply? heard)
    {
        if (end.Fault is { } fault)
        {
            var code = OutcomeCodes.Of(fault.Failure);
            return end.IsForRelay && code.Part == FaultyPart.Store ? OutcomeCodes.RelayFailed : code;
        }

        if (end.Delivery?.Said is { Code: >= 400 } said)
        {
            if (end.Delivery.Meaning?.Subject == ReplySubject.Recipient)
            {
                return OutcomeCodes.Of(ProxyFailure.NoSuchUser);
            }

            var ofStore = said.Code < 500 ? OutcomeCodes.StoreDeferredMail : OutcomeCodes.StoreRefusedMail;
            return end.IsForRelay ? OutcomeCodes.RelayFailed : ofStore;
        }

        if (heard is null)
        {
            return OutcomeCodes.MailAbandoned;
        }

        return end.Fate == MailFate.Discarded ? OutcomeCodes.MilterDiscarded : OwnCodeOf(heard);
    }

    private static OutcomeCode OwnCodeOf(RelayReply reply)
    {
        if (!reply.IsOfMilter)
        {
            return OutcomeCodes.ProxyRefusedMail;
        }

        return reply.IsTemporary ? OutcomeCodes.MilterDeferred : OutcomeCodes.MilterRefused;
    }

    private static string TextOf(RelayReply? reply) => reply is null ? "no message came" : $"{reply.Code} {reply.Text}";
}
