using MailProxy.Http.Metrics;
using OpenTelemetry;
using OpenTelemetry.Exporter;
using OpenTelemetry.Metrics;
using OpenTelemetry.Resources;
using OpenTelemetry.Trace;

namespace MailProxy.Hosting;

/// <summary>Sends metrics and traces to an OpenTelemetry collector.</summary>
internal sealed class TelemetryExport : IDisposable
{
    private readonly ExportFaults _faults;
    private readonly MeterProvider? _metrics;
    private readonly TracerProvider? _traces;

    private TelemetryExport(TelemetryOptions options, string node, ILogger logger, TimeProvider time)
    {
        _faults = new ExportFaults(UrlOf(options), logger, time);
        var resource = ResourceBuilder.CreateEmpty()
            .AddService("mailproxy", serviceVersion: ProgramVersion.Text, autoGenerateServiceInstanceId: false, serviceInstanceId: node);
        _metrics = !options.Metrics ? null : Sdk.CreateMeterProviderBuilder()
            .SetResourceBuilder(resource)
            .AddMeter("MailProxy.*", "System.Runtime")
            .AddView(instrument => instrument.GetType().Name.StartsWith("Histogram", StringComparison.Ordinal)
                ? new ExplicitBucketHistogramConfiguration { Boundaries = [.. TimeBuckets.Seconds] } : null)
            .AddOtlpExporter((exporter, reader) =>
            {
                Configure(exporter, options, "metrics");
                reader.PeriodicExportingMetricReaderOptions.ExportIntervalMilliseconds = (int)options.Interval.TotalMilliseconds;
            })
            .Build();
        if (options.TracedLogins > 0)
        {
            _traces = Sdk.CreateTracerProviderBuilder()
                .SetResourceBuilder(resource)
                .AddSource(ProxyNode.TraceSource)
                // The proxy itself chooses which logins are traced, so the sampler must keep all of them.
                .SetSampler(new AlwaysOnSampler())
                .AddOtlpExporter(exporter => Configure(exporter, options, "traces"))
                .Build();
        }
    }

    /// <summary>Returns null if no collector is configured.</summary>
    public static TelemetryExport? Start(TelemetryOptions options, string node, ILogger logger, TimeProvider time) =>
        options.Collector.Length == 0 ? null : new TelemetryExport(options, node, logger, time);

    /// <summary>Sends what has not been sent yet. This takes some seconds if the collector does not answer.</summary>
    public void Dispose()
    {
        _traces?.Dispose();
        _metrics?.Dispose();
        _faults.Dispose();
    }

    // A login or query in the URL is of no use to a collector, and the log would repeat it.
    private static string UrlOf(TelemetryOptions options) =>
        new Uri(options.Collector).GetComponents(UriComponents.SchemeAndServer | UriComponents.Path, UriFormat.UriEscaped).TrimEnd('/');

    private static void Configure(OtlpExporterOptions exporter, TelemetryOptions options, string signal)
    {
        var collector = UrlOf(options);
        exporter.Protocol = options.Protocol == CollectorProtocol.Grpc ? OtlpExportProtocol.Grpc : OtlpExportProtocol.HttpProtobuf;

        // By HTTP, each kind of data has its own path (https://opentelemetry.io/docs/specs/otlp/#otlphttp-request).
        exporter.Endpoint = new Uri(options.Protocol == CollectorProtocol.Grpc ? collector : $"{collector}/v1/{signal}");

        // The exporter wants pairs like "name=value,name=value", with special characters percent-encoded.
        exporter.Headers = string.Join(',', options.Headers.Select(header =>
            header.Split(':', 2) is [var name, var value] ? $"{name.Trim()}={Uri.EscapeDataString(value.Trim())}" : header));
    }
}
