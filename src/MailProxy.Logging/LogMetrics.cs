using System.Diagnostics.Metrics;

namespace MailProxy.Logging;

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
