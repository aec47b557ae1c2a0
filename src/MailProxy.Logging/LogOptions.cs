namespace MailProxy.Logging;

public sealed class LogOptions
{
    /// <summary>console: for people. json: one JSON object per line, for log collectors.</summary>
    [RestartOnly]
    public LogFormat Format { get; set; } = LogFormat.Console;

    /// <summary>Lowest level that is logged.</summary>
    public LogEventLevel Level { get; set; } = LogEventLevel.Information;
}
