using System.Diagnostics;
using System.Globalization;
using System.Text.RegularExpressions;
using MailProxy.EndToEnd.Tests.Rig;
using MailProxy.Testing;
using Xunit;

namespace MailProxy.EndToEnd.Tests.Telemetry;

/// <summary>Debian's blackbox exporter and Prometheus, with the shipped modules and the manual's job.</summary>
[Collection(nameof(DevClusterCollection))]
[Trait(Tier.Name, Tier.Servers)]
public sealed partial class BlackboxTests(DevClusterFixture cluster)
{
    private const string Program = "prometheus-blackbox-exporter";

    [Fact]
    public async Task Each_port_passes_its_probe_and_a_closed_one_raises_the_alert()
    {
        ForeignProgram.Require("prometheus", Program);
        using var folder = new TempDirectory();
        using var closed = new HeldPort();
        var address = $"127.0.0.1:{HeldPort.Take()}";
        await using var exporter = new Exporter(new(
            Programs.Find(Program)!, ["--config.file", ShippedFile.Path("deploy", "prometheus", "blackbox.yml"), "--web.listen-address", address])
        {
            Environment = { ["SSL_CERT_FILE"] = cluster.Authority },
        });
        await exporter.SeeAsync("Listening on");

        var job = Job().Match(ShippedFile.Read("deploy", "README.md")).Groups[1].Value
            .Replace("127.0.0.1:9115", address, StringComparison.Ordinal)
            .Replace(":993\"", $":993\", \"127.0.0.1:{closed.Port}\"", StringComparison.Ordinal);
        job = PublicPort().Replace(job, port => $"localhost:{cluster.Port(int.Parse(port.Groups[1].Value, CultureInfo.InvariantCulture))}");
        await using var prometheus = await PrometheusServer.StartWithJobAsync(folder, job, scrapeSeconds: 5);

        await SeeAsync("count(probe_success == 1 and probe_ssl_earliest_cert_expiry > time()) == 7");
        await SeeAsync($"ALERTS{{alertname='PortUnreachable', instance='127.0.0.1:{closed.Port}'}}");

        Task SeeAsync(string query) => Eventually.TrueAsync(
            async () => (await prometheus.QueryAsync(query)).Count > 0, () => $"{query}\n{exporter.Output}", everyMilliseconds: 500);
    }

    [GeneratedRegex("```yaml\n(  - job_name: mailproxy-ports.*?)```", RegexOptions.Singleline)]
    private static partial Regex Job();

    [GeneratedRegex(@"mail\.example\.org:(\d+)")]
    private static partial Regex PublicPort();

    private sealed class Exporter(ProcessStartInfo start) : WatchedProcess(start);
}
