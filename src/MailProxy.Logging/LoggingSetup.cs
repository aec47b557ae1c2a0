using Serilog;
using Serilog.Extensions.Logging;
using Serilog.Formatting;
using Serilog.Formatting.Display;

namespace MailProxy.Logging;

public static class LoggingSetup
{
    private const string Template = "{Timestamp:HH:mm:ss.fff} {Level:u3} {Message:l}{NewLine}{Exception}";

    /// <summary>Creates a logger factory that writes to standard output. Disposing the factory writes the last lines.</summary>
    /// <param name="showsEveryLogin">True to log every session, even though the level is only Information. Only the development cluster needs this.</param>
    public static ILoggerFactory Create(LogOptions options, bool showsEveryLogin = false)
    {
        var level = new LoggingLevelSwitch(options.Level);
        var configuration = new LoggerConfiguration()
            .MinimumLevel.ControlledBy(level)
            .MinimumLevel.Override("Microsoft", LogEventLevel.Warning)

            // If the start fails, the node prints one clear message. Microsoft.Extensions.Hosting would add a stack trace, so only its fatal errors are logged.
            .MinimumLevel.Override("Microsoft.Extensions.Hosting", LogEventLevel.Fatal)
            .MinimumLevel.Override("System.Net.Http", LogEventLevel.Warning)
            .MinimumLevel.Override("Yarp", LogEventLevel.Warning)
            .Enrich.With(new ControlCharacterEscaper());
        if (showsEveryLogin && options.Level == LogEventLevel.Information)
        {
            configuration.MinimumLevel.Override("MailProxy.Proxy", LogEventLevel.Debug);
        }

        var queue = new LogQueue(OutputFor(options.Format), TimeProvider.System);
        var logger = configuration.WriteTo.Sink(queue).CreateLogger();
        return new LeveledLoggerFactory(new SerilogLoggerFactory(logger, dispose: true), level, queue);
    }

    private static ILogOutput OutputFor(LogFormat format)
    {
        ITextFormatter? json = format == LogFormat.Json ? new PlainJsonFormatter() : null;
        if (!OperatingSystem.IsWindows() && Console.IsOutputRedirected)
        {
            return new StandardOutput(json ?? new MessageTemplateTextFormatter(Template, CultureInfo.InvariantCulture));
        }

        // This logger needs no level filter, because lines below the configured level never reach it.
        var all = new LoggerConfiguration().MinimumLevel.Verbose();
        return new TerminalOutput(json is null
            ? all.WriteTo.Console(outputTemplate: Template, formatProvider: CultureInfo.InvariantCulture).CreateLogger()
            : all.WriteTo.Console(json).CreateLogger());
    }
}

public enum LogFormat
{
    Console,

    /// <summary>One JSON object on each line, in Serilog's compact format.</summary>
    Json,
}

/// <summary>Writes to a terminal, with the colours of Serilog's console output.</summary>
internal sealed class TerminalOutput(ILogEventSink console) : ILogOutput
{
    public void Add(LogEvent line) => console.Emit(line);

    public string? Flush() => null;
}
