using System.Diagnostics.Tracing;

namespace MailProxy.Hosting;

/// <summary>
/// Logs why data did not reach the OpenTelemetry collector. The OpenTelemetry library reports its problems only through an EventSource, where operators would
/// not see them.
/// </summary>
internal sealed class ExportFaults(string collector, ILogger logger, TimeProvider time) : EventListener
{
    private const string Exporter = "OpenTelemetry-Exporter-OpenTelemetryProtocol";
    private const int LongestProblem = 300;

    private static readonly TimeSpan Pause = TimeSpan.FromMinutes(10);

    private readonly Lock _gate = new();
    private long? _loggedAt;

    protected override void OnEventSourceCreated(EventSource eventSource)
    {
        if (eventSource.Name == Exporter)
        {
            EnableEvents(eventSource, EventLevel.Warning);
        }
    }

    protected override void OnEventWritten(EventWrittenEventArgs eventData)
    {
        lock (_gate)
        {
            if (_loggedAt is { } at && time.GetElapsedTime(at) < Pause)
            {
                return;
            }

            _loggedAt = time.GetTimestamp();
        }

        var problem = string.Format(CultureInfo.InvariantCulture, eventData.Message ?? "{0}", [.. eventData.Payload ?? []]).Split('\n')[0];
        logger.LogWarning(
            "Telemetry does not reach the collector {Collector}: {Problem}", collector, problem.Length > LongestProblem ? problem[..LongestProblem] : problem);
    }
}
