namespace MailProxy.Proxy.Relay;

/// <summary>Log lines about recipients and repeated messages. Each event id must be unique in this C# project.</summary>
internal static partial class RelayLog
{
    [LoggerMessage(
        20, LogLevel.Warning,
        "{Protocol} message {Message}: {Store} accepted it for {Recipients}, but could not be told about the repeat, and may store it twice ({Problem})")]
    public static partial void NotTold(ILogger logger, string protocol, string message, string store, string recipients, string problem);

    [LoggerMessage(
        21, LogLevel.Information, "{Protocol} message {Message}: {Recipients} have it from an earlier attempt, so it is not sent to {Store} again")]
    public static partial void Spared(ILogger logger, string protocol, string message, string recipients, string store);

    /// <summary>Logs the fate of one recipient. No limit on repeats applies.</summary>
    public static void Settled(ILogger logger, MailRecord mail) => Settled(
        logger, mail.Protocol, mail.Message, mail.Recipient, mail.Sender, MailFates.NameOf(mail.Fate), mail.Answer, mail.Store, mail.Mailbox, mail.Detail,
        mail.MessageId, mail.User, mail.Client);

    /// <summary>Counts and logs the answer to a message.</summary>
    public static void Answered(RelayServices services, SessionContext session, RelayTransaction transaction, MessageVerdict verdict, long size)
    {
        var (answer, envelope) = (verdict.Answer, transaction.Envelope);
        services.Metrics.Relayed(session.Listener.Name, answer.Code);
        if (services.Logger.IsEnabled(LogLevel.Information))
        {
            SessionLog.Relayed(
                services.Logger, session.Listener.Name, envelope.Attempt, session.Id, envelope.Sender, verdict.ToReport(transaction.Stores), size,
                $"{answer.Code} {answer.Text}");
        }
    }

    /// <summary>Counts and logs a refused recipient. Returns the reply to the client.</summary>
    public static RelayReply Fail(RelayServices services, SessionContext session, string address, FailureReport report)
    {
        services.Metrics.Failed(session.Listener.Name, report.Failure);
        Failed(services, session, address, report);
        return RelayReply.Of(report.Failure) with { Cause = report };
    }

    /// <summary>Logs the failure of a recipient. If many recipients fail for the same reason, only some of them get a line.</summary>
    public static void Failed(RelayServices services, SessionContext session, string address, FailureReport report)
    {
        if (services.GetsLine(report.Failure, report.Store, report.Detail, session.Client))
        {
            Failed(services, session, address, FailureTable.Of(report.Failure).Level, report.Failure, report.Detail);
        }
    }

    public static void Failed(RelayServices services, SessionContext session, string address, LogLevel level, ProxyFailure failure, string detail) =>
        SessionLog.RecipientFailed(
            services.Logger, level, session.Listener.Name, TypedName.ForLog(address), ClientOf(session), session.Id, FailureTable.LabelOf(failure), detail);

    /// <summary>Logs that a store refused a recipient. If one client has many refused recipients, only some of them get a line.</summary>
    public static void Refused(RelayServices services, SessionContext session, string address, string reply)
    {
        if (services.Refusals.Takes(session.Client))
        {
            SessionLog.RecipientRefused(services.Logger, session.Listener.Name, TypedName.ForLog(address), ClientOf(session), session.Id, reply);
        }
    }

    [LoggerMessage(
        22, LogLevel.Information,
        "{Protocol} mail {Message} for <{Recipient}> from <{Sender}> is {Fate}: {Answer}. store <{Store}>, mailbox <{Mailbox}> ({Detail}), Message-ID <{MessageId}>, user <{User}>, client {Client}")]
    private static partial void Settled(
        ILogger logger, string protocol, string message, string recipient, string sender, string fate, string answer, string store, string mailbox,
        string detail, string messageId, string user, string client);

    private static string ClientOf(SessionContext session) => session.Client?.ToString() ?? "-";
}
