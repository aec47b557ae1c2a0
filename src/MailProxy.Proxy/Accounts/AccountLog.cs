namespace MailProxy.Proxy.Accounts;

/// <summary>Log lines about accounts. Each event id must be unique in this C# project.</summary>
internal static partial class AccountLog
{
    [LoggerMessage(23, LogLevel.Information, "{Count} sessions of {User} are ended: {Reason}", EventName = "AccountEnded")]
    public static partial void Ended(ILogger logger, int count, string user, string reason);
}
