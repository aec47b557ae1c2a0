using System.Diagnostics.CodeAnalysis;

namespace MailProxy.Runtime;

/// <summary>
/// Writes lines on its own thread, so that callers never wait for a slow or blocked output. If too many lines wait, new lines are dropped, and a later line
/// tells how many are missing.
/// </summary>
[SuppressMessage("Naming", "CA1711", Justification = "It is a queue, although not a collection.")]
public sealed class DroppingQueue<T> : IDisposable
{
    // After an error, such as a full disk, the thread waits for a second before it tries again.
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(1);

    // The longest wait of a caller for its line. After one such timeout, no caller waits until the queue is empty again.
    private static readonly TimeSpan LinePatience = TimeSpan.FromSeconds(1);

    // Before the process ends, it waits until the last lines are written, but at most 2 seconds.
    private static readonly TimeSpan LastPatience = TimeSpan.FromSeconds(2);

    private static readonly TimeSpan Lately = TimeSpan.FromMinutes(15);

    private readonly object _gate = new();
    private readonly ILineOutput<T> _output;
    private readonly int _capacity;
    private readonly int _portion;
    private readonly TimeSpan _gathering;
    private List<T> _waiting = [];
    private List<T> _taken = [];

    // _dropped counts the lines that were dropped after the last line in the queue (_waiting). _droppedBehind counts those that were dropped after the last
    // line that the writing thread has taken (_taken).
    private long _dropped;
    private long _droppedBehind;
    private long _droppedLately;
    private long _droppedAt;
    private string? _problem;

    // _added is the number of lines received since the start, and _done the number of lines written. _waiters is the number of threads that wait for their
    // line. _isSlow is true if one of these threads has waited too long.
    private long _added;
    private long _done;
    private int _waiters;
    private bool _isSlow;
    private bool _isIdle = true;
    private bool _isEnding;

    /// <param name="name">The name of the thread.</param>
    /// <param name="capacity">The most lines that wait. The thread may hold as many again that it has already taken.</param>
    /// <param name="portion">The most lines between two calls of <see cref="ILineOutput{T}.Flush"/>.</param>
    /// <param name="gathering">How long the thread collects lines before it writes them.</param>
    public DroppingQueue(string name, ILineOutput<T> output, int capacity, int portion, TimeSpan gathering)
    {
        (_output, _capacity, _portion, _gathering) = (output, capacity, portion, gathering);

        // The last lines often tell why the process ends, so the process must not end before they are written.
        AppDomain.CurrentDomain.ProcessExit += OnEnd;
        AppDomain.CurrentDomain.UnhandledException += OnEnd;
        new Thread(Run) { IsBackground = true, Name = name }.Start();
    }

    /// <summary>The number of dropped lines that no written line tells of yet, and the output's error, if there is one.</summary>
    public (long Dropped, string? Problem) Trouble
    {
        get
        {
            lock (_gate)
            {
                return (_dropped + _droppedBehind, _problem);
            }
        }
    }

    /// <summary>The number of lines dropped in the latest trouble. It becomes 0 when no line has been dropped for 15 minutes.</summary>
    public long DroppedLately
    {
        get
        {
            lock (_gate)
            {
                return Environment.TickCount64 - _droppedAt < Lately.TotalMilliseconds ? _droppedLately : 0;
            }
        }
    }

    /// <summary>Returns false if the line was dropped because the queue is full. After disposal, lines are ignored.</summary>
    /// <param name="waits">True to wait until the line is written, but at most 1 s.</param>
    public bool TryAdd(T line, bool waits = false)
    {
        lock (_gate)
        {
            if (_isEnding)
            {
                return true;
            }

            if (_waiting.Count >= _capacity)
            {
                _dropped++;
                (_droppedLately, _droppedAt) = (DroppedLately + 1, Environment.TickCount64);
                return false;
            }

            _waiting.Add(line);
            _added++;
            if (_isIdle)
            {
                _isIdle = false;
                Monitor.PulseAll(_gate);
            }

            if (waits && !_isSlow)
            {
                WaitUntilWritten(_added);
            }

            return true;
        }
    }

    /// <summary>Waits for the lines that were added so far, but at most 1 s. Returns true if each is written, or a written line tells of its loss.</summary>
    public bool TryCatchUp()
    {
        lock (_gate)
        {
            var last = _added;
            if (!_isSlow && _done < last)
            {
                WaitUntilWritten(last);
            }

            return _done >= last && _dropped + _droppedBehind == 0;
        }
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
        var end = Environment.TickCount64 + (long)LinePatience.TotalMilliseconds;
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

            if (!_isEnding && _waiters == 0 && _waiting.Count < _capacity)
            {
                Monitor.Wait(_gate, _gathering);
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
            _output.Add(_taken[index]);
            if ((index + 1) % _portion == 0 && !TryFlush())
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

    private bool TryTellDropped()
    {
        _output.AddGap(_droppedBehind, _problem);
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
