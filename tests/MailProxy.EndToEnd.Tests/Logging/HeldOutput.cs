using MailProxy.Logging;
using Serilog.Events;

namespace MailProxy.EndToEnd.Tests.Logging;

/// <summary>A log output that blocks until it is opened. It can also simulate write errors.</summary>
internal sealed class HeldOutput(bool isOpen) : ILogOutput, IDisposable
{
    private readonly List<string> _lines = [];
    private readonly ManualResetEventSlim _open = new(isOpen);
    private volatile string? _problem;

    /// <summary>The lines written so far.</summary>
    public IReadOnlyList<string> Lines
    {
        get
        {
            lock (_lines)
            {
                return [.. _lines];
            }
        }
    }

    /// <summary>The error that each write reports, or null for no error.</summary>
    public string? Problem
    {
        get => _problem;
        set => _problem = value;
    }

    /// <summary>Unblocks the writes.</summary>
    public void Open() => _open.Set();

    public void Add(LogEvent line)
    {
        _open.Wait();
        lock (_lines)
        {
            _lines.Add(line.RenderMessage(System.Globalization.CultureInfo.InvariantCulture));
        }
    }

    public string? Flush() => _problem;

    public void Dispose()
    {
        _open.Set();
        _open.Dispose();
    }
}
