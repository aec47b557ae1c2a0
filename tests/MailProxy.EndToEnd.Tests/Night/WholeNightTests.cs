using System.Diagnostics;
using System.Text.RegularExpressions;
using MailProxy.EndToEnd.Tests.Installed;
using MailProxy.EndToEnd.Tests.Telemetry;
using MailProxy.Testing;
using MailProxy.WebConsole.Tests;
using Microsoft.Playwright;
using Xunit;

namespace MailProxy.EndToEnd.Tests.Night;

/// <summary>The script tests/night: each fault under load, with <c>status</c>, the console and Prometheus watching.</summary>
[Trait(Tier.Name, Tier.Servers)]
public sealed class WholeNightTests(ITestOutputHelper output)
{
    private static readonly TimeSpan Quiet = TimeSpan.FromMinutes(10);
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(4);

    [Fact(Explicit = true)]
    public async Task Ordinary_load_raises_nothing_and_each_fault_is_named_and_raises_an_alert_that_ends()
    {
        await using var night = await NightCluster.StartAsync(isFull: true);
        using var folder = new TempDirectory();
        await using var prometheus = await PrometheusServer.StartAsync(folder, [.. night.MetricsAddresses]);
        using var playwright = await Playwright.CreateAsync();
        await using var browser = await Chromium.LaunchAsync(playwright);
        var page = await ConsoleJobTests.SignInAsync(browser, night.Cluster, InstalledCluster.First, "/console");
        await using var load = new OrdinaryLoad(night);
        var only = Environment.GetEnvironmentVariable("NIGHT_ONLY") ?? "";
        if (Regex.IsMatch("quiet", only))
        {
            await BeQuietAsync(night, prometheus, page);
            output.WriteLine($"quiet: no problem and no alert in {Quiet.TotalMinutes} minutes, with {load.Counts.Done} logins and messages");
            Assert.Equal(0, load.Counts.Failed);
        }

        foreach (var fault in Fault.AllOf(night).Where(fault => Regex.IsMatch(fault.Name, only)))
        {
            await WatchAsync(fault, night, prometheus, page);
        }
    }

    private static async Task BeQuietAsync(NightCluster night, PrometheusServer prometheus, IPage page)
    {
        for (var began = Stopwatch.GetTimestamp(); Stopwatch.GetElapsedTime(began) < Quiet; await Pace.PauseAsync(5_000))
        {
            Assert.StartsWith("OK: ", (await night.StatusAsync()).Output, StringComparison.Ordinal);
            Assert.Contains("No problem found", await page.InnerTextAsync("main"), StringComparison.Ordinal);
            Assert.Empty(await prometheus.FiringAsync());
        }
    }

    private async Task WatchAsync(Fault fault, NightCluster night, PrometheusServer prometheus, IPage page)
    {
        var (status, screen, alerts, others) = ((Exit: 0, Output: ""), "", (IReadOnlyList<string>)[], new SortedSet<string>());
        var began = Stopwatch.GetTimestamp();
        async Task<int> SecondsUntilAsync(Func<Task<bool>> holds)
        {
            await Eventually.TrueAsync(
                holds, () => $"{fault.Name}\n{status}\n{screen}\n{string.Join('\n', alerts)}\n{night.Cluster.Logs}", everyMilliseconds: 1_000, within: Patience);
            return (int)Math.Ceiling(Stopwatch.GetElapsedTime(began).TotalSeconds);
        }

        async Task<IReadOnlyList<string>> AlertsAsync()
        {
            alerts = await prometheus.FiringAsync();
            others.UnionWith(alerts.Where(alert => !Regex.IsMatch(alert, fault.Alert)).Select(alert => alert.Split(':')[0]));
            return alerts;
        }

        await fault.MakeAsync();
        var seconds = await Task.WhenAll(
            SecondsUntilAsync(async () => (status = await night.StatusAsync()).Exit >= fault.Exit
                && status.Output.Contains(fault.Says, StringComparison.Ordinal)),
            SecondsUntilAsync(async () => (screen = await page.InnerTextAsync("main")).Contains(fault.Says, StringComparison.Ordinal)),
            SecondsUntilAsync(async () => (await AlertsAsync()).Any(alert => Regex.IsMatch(alert, fault.Alert))));
        var said = (await night.StatusAsync()).Output.Split('\n').Single(line => line.Contains(" | problems=", StringComparison.Ordinal));
        began = Stopwatch.GetTimestamp();
        await fault.RepairAsync();
        var ended = await SecondsUntilAsync(async () => (await AlertsAsync()).Count == 0 && (status = await night.StatusAsync()).Exit == 0
            && (screen = await page.InnerTextAsync("main")).Contains("No problem found", StringComparison.Ordinal));
        output.WriteLine(
            $"{fault.Name}: status {seconds[0]} s, console {seconds[1]} s, alert {seconds[2]} s, all clear {ended} s after the repair. {said.Split(" | ")[0]}."
            + (others.Count == 0 ? "" : $" Other alerts: {string.Join(", ", others)}."));
    }
}
