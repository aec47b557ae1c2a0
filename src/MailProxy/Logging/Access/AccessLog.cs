using MailProxy.Proxy.Sessions;

namespace MailProxy.Logging.Access;

/// <summary>
/// Writes one JSON line for each session. Sessions never wait for the output (a file, journald or syslog). If the output is too slow, lines are dropped, and a
/// later line tells how many.
/// </summary>
internal sealed class AccessLog : IDisposable
{
    /// <summary>
    /// The maximum number of session records in the queue. A full queue takes about 10 MB. The writer thread can hold the same number of records outside the
    /// queue.
    /// </summary>
    internal const int MostWaiting = 20_000;

    // Lines are collected for this time and written as a batch, because opening the file costs more than writing a line.
    private static readonly TimeSpan Gathering = TimeSpan.FromMilliseconds(100);

    // The delay before a retry after a write error, such as a full disk.
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(1);

    // Before the process ends, it waits until the last lines are written, but not longer than this.
    private static readonly TimeSpan LastPatience = TimeSpan.FromSeconds(2);

    private readonly object _gate = new();
    private readonly IAccessTarget _target;
    private readonly SessionJson _json;
    private readonly TimeProvider _time;
    private readonly Thread _writer;
    private readonly AccessBatch _lines = new();
    private List<(SessionRecord Session, DateTimeOffset At)> _waiting = [];
    private List<(SessionRecord Session, DateTimeOffset At)> _taken = [];
    private long _dropped;
    private string? _problem;
    private bool _isEnding;

    public AccessLog(IAccessTarget target, SessionJson json, TimeProvider time)
    {
        (_target, _json, _time) = (target, json, time);
        _writer = new Thread(Run) { IsBackground = true, Name = "access log" };
        _writer.Start();
        AppDomain.CurrentDomain.ProcessExit += OnExit;
    }

    /// <summary>A problem for <c>/readyz?verbose</c>, or null if there is none.</summary>
    public string? Notice
    {
        get
        {
            lock (_gate)
            {
                return _dropped > 0 ? $"access log: {_dropped} lines were dropped: {Reason}" : _problem is null ? null : $"access log: {_problem}";
            }
        }
    }

    private string Reason => _problem ?? "the target was too slow";

    /// <summary>Returns null if there is no access log.</summary>
    public static AccessLog? Create(AccessLogOptions options, string node, TimeProvider time) =>
        options.Target.Length == 0 ? null : new AccessLog(TargetOf(options, node), new SessionJson(node, HashOf(options.NameKeyFile)), time);

    public void Add(SessionRecord session)
    {
        var now = _time.GetUtcNow();
        lock (_gate)
        {
            if (_waiting.Count >= MostWaiting)
            {
                _dropped++;
                return;
            }

            _waiting.Add((session, now));
            if (_waiting.Count == 1)
            {
                Monitor.PulseAll(_gate);
            }
        }
    }

    /// <summary>Waits until all lines are written, but not longer than two seconds.</summary>
    public void Dispose()
    {
        AppDomain.CurrentDomain.ProcessExit -= OnExit;
        lock (_gate)
        {
            _isEnding = true;
            Monitor.PulseAll(_gate);
        }

        _writer.Join(LastPatience);
    }

    private static IAccessTarget TargetOf(AccessLogOptions options, string node) => options switch
    {
        { Target: "journald" } => DatagramTarget.Journal(),
        { Target: "syslog" } => DatagramTarget.Syslog(),
        { SyslogServer: { } server } => DatagramTarget.Syslog(server.Host, server.Port, node),
        _ => new FileTarget(options.Target),
    };

    private static UserNameHash? HashOf(string keyFile)
    {
        if (keyFile.Length == 0)
        {
            return null;
        }

        var (key, problem) = KeyFile.Read(keyFile);
        return new UserNameHash(key ?? throw new IOException(problem));
    }

    private void OnExit(object? sender, EventArgs arguments) => Dispose();

    private void Run()
    {
        while (TryTake(out var gap))
        {
            _taken.ForEach(one => _json.Write(_lines, one.Session, one.At));
            _taken.Clear();
            if (gap is not null)
            {
                _json.Write(_lines, gap, _time.GetUtcNow());
            }

            while (_target.Write(_lines) is { } problem)
            {
                lock (_gate)
                {
                    _problem = problem;
                    if (_isEnding)
                    {
                        return;
                    }

                    Monitor.Wait(_gate, Pause);
                }
            }
        }
    }

    // Waits until the queue has session records. Returns false if the log was disposed and all records are written. If lines were dropped, "gap" gets a message
    // that says how many.
    private bool TryTake(out string? gap)
    {
        lock (_gate)
        {
            var reason = Reason;
            (gap, _problem) = (null, null);
            while (_waiting.Count == 0)
            {
                if (_isEnding)
                {
                    return false;
                }

                Monitor.Wait(_gate);
            }

            if (!_isEnding && _waiting.Count < MostWaiting)
            {
                Monitor.Wait(_gate, Gathering);
            }

            gap = _dropped == 0 ? null : string.Create(CultureInfo.InvariantCulture, $"{_dropped} lines are missing here: {reason}");
            (_waiting, _taken, _dropped) = (_taken, _waiting, 0);
            return true;
        }
    }
}
