using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Testing;

namespace MailProxy.Testing;

/// <summary>Stores log entries for asserts.</summary>
public class RecordingLogger : FakeLogger
{
    public IReadOnlyList<(LogLevel Level, string Text, Exception? Exception)> Entries =>
        [.. Collector.GetSnapshot().Select(record => (record.Level, record.Message, record.Exception))];

    public IReadOnlyList<string> At(LogLevel level) => [.. Entries.Where(entry => entry.Level == level).Select(entry => entry.Text)];

    /// <summary>Returns a provider whose loggers all write here.</summary>
    public ILoggerProvider AsProvider() => new FakeLoggerProvider(Collector);
}

public sealed class RecordingLogger<T> : RecordingLogger, ILogger<T>;
