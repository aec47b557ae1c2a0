namespace MailProxy.Directory.Pipeline.Throttle;

/// <summary>
/// The log messages about password guessing and refused logins. The filters in <c>deploy/fail2ban</c> search for these texts, so change the filters whenever a
/// text changes.
/// </summary>
internal static partial class ThrottleLog
{
    [LoggerMessage(
        1, LogLevel.Warning,
        "Passwords are guessed from {Client}: too many wrong ones and too few users who come in; attempts from there are slowed or refused")]
    public static partial void Guessing(ILogger logger, string client);

    [LoggerMessage(2, LogLevel.Information, "{Count} more logins and recipients from {Client} were refused within a minute")]
    public static partial void Refused(ILogger logger, int count, string client);
}
