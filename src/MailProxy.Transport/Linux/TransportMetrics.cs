using System.Diagnostics.Metrics;

namespace MailProxy.Transport.Linux;

/// <summary>The transport's metrics, which docs/telemetry.md describes. The metrics' values are read only on demand.</summary>
internal sealed class TransportMetrics : IDisposable
{
    public const string MeterName = "MailProxy.Transport";

    private readonly Meter _meter = new(MeterName);

    /// <param name="busyTimes">Returns, for each reactor, the number that identifies its thread and the CPU time that this thread has used.</param>
    public TransportMetrics(Func<TransportUsage> usage, Func<IEnumerable<(int Number, TimeSpan Time)>> busyTimes)
    {
        _meter.CreateObservableCounter(
            "mailproxy.transport.busy",
            () => busyTimes().Select(busy => new Measurement<double>(busy.Time.TotalSeconds, new KeyValuePair<string, object?>("mailproxy.reactor", busy.Number))),
            "s", "CPU time of each thread that serves connections.");
        Gauge("mailproxy.transport.watched", "{descriptor}", "Descriptors that reactors watch: connections and listeners.", now => now.Watched);
        Gauge("mailproxy.transport.joins", "{session}", "Spliced pairs of connections.", now => now.Joins);
        Gauge("mailproxy.transport.pipes", "{pipe}", "Pipes that are used by large transfers.", now => now.PipesRented);
        Gauge("mailproxy.transport.pipes.kept", "{pipe}", "Empty pipes that are kept for large transfers.", now => now.PipesKept);
        Gauge("mailproxy.transport.buffers", "{buffer}", "Buffers that dialogues and splices hold.", now => now.BuffersRented);
        Gauge("mailproxy.transport.tls", "{session}", "TLS sessions of OpenSSL that are alive.", now => now.TlsSessions);

        void Gauge(string name, string unit, string description, Func<TransportUsage, int> look) =>
            _meter.CreateObservableGauge(name, () => look(usage()), unit, description);
    }

    public void Dispose() => _meter.Dispose();
}
