using System.Globalization;
using System.Text.RegularExpressions;
using MailProxy.EndToEnd.Tests.Rig;
using MailProxy.Testing;
using Xunit;

namespace MailProxy.EndToEnd.Tests.Telemetry;

/// <summary>promtool checks the metrics of a node that has served mail.</summary>
[Collection(nameof(DevClusterCollection))]
[Trait(Tier.Name, Tier.Servers)]
public sealed partial class PrometheusTests(DevClusterFixture cluster)
{
    [GeneratedRegex(@"\| `(mailproxy\.[a-z._]+)` \|")]
    private static partial Regex MetricName();

    [GeneratedRegex(@"# TYPE (mailproxy_\w+)")]
    private static partial Regex OwnMetric();

    [Fact]
    public async Task Promtool_accepts_the_metrics_and_logins_are_counted_by_store()
    {
        ForeignProgram.Require("promtool", "curl");
        var user = cluster.TakeUser("store-2");
        (await ForeignProgram.RunAsync("curl", ["--silent", "--cacert", cluster.Authority, "--user", user + ":secret", $"imaps://localhost:{cluster.Port(993)}"])).Expect(0);
        (await ForeignProgram.RunAsync("curl", ["--silent", "--cacert", cluster.Authority, "--user", user + ":wrong", $"imaps://localhost:{cluster.Port(993)}"]))
            .Expect(67);
        using var http = new HttpClient();
        var text = await http.GetStringAsync(new Uri(string.Create(CultureInfo.InvariantCulture, $"http://127.0.0.1:{cluster.Port(7081)}/metrics")));
        (await ForeignProgram.RunAsync("promtool", ["check", "metrics"], text)).Expect(0);
        foreach (var expected in new[]
        {
            "mailproxy_logins_total{network_protocol_name=\"imaps\",mailproxy_login_outcome=\"served\",error_type=\"\"}",
            "mailproxy_logins_total{network_protocol_name=\"imaps\",mailproxy_login_outcome=\"refused\",error_type=\"bad_credentials\"}",
            "mailproxy_store_logins_total{mailproxy_store=\"store-2\",mailproxy_login_outcome=\"served\"}",
            "mailproxy_users_held 0", "mailproxy_users_moving ", "mailproxy_http_requests_active 0",
            "mailproxy_node_ready 1", "mailproxy_stores{mailproxy_store_state=\"online\"} ", "mailproxy_certificate_remaining_seconds{", "dotnet_process_cpu_time_seconds_total{",
        })
        {
            Assert.Contains(expected, text, StringComparison.Ordinal);
        }

        Assert.DoesNotContain(user, text, StringComparison.Ordinal);

        // docs/telemetry-reference.md must list each metric, under the name that it has in the code.
        var page = ShippedFile.Read("docs", "telemetry-reference.md");
        var documented = MetricName().Matches(page).Select(name => name.Groups[1].Value.Replace('.', '_')).ToList();
        Assert.All(OwnMetric().Matches(text), metric => Assert.Contains(documented, name => metric.Groups[1].Value.StartsWith(name, StringComparison.Ordinal)));
    }
}
