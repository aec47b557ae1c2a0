namespace MailProxy.Logging;

/// <summary>A logger factory whose log level can be changed while the node runs.</summary>
public sealed class LeveledLoggerFactory : ILoggerFactory
{
    private readonly ILoggerFactory _inner;
    private readonly LoggingLevelSwitch _level;
    private readonly LogQueue _queue;

    internal LeveledLoggerFactory(ILoggerFactory inner, LoggingLevelSwitch level, LogQueue queue) => (_inner, _level, _queue) = (inner, level, queue);

    /// <summary>The lowest level that is logged. It does not apply to libraries, which have their own levels.</summary>
    public LogEventLevel Level
    {
        get => _level.MinimumLevel;
        set => _level.MinimumLevel = value;
    }

    /// <summary>A text that says how many log lines were dropped, and why; null if none were.</summary>
    public string? Notice => _queue.Notice;

    /// <summary>The number of lines dropped in the latest trouble, if it ended less than 15 minutes ago.</summary>
    public long DroppedLately => _queue.DroppedLately;

    /// <summary>
    /// Waits until all log lines are written, but at most 2 s. Code that writes directly to standard output must first call this method, to keep the lines in
    /// order.
    /// </summary>
    public void Flush() => _queue.Flush();

    public ILogger CreateLogger(string categoryName) => _inner.CreateLogger(categoryName);

    public void AddProvider(ILoggerProvider provider) => _inner.AddProvider(provider);

    public void Dispose() => _inner.Dispose();
}
