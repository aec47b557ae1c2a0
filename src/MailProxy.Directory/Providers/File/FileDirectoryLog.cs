namespace MailProxy.Directory.Providers.File;

internal static partial class FileDirectoryLog
{
    [LoggerMessage(1, LogLevel.Information, "Users' file {Path} loaded: {Users} users, {Aliases} aliases, {Domains} domains")]
    public static partial void Loaded(ILogger logger, string path, int users, int aliases, int domains);

    [LoggerMessage(2, LogLevel.Error, "Users' file {Path} refused, {Consequence}: {Errors} ({Count} errors)")]
    public static partial void Refused(ILogger logger, string path, string consequence, string errors, int count);

    [LoggerMessage(4, LogLevel.Error, "Users' file {Path} could not be checked")]
    public static partial void CheckFailed(ILogger logger, Exception exception, string path);
}
