namespace MailProxy.Logging;

/// <summary>A logger factory whose log level can be changed while the node runs.</summary>
internal sealed class LeveledLoggerFactory(ILoggerFactory inner, LoggingLevelSwitch level, LogQueue queue) : ILoggerFactory
{
    /// <summary>The lowest level that is logged. It does not apply to libraries, which have their own levels.</summary>
    public LogEventLevel Level
    {
        get => level.MinimumLevel;
        set => level.MinimumLevel = value;
    }

    /// <summary>A text that says how many log lines were dropped, and why; null if none were.</summary>
    public string? Notice => queue.Notice;

    /// <summary>
    /// Waits until all log lines are written, but at most 2 s. Code that writes directly to standard output must first call this method, to keep the lines in
    /// order.
    /// </summary>
    public void Flush() => queue.Flush();

    public ILogger CreateLogger(string categoryName) => inner.CreateLogger(categoryName);

    public void AddProvider(ILoggerProvider provider) => inner.AddProvider(provider);

    public void Dispose() => inner.Dispose();
}
