using System.Diagnostics;
using System.Globalization;
using System.Text.Json;
using MailProxy.EndToEnd.Tests.Rig;
using MailProxy.Testing;

namespace MailProxy.EndToEnd.Tests.Telemetry;

/// <summary>Debian's Prometheus, which scrapes a node's metrics every second.</summary>
internal sealed class PrometheusServer : WatchedProcess
{
    private readonly HttpClient _http = new();
    private readonly HeldPort _port;

    private PrometheusServer(ProcessStartInfo start, HeldPort port)
        : base(start) => _port = port;

    /// <param name="target">The node's address for metrics, as <c>ip:port</c>.</param>
    public static async Task<PrometheusServer> StartAsync(TempDirectory folder, string target)
    {
        var port = new HeldPort();
        await File.WriteAllTextAsync(folder.File("prometheus.yml"), $$"""
            global: { scrape_interval: 1s }
            scrape_configs:
              - { job_name: mailproxy, static_configs: [ { targets: [ "{{target}}" ] } ] }
            """);
        var server = new PrometheusServer(
            new ProcessStartInfo(
                ForeignProgram.Find("prometheus")!,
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

    public override async ValueTask DisposeAsync()
    {
        await base.DisposeAsync();
        _http.Dispose();
        _port.Dispose();
    }
}
