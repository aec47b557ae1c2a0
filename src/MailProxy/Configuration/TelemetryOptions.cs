namespace MailProxy.Configuration;

/// <summary>The section <c>Telemetry</c> of the configuration: metrics and traces for an OpenTelemetry collector.</summary>
public sealed class TelemetryOptions
{
    /// <summary>URL of an OpenTelemetry collector that gets metrics and traces, e.g. http://192.0.2.9:4317. Empty: nothing is sent.</summary>
    public string Collector { get; set; } = "";

    /// <summary>How data is sent to the collector. grpc: usually port 4317. http: usually port 4318.</summary>
    public CollectorProtocol Protocol { get; set; } = CollectorProtocol.Grpc;

    /// <summary>Request headers for the collector, e.g. Authorization: Bearer ${COLLECTOR_TOKEN}.</summary>
    public List<string> Headers { get; set; } = [];

    /// <summary>Share of the logins that are traced. 0: none. 1: all.</summary>
    /// <remarks>A trace of a login has about ten spans of 200 octets. At 1,000 logins a second, tracing 1% of them produces 20 kB/s.</remarks>
    [Range(0.0, 1.0)]
    public double TracedLogins { get; set; } = 0.01;

    /// <summary>
    /// Send metrics to the collector. Set this to false if Prometheus reads them from Http:Admin, because sending them costs CPU time for each login.
    /// </summary>
    public bool Metrics { get; set; } = true;

    /// <summary>Time between two reports of the metrics.</summary>
    [Range(typeof(TimeSpan), "00:00:01", "01:00:00")]
    public TimeSpan Interval { get; set; } = TimeSpan.FromMinutes(1);

    public IEnumerable<string> Validate(string path)
    {
        if (Collector.Length > 0 && (!Uri.TryCreate(Collector, UriKind.Absolute, out var url) || url.Scheme is not ("http" or "https")))
        {
            yield return $"{path}:{nameof(Collector)}: '{Collector}' is not a URL; write http://192.0.2.9:4317.";
        }

        foreach (var error in SettingRanges.Validate(this, path))
        {
            yield return error;
        }

        // The values of the headers may be secret, so the errors do not contain them.
        foreach (var (index, _) in Headers.Index().Where(entry => !IsHeader(entry.Item)))
        {
            yield return $"{path}:{nameof(Headers)}:{index}: give 'Name: value' in printable ASCII.";
        }
    }

    private static bool IsHeader(string text) =>
        text.IndexOf(':', StringComparison.Ordinal) is > 0 and var colon
        && text[..colon].All(character => char.IsAsciiLetterOrDigit(character) || character == '-')
        && text[(colon + 1)..].Trim().Length > 0 && text.All(character => character is >= ' ' and <= '~');
}

public enum CollectorProtocol
{
    Grpc,

    /// <summary>Protocol buffers over HTTP 1.1.</summary>
    Http,
}
