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

    // The writing thread collects lines for 20 ms. Waking the thread for each line would cost more than writing the line.
    private static readonly TimeSpan Gathering = TimeSpan.FromMilliseconds(20);

    // After an error, such as a full disk, the thread waits for a second before it tries again.
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(1);

    // A thread that logs a debug line waits until the line is written, but at most 1 second. After one such timeout, no thread waits for its debug lines until
    // the queue is empty again.
    private static readonly TimeSpan DebugPatience = TimeSpan.FromSeconds(1);

    // Before the process ends, it waits until the last lines are written, but at most 2 seconds.
    private static readonly TimeSpan LastPatience = TimeSpan.FromSeconds(2);

    private static readonly MessageTemplate Missing = new MessageTemplateParser().Parse("{Count} log lines are missing here: {Reason}");

    private readonly object _gate = new();
    private readonly LogMetrics _metrics = new();
    private readonly ILogOutput _output;
    private readonly TimeProvider _time;
    private readonly int _capacity;
    private List<LogEvent> _waiting = [];
    private List<LogEvent> _taken = [];

    // _dropped counts the lines that were dropped after the last line in the queue (_waiting). _droppedBehind counts those that were dropped after the last
    // line that the writing thread has taken (_taken).
    private long _dropped;
    private long _droppedBehind;
    private string? _problem;

    // _added is the number of lines received since the start, and _done the number of lines written. _waiters is the number of threads that wait for their
    // debug line. _isSlow is true if one of these threads has waited too long.
    private long _added;
    private long _done;
    private int _waiters;
    private bool _isSlow;
    private bool _isIdle = true;
    private bool _isEnding;

    public LogQueue(ILogOutput output, TimeProvider time, int capacity = Capacity)
    {
        (_output, _time, _capacity) = (output, time, capacity);

        // The last lines often tell why the process ends, so the process must not end before they are written.
        AppDomain.CurrentDomain.ProcessExit += OnEnd;
        AppDomain.CurrentDomain.UnhandledException += OnEnd;
        new Thread(Run) { IsBackground = true, Name = "log" }.Start();
    }

    /// <summary>A text that says how many log lines were dropped, and why. Null if no line was dropped, or if the output works again.</summary>
    public string? Notice
    {
        get
        {
            lock (_gate)
            {
                return _dropped + _droppedBehind is > 0 and var count ? $"{count} log lines were dropped: {Reason}" : null;
            }
        }
    }

    private string Reason => _problem ?? "standard output was not read fast enough";

    public void Emit(LogEvent logEvent)
    {
        lock (_gate)
        {
            if (_isEnding)
            {
                return;
            }

            if (_waiting.Count < _capacity)
            {
                _waiting.Add(logEvent);
                _added++;
                if (_isIdle)
                {
                    _isIdle = false;
                    Monitor.PulseAll(_gate);
                }

                if (logEvent.Level < LogEventLevel.Information && !_isSlow)
                {
                    WaitUntilWritten(_added);
                }

                return;
            }

            _dropped++;
        }

        _metrics.Dropped();
    }

    /// <summary>Waits until all lines are written, but at most 2 s.</summary>
    public void Flush()
    {
        var end = Environment.TickCount64 + (long)LastPatience.TotalMilliseconds;
        lock (_gate)
        {
            while (!_isIdle && end - Environment.TickCount64 is > 0 and var left)
            {
                Monitor.Wait(_gate, (int)left);
            }
        }
    }

    /// <summary>Accepts no more lines, and waits at most 2 s until all earlier ones are written.</summary>
    public void Dispose()
    {
        AppDomain.CurrentDomain.ProcessExit -= OnEnd;
        AppDomain.CurrentDomain.UnhandledException -= OnEnd;
        lock (_gate)
        {
            _isEnding = true;
            Monitor.PulseAll(_gate);
        }

        Flush();
        _metrics.Dispose();
    }

    private void OnEnd(object? sender, EventArgs arguments) => Flush();

    private void Run()
    {
        while (TryTake() && TryWrite())
        {
        }

        lock (_gate)
        {
            _isIdle = true;
            Monitor.PulseAll(_gate);
        }
    }

    // The caller must hold the lock _gate.
    private void WaitUntilWritten(long line)
    {
        var end = Environment.TickCount64 + (long)DebugPatience.TotalMilliseconds;
        _waiters++;
        Monitor.PulseAll(_gate);
        while (_done < line && !_isSlow && !_isEnding)
        {
            var left = end - Environment.TickCount64;
            _isSlow = left <= 0;
            if (!_isSlow)
            {
                Monitor.Wait(_gate, (int)left);
            }
        }

        _waiters--;
    }

    // Waits until there are lines to write. Returns false if the queue was disposed and all lines are written.
    private bool TryTake()
    {
        lock (_gate)
        {
            if (_waiting.Count == 0)
            {
                (_isIdle, _isSlow) = (true, false);
                Monitor.PulseAll(_gate);
            }

            while (_isIdle)
            {
                if (_isEnding)
                {
                    return false;
                }

                Monitor.Wait(_gate);
            }

            if (!_isEnding && _waiters == 0)
            {
                Monitor.Wait(_gate, Gathering);
            }

            (_waiting, _taken) = (_taken, _waiting);
            (_dropped, _droppedBehind) = (0, _dropped);
            return true;
        }
    }

    private bool TryWrite()
    {
        for (var index = 0; index < _taken.Count; index++)
        {
            Add(_taken[index]);
            if ((index + 1) % Portion == 0 && !TryFlush())
            {
                return false;
            }
        }

        if (!TryFlush())
        {
            return false;
        }

        lock (_gate)
        {
            _done += _taken.Count;
            _taken.Clear();
            if (_waiters > 0)
            {
                Monitor.PulseAll(_gate);
            }
        }

        return _droppedBehind == 0 || TryTellDropped();
    }

    private void Add(LogEvent line)
    {
        try
        {
            _output.Add(line);
        }
        catch (Exception exception)
        {
            // If one line causes an exception, the log must still go on.
            SelfLog.WriteLine("A log line could not be written: {0}", exception);
        }
    }

    private bool TryTellDropped()
    {
        var properties = new[] { new LogEventProperty("Count", new ScalarValue(_droppedBehind)), new LogEventProperty("Reason", new ScalarValue(Reason)) };
        Add(new LogEvent(_time.GetLocalNow(), LogEventLevel.Warning, exception: null, Missing, properties));
        if (!TryFlush())
        {
            return false;
        }

        lock (_gate)
        {
            (_droppedBehind, _problem) = (0, null);
        }

        return true;
    }

    // Writes the lines that the output has buffered, and tries again after each error. Returns false if the queue was disposed and the output still fails.
    private bool TryFlush()
    {
        while (_output.Flush() is { } problem)
        {
            lock (_gate)
            {
                _problem = problem;
                if (_isEnding)
                {
                    return false;
                }

                Monitor.Wait(_gate, Pause);
            }
        }

        if (_problem is not null)
        {
            lock (_gate)
            {
                // If no line was lost, the error need not be reported.
                _problem = _dropped + _droppedBehind == 0 ? null : _problem;
            }
        }

        return true;
    }
}
