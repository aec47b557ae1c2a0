namespace MailProxy.Proxy.Submission;

/// <summary>Log lines about submission. Each event id must be unique in this C# project.</summary>
internal static partial class SubmissionLog
{
    [LoggerMessage(EventId = 8, Message = "{Protocol} submission of {User} in {Session} refused: {Failure} ({Detail})")]
    public static partial void Refused(ILogger logger, LogLevel level, string protocol, string user, string session, string failure, string detail);
}
