namespace MailProxy.Proxy.Replies;

/// <summary>Turns a store's refusal of a whole transaction into a failure.</summary>
internal static class MailRefusal
{
    /// <param name="command">What the store has answered, for the log.</param>
    public static FailureReport ReportOf(SmtpReply reply, ReplyMeaning? meaning, string command) =>
        new(FailureOf(reply, meaning), $"{command}: {reply.Code} {reply.Lines[^1]}", null) { Meaning = meaning };

    public static ProxyFailure FailureOf(SmtpReply reply, ReplyMeaning? meaning) => meaning switch
    {
        { Subject: ReplySubject.Sender, IsLasting: true } => ProxyFailure.StoreRefusedSender,
        { Subject: ReplySubject.Sender } => ProxyFailure.StoreDeferredSender,
        _ when reply.Code is >= 400 and < 500 => ProxyFailure.StoreTemporaryFailure,
        _ => ProxyFailure.StoreProtocolError,
    };
}
