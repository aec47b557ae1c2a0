using System.Diagnostics;
using System.Globalization;
using System.Text.Json;
using MailProxy.EndToEnd.Tests.Rig;
using MailProxy.Testing;

namespace MailProxy.EndToEnd.Tests.Telemetry;

/// <summary>Debian's Prometheus, which scrapes nodes' metrics every second, with the shipped alerts.</summary>
internal sealed class PrometheusServer : WatchedProcess
{
    private readonly HttpClient _http = new();
    private readonly HeldPort _port;

    private PrometheusServer(ProcessStartInfo start, HeldPort port)
        : base(start) => _port = port;

    /// <param name="targets">The nodes' addresses for metrics, as <c>ip:port</c>.</param>
    public static Task<PrometheusServer> StartAsync(TempDirectory folder, params string[] targets) => StartWithJobAsync(
        folder, $$"""  - { job_name: mailproxy, static_configs: [ { targets: {{JsonSerializer.Serialize(targets)}} } ] }""", scrapeSeconds: 1);

    /// <param name="job">An entry of <c>scrape_configs</c>.</param>
    /// <param name="scrapeSeconds">Also the timeout of a scrape.</param>
    public static async Task<PrometheusServer> StartWithJobAsync(TempDirectory folder, string job, int scrapeSeconds)
    {
        var port = new HeldPort();
        await File.WriteAllTextAsync(folder.File("prometheus.yml"), $$"""
            global: { scrape_interval: {{scrapeSeconds}}s, evaluation_interval: 5s }
            rule_files: [ "{{ShippedFile.Path("deploy", "prometheus", "alerts.yml")}}" ]
            scrape_configs:
            {{job}}
            """);
        var server = new PrometheusServer(
            new ProcessStartInfo(
                Programs.Find("prometheus")!,
                [
                    "--config.file", folder.File("prometheus.yml"), "--storage.tsdb.path", folder.File("data"),
                    "--web.listen-address", string.Create(CultureInfo.InvariantCulture, $"127.0.0.1:{port.Port}"),
                ]),
            port);
        await server.SeeAsync("Server is ready to receive web requests");
        return server;
    }

    /// <summary>Returns the current values of a query, except NaN.</summary>
    public async Task<IReadOnlyList<double>> QueryAsync(string query)
    {
        var url = string.Create(CultureInfo.InvariantCulture, $"http://127.0.0.1:{_port.Port}/api/v1/query?query={Uri.EscapeDataString(query)}");
        using var answer = JsonDocument.Parse(await _http.GetStringAsync(new Uri(url)));
        return
        [
            .. answer.RootElement.GetProperty("data").GetProperty("result").EnumerateArray()
                .Select(series => double.Parse(series.GetProperty("value")[1].GetString()!, CultureInfo.InvariantCulture)).Where(value => !double.IsNaN(value)),
        ];
    }

    /// <summary>Returns the name and the summary of each alert that fires.</summary>
    public async Task<IReadOnlyList<string>> FiringAsync()
    {
        using var answer = JsonDocument.Parse(await _http.GetStringAsync(new Uri($"http://127.0.0.1:{_port.Port}/api/v1/alerts")));
        return
        [
            .. from alert in answer.RootElement.GetProperty("data").GetProperty("alerts").EnumerateArray()
               where alert.GetProperty("state").GetString() == "firing"
               select $"{alert.GetProperty("labels").GetProperty("alertname")}: {alert.GetProperty("annotations").GetProperty("summary")}",
        ];
    }

    public override async ValueTask DisposeAsync()
    {
        await base.DisposeAsync();
        _http.Dispose();
        _port.Dispose();
    }
}
