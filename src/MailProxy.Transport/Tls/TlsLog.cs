namespace MailProxy.Transport.Tls;

internal static partial class TlsLog
{
    [LoggerMessage(LogLevel.Information, "TLS files were reloaded: {Names}, valid until {NotAfter:u}; existing sessions are not affected")]
    public static partial void Reloaded(ILogger logger, string names, DateTime notAfter);

    [LoggerMessage(LogLevel.Information, "The keys in {Path} were reloaded")]
    public static partial void KeysReloaded(ILogger logger, string path);

    [LoggerMessage(
        LogLevel.Error, "TLS files were not reloaded, the previous ones stay in use: {Reason} They are read again when they change, or on SIGHUP")]
    public static partial void Refused(ILogger logger, string reason);

    [LoggerMessage(LogLevel.Warning, "The certificate in {Path} expired at {NotAfter:u}; it is used anyway, if no valid certificate has its names")]
    public static partial void Expired(ILogger logger, string path, DateTime notAfter);

    [LoggerMessage(LogLevel.Error, "A certificate in Tls:Folder is not used: {Reason}")]
    public static partial void Skipped(ILogger logger, string reason);

    [LoggerMessage(LogLevel.Information, "The connection of {Client} is closed: {Reason}")]
    public static partial void ClientEnded(ILogger logger, EndPoint? client, string reason);

    [LoggerMessage(LogLevel.Warning, "A CRL needs care in {Problem}")]
    public static partial void CrlProblem(ILogger logger, string problem);

    [LoggerMessage("The certificate of {Certificate} {End}")]
    public static partial void Ends(ILogger logger, LogLevel level, string certificate, string end);

    [LoggerMessage(LogLevel.Error, "Reloading TLS files failed because of an internal error; the previous ones stay in use")]
    public static partial void Broke(ILogger logger, Exception exception);
}
