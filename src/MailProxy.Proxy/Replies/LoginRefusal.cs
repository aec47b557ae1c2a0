namespace MailProxy.Proxy.Replies;

/// <summary>Turns a store's refusal of a login into a failure. The user hears the store's words if they are about the account.</summary>
internal static class LoginRefusal
{
    /// <param name="detail">The reply, for the log.</param>
    public static FailureReport ReportOf(StoreReply reply, string detail)
    {
        var meaning = ReplyTable.Classify(reply);
        var report = new FailureReport(meaning.Failure ?? FailureOf(meaning), detail, null)
        {
            Meaning = meaning,
            Cause = meaning.Subject == ReplySubject.Account ? FailureCause.RefusedByStore : FailureCause.Other,
        };
        var text = PrintableText.Of(reply.Text, ImapAlerts.Longest);
        if (meaning.Subject != ReplySubject.Account || text.Length == 0)
        {
            return report;
        }

        // A client of the same protocol gets the store's own code, which says more than ours.
        var hasCode = reply.Code is "NO LIMIT" or "NO ALERT" or "NO OVERQUOTA" or "NO CONTACTADMIN" or "-ERR IN-USE" or "-ERR LOGIN-DELAY";
        var ascii = string.Concat(text.Select(static character => char.IsAscii(character) ? character : '?'));
        return report with
        {
            UserText = hasCode && reply.Stage != ReplyStage.SieveLogin ? $"[{reply.Code.Split(' ')[1]}] {text}" : null,
            Refusal = new RefusalWords(ascii, TimeSpan.Zero, null),
        };
    }

    private static ProxyFailure FailureOf(ReplyMeaning meaning) => meaning switch
    {
        { IsLasting: false } => ProxyFailure.StoreTemporaryFailure,
        { Subject: ReplySubject.Account } => ProxyFailure.UserDisabled,
        _ => ProxyFailure.StoreRefusedLogin,
    };
}
