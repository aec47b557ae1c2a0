using System.Diagnostics.Metrics;
using Serilog.Debugging;
using Serilog.Parsing;

namespace MailProxy.Logging;

/// <summary>
/// Writes log lines on its own thread, so that sessions never wait for a slow or blocked standard output. If too many lines wait, new lines are dropped, and a
/// later line tells how many are missing. A thread that logs a debug line waits until this line is written, but at most 1 s. This wait keeps the debug lines of
/// several processes in the right order.
/// </summary>
internal sealed class LogQueue : ILogEventSink, IDisposable
{
    /// <summary>
    /// Maximum number of lines in the queue. The writing thread may hold another 10,000 that it has already taken from the queue. A busy node logs 10,000 lines
    /// in about ten seconds. That many lines take a few megabytes.
    /// </summary>
    public const int Capacity = 10_000;

    // Maximum number of lines in one system call: some tens of kilobytes of text.
    private const int Portion = 100;

    private const string TooSlow = "standard output was not read fast enough";

    // The writing thread collects lines for 20 ms. Waking the thread for each line would cost more than writing the line.
    private static readonly TimeSpan Gathering = TimeSpan.FromMilliseconds(20);

    private static readonly MessageTemplate Missing = new MessageTemplateParser().Parse("{Count} log lines are missing here: {Reason}");

    private readonly LogMetrics _metrics = new();
    private readonly DroppingQueue<LogEvent> _queue;

    public LogQueue(ILogOutput output, TimeProvider time, int capacity = Capacity) =>
        _queue = new("log", new Lines(output, time), capacity, Portion, Gathering);

    /// <summary>A text that says how many log lines were dropped, and why. Null if no line was dropped, or if the output works again.</summary>
    public string? Notice => _queue.Trouble is ( > 0 and var count, var problem) ? $"{count} log lines were dropped: {problem ?? TooSlow}" : null;

    public long DroppedLately => _queue.DroppedLately;

    public void Emit(LogEvent logEvent)
    {
        if (!_queue.TryAdd(logEvent, waits: logEvent.Level < LogEventLevel.Information))
        {
            _metrics.Dropped();
        }
    }

    /// <summary>Waits until all lines are written, but at most 2 s.</summary>
    public void Flush() => _queue.Flush();

    /// <summary>Accepts no more lines, and waits at most 2 s until all earlier ones are written.</summary>
    public void Dispose()
    {
        _queue.Dispose();
        _metrics.Dispose();
    }

    private sealed class Lines(ILogOutput output, TimeProvider time) : ILineOutput<LogEvent>
    {
        public void Add(LogEvent line)
        {
            try
            {
                output.Add(line);
            }
            catch (Exception exception)
            {
                // If one line causes an exception, the log must still go on.
                SelfLog.WriteLine("A log line could not be written: {0}", exception);
            }
        }

        public void AddGap(long count, string? problem)
        {
            LogEventProperty[] properties = [new("Count", new ScalarValue(count)), new("Reason", new ScalarValue(problem ?? TooSlow))];
            Add(new LogEvent(time.GetLocalNow(), LogEventLevel.Warning, exception: null, Missing, properties));
        }

        public string? Flush() => output.Flush();
    }
}

/// <summary>Metrics of the log. docs/telemetry.md lists them.</summary>
internal sealed class LogMetrics : IDisposable
{
    private readonly Meter _meter = new("MailProxy.Log");
    private readonly Counter<long> _dropped;

    public LogMetrics() =>
        _dropped = _meter.CreateCounter<long>("mailproxy.log.dropped", "{line}", "Log lines that were dropped, because standard output was blocked.");

    public void Dropped() => _dropped.Add(1);

    public void Dispose() => _meter.Dispose();
}
