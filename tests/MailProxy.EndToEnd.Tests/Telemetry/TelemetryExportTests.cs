using System.Globalization;
using System.Text.Json;
using System.Text.Json.Nodes;
using MailProxy.EndToEnd.Tests.Moves;
using MailProxy.EndToEnd.Tests.Rig;
using MailProxy.Testing;
using Xunit;

namespace MailProxy.EndToEnd.Tests.Telemetry;

/// <summary>Metrics and traces reach an OpenTelemetry collector, and a login's trace continues in the service that checks the password.</summary>
public sealed class TelemetryExportTests : IDisposable
{
    private readonly TempDirectory _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("grpc")]
    [InlineData("http")]
    [Trait(Tier.Name, Tier.Slow)]
    public async Task A_collector_gets_metrics_and_the_trace_that_the_directory_knows(string protocol)
    {
        await using var collector = await Collector.StartAsync(protocol == "grpc");
        await using var store = new GreetingStore { Answers = true };
        await using var directory = new AuthHttpService(_ => AuthHttpService.Answer(
            "Auth-Status: OK", "Auth-Server: 127.0.0.1", string.Create(CultureInfo.InvariantCulture, $"Auth-Port: {store.Port}")));
        var configuration = await ConfigureAsync(store, new { Collector = collector.Url, Protocol = protocol, Headers = new[] { "X-Key: a,b=c" }, TracedLogins = 1 });
        Change(configuration, "Directory", new { Provider = "http", HttpAuth = new { Urls = new[] { directory.Url } } });
        await using (var proxy = await SmallProxy.StartAsync(configuration))
        {
            using (var client = await PlainClient.ConnectAsync(proxy.Port))
            {
                await client.SayAsync("a LOGIN alice@example.org secret\r\n");
                await client.SeeAsync("a OK");
            }

            // The proxy flushes its remaining telemetry when it shuts down.
            proxy.Process.Interrupt();
            Assert.True(await proxy.Process.ExitAsync() == 0, proxy.Process.Output);
            Assert.DoesNotContain("Telemetry does not reach", proxy.Process.Output, StringComparison.Ordinal);
        }

        var login = Assert.Single(collector.Spans, span => span.Name == "imap login");
        Assert.Equal("", login.Parent);
        var asked = Assert.Single(collector.Spans, span => span.Name == "Directory");
        Assert.StartsWith($"00-{asked.Trace}-{asked.Id}-", Assert.Single(directory.Requests)["traceparent"], StringComparison.Ordinal);
        Assert.All(collector.Spans, span => Assert.Equal(login.Trace, span.Trace));
        Assert.Superset(new HashSet<string> { "mailproxy.logins", "mailproxy.session.phase.duration", "dotnet.process.cpu.time" }, collector.Metrics.Keys.ToHashSet());
        Assert.Equal("a,b=c", collector.Key);
    }

    [Fact]
    public async Task An_unreachable_collector_is_logged_without_its_password_and_logins_go_on()
    {
        using var port = new HeldPort();
        await using var store = new GreetingStore { Answers = true };
        var collector = string.Create(CultureInfo.InvariantCulture, $"http://ann:swordfish@127.0.0.1:{port.Port}");
        var configuration = await ConfigureAsync(store, new { Collector = collector, Interval = "00:00:01" });
        await using var proxy = await SmallProxy.StartAsync(configuration);
        await proxy.Process.SeeAsync($"Telemetry does not reach the collector http://127.0.0.1:{port.Port}");
        using var client = await PlainClient.ConnectAsync(proxy.Port);
        await client.SayAsync("a LOGIN alice@example.org secret\r\n");
        await client.SeeAsync("a OK");
        Assert.DoesNotContain("swordfish", proxy.Process.Output, StringComparison.Ordinal);
    }

    private async Task<string> ConfigureAsync(GreetingStore store, object telemetry)
    {
        var configuration = await SmallProxy.ConfigureAsync(_folder, "auto", store.Port);
        Change(configuration, "Telemetry", telemetry);
        return configuration;
    }

    private static void Change(string configuration, string section, object value)
    {
        var all = JsonNode.Parse(File.ReadAllText(configuration))!;
        all[section] = JsonSerializer.SerializeToNode(value);
        File.WriteAllText(configuration, all.ToJsonString());
    }
}
