using System.Globalization;
using System.Net.Http.Headers;
using System.Text;
using System.Text.Json;
using System.Text.RegularExpressions;
using MailProxy.EndToEnd.Tests.Moves;
using MailProxy.EndToEnd.Tests.Rig;
using MailProxy.Testing;
using Xunit;

namespace MailProxy.EndToEnd.Tests.Telemetry;

/// <summary>Tests the shipped alerts and dashboards. promtool checks the alerts, and each dashboard panel must find data from a real cluster.</summary>
[Collection(nameof(DevClusterCollection))]
public sealed partial class DashboardTests(DevClusterFixture cluster)
{
    private const string Alerts = "alerts.yml";

    [Fact]
    [Trait(Tier.Name, Tier.Servers)]
    public async Task Promtool_accepts_the_alerts_and_each_one_fires()
    {
        ForeignProgram.Require("promtool");
        (await ForeignProgram.RunAsync("promtool", ["check", "rules", ShippedFile.Path("deploy", "prometheus", Alerts)])).Expect(0);
        (await ForeignProgram.RunAsync("promtool", ["test", "rules", ShippedFile.Path("deploy", "prometheus", "alerts.test.yml")])).Expect(0);
        var tested = ShippedFile.Read("deploy", "prometheus", "alerts.test.yml");
        Assert.All(AlertName().Matches(ShippedFile.Read("deploy", "prometheus", Alerts)), alert =>
            Assert.Contains($"alertname=\"{alert.Groups[1].Value}\"", tested, StringComparison.Ordinal));
    }

    [Fact]
    public void Each_kind_of_problem_has_an_alert()
    {
        // ProxyDown, ProxyNotReady, StoreFilling, HeavySender and UsersOnHold read the figures behind these.
        string[] byFigures = ["no_proxy", "proxy_not_ready", "store_filling", "heavy_sender", "users_held"];
        var words = ShippedFile.Read("deploy", "prometheus", Alerts).Split('"', '|');
        Assert.Empty(MailProxy.Operations.Status.ProblemKinds.ByName.Keys.Except(byFigures).Except(words));
    }

    [Fact]
    public void Each_alert_has_a_runbook_and_links_to_it()
    {
        var rules = ShippedFile.Read("deploy", "prometheus", Alerts);
        var names = AlertName().Matches(rules).Select(alert => alert.Groups[1].Value).ToList();
        Assert.Equal(names, RunbookHeading().Matches(ShippedFile.Read("docs", "runbooks.md")).Select(heading => heading.Groups[1].Value));
        Assert.All(names, name => Assert.Contains($"runbook_url: docs/runbooks.md#{name.ToLowerInvariant()}\n", rules, StringComparison.Ordinal));
    }

    [Fact]
    [Trait(Tier.Name, Tier.Servers)]
    public async Task Each_panel_shows_data_of_a_cluster_with_users()
    {
        ForeignProgram.Require("prometheus");
        using var folder = new TempDirectory();
        await using var prometheus = await PrometheusServer.StartAsync(folder, $"127.0.0.1:{cluster.PortText(7081)}");
        var missing = new[] { "cluster", "store", "proxy" }.SelectMany(QueriesOf).ToList();
        Assert.True(missing.Count > 25);
        var user = cluster.TakeUser();

        // A rate needs two samples, and a quantile needs logins between them.
        for (var second = 0; second < 60 && missing.Count > 0; second++)
        {
            await UseAsync(user);
            await Pace.PauseAsync(1_000, TestContext.Current.CancellationToken);
            foreach (var query in missing.ToList())
            {
                if ((await prometheus.QueryAsync(query.Expression)).Count > 0)
                {
                    missing.Remove(query);
                }
            }
        }

        Assert.Empty(missing);
    }

    [Fact]
    [Trait(Tier.Name, Tier.Servers)]
    public async Task Each_panel_of_the_reference_store_shows_its_own_figures()
    {
        ForeignProgram.Require("prometheus");
        using var folder = new TempDirectory();
        var (metrics, lmtp) = ($"127.0.0.1:{HeldPort.Take()}", HeldPort.Take());
        ExampleFiles.Make(folder);
        await File.WriteAllTextAsync(folder.File("store.json"), $$"""
            {
              "Node": { "Name": "store-1", "HostName": "store-1.test" }, "Store": { "Data": "mail" }, "Metrics": { "Listen": "{{metrics}}" },
              "Listeners": [ { "Protocol": "lmtp", "Address": "127.0.0.1", "Port": {{lmtp}}, "Tls": "starttls" } ], "Consul": { "Address": "http://127.0.0.1:1" },
              "Tls": { "Certificate": "tls.crt", "Key": "tls.key" }, "Access": { "MasterUser": "proxy", "MasterPasswordFile": "master.password", "AllowClearText": true }
            }
            """, TestContext.Current.CancellationToken);
        await using var store = MailProxyProcess.Start("store", "--config", folder.File("store.json"));
        await store.SeeAsync(" serves ");
        await using var prometheus = await PrometheusServer.StartAsync(folder, metrics);
        foreach (var (panel, query) in QueriesOf("reference-store"))
        {
            await Eventually.TrueAsync(
                async () =>
                {
                    using var client = await PlainClient.ConnectAsync(lmtp);
                    await client.SayAsync("LHLO x\r\nMAIL FROM:<>\r\nRCPT TO:<bob@example.org>\r\nDATA\r\n");
                    await client.SeeAsync("354");
                    await client.SayAsync($"Subject: {Guid.NewGuid()}\r\n\r\nhello\r\n.\r\n");
                    await client.SeeAsync("250");
                    return (await prometheus.QueryAsync(query)).Any(value => value > 0 || query.Contains("sessions{", StringComparison.Ordinal));
                },
                () => panel, everyMilliseconds: 500);
        }
    }

    [GeneratedRegex("- alert: (\\w+)")]
    private static partial Regex AlertName();

    [GeneratedRegex("^### ([A-Z]\\w+)$", RegexOptions.Multiline)]
    private static partial Regex RunbookHeading();

    private static IEnumerable<(string Panel, string Expression)> QueriesOf(string dashboard)
    {
        using var file = JsonDocument.Parse(ShippedFile.Read("deploy", "grafana", dashboard + ".json"));
        return
        [
            .. from panel in file.RootElement.GetProperty("panels").EnumerateArray()
               from target in panel.GetProperty("targets").EnumerateArray()
               select ($"{dashboard}: {panel.GetProperty("title").GetString()}", Fill(target.GetProperty("expr").GetString()!)),
        ];
    }

    // Substitutes the variables as Grafana does.
    private static string Fill(string expression) => expression.Replace("$__rate_interval", "1m", StringComparison.Ordinal)
        .Replace("$store", ".*", StringComparison.Ordinal).Replace("$proxy", ".*", StringComparison.Ordinal);

    // Generates traffic: a login, a login with a wrong password, an HTTP request and a message.
    private async Task UseAsync(string user)
    {
        foreach (var password in new[] { "secret", "wrong" })
        {
            using var client = await PlainClient.ConnectAsync(cluster.Port(143));
            await client.SayAsync($"a LOGIN {user} {password}\r\n");
            await client.SeeAsync("a ");
        }

        using var http = new HttpClient();
        using var request = new HttpRequestMessage(HttpMethod.Get, string.Create(CultureInfo.InvariantCulture, $"http://127.0.0.1:{cluster.Port(7080)}/v1/me"));
        request.Headers.Authorization = new AuthenticationHeaderValue("Basic", Convert.ToBase64String(Encoding.ASCII.GetBytes($"{user}:secret")));
        using var answer = await http.SendAsync(request);
        await MailSender.SendAsync(cluster.Port(25), "me@example.net", [user], "Subject: hello\r\n\r\nhello\r\n");
    }
}
