using System.Diagnostics;
using System.Text.RegularExpressions;
using MailProxy.EndToEnd.Tests.Installed;
using MailProxy.EndToEnd.Tests.Telemetry;
using MailProxy.Testing;
using MailProxy.WebConsole.Tests;
using Microsoft.Playwright;
using Xunit;

namespace MailProxy.EndToEnd.Tests.Night;

/// <summary>The script tests/chaos/night: each fault under load, with <c>status</c>, the console and Prometheus watching.</summary>
[Trait(Tier.Name, Tier.Servers)]
public sealed class WholeNightTests(ITestOutputHelper output)
{
    // In so many seconds after a repair, status must be OK.
    private const int LatestEnd = 180;

    private static readonly TimeSpan Quiet = TimeSpan.FromMinutes(10);
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(6);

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

        // A proxy needs to have seen its users.
        await Eventually.TrueAsync(() => load.Counts.Done >= 240, within: Patience);
        await night.CloseLeaversAsync();
        var late = new List<string>();
        foreach (var fault in Fault.AllOf(night).Where(fault => Regex.IsMatch(fault.Name, only)))
        {
            var (named, ended) = await WatchAsync(fault, night, prometheus, page);
            if (named > fault.Seconds || ended > LatestEnd)
            {
                late.Add(fault.Name);
            }
        }

        Assert.Empty(late);
    }

    private static async Task BeQuietAsync(NightCluster night, PrometheusServer prometheus, IPage page)
    {
        for (var began = Stopwatch.GetTimestamp(); Stopwatch.GetElapsedTime(began) < Quiet; await Pace.PauseAsync(5_000))
        {
            if (Stopwatch.GetElapsedTime(began) > Quiet / 5)
            {
                await night.CloseLeaversAsync();
            }

            var (exit, said) = await night.StatusAsync();
            Assert.True(exit == 0, said);
            Assert.Contains("No problem found", await page.InnerTextAsync("main"), StringComparison.Ordinal);
            Assert.Empty(await prometheus.FiringAsync());
        }

        await using var sender = await Rig.MailSender.ConnectAsync(night.Cluster.Port(25));
        foreach (var (user, answer) in new[] { (NightCluster.Leavers[0], "550 5.1.1"), (NightDovecot.Full[0], "552 5.2.2") })
        {
            Assert.StartsWith(answer, await sender.DeliverAsync("me@example.net", [user], Rig.Messages.Make("last")), StringComparison.Ordinal);
        }
    }

    private async Task<(int Named, int Ended)> WatchAsync(Fault fault, NightCluster night, PrometheusServer prometheus, IPage page)
    {
        var (status, screen, alerts, others) = ((Exit: 0, Output: ""), "", (IReadOnlyList<string>)[], new SortedSet<string>());
        var began = Stopwatch.GetTimestamp();
        async Task<int> SecondsUntilAsync(Func<Task<bool>> holds)
        {
            await Eventually.TrueAsync(
                holds, () => $"{fault.Name}\n{status}\n{screen}\n{string.Join('\n', alerts)}\n{night.Cluster.Logs}", everyMilliseconds: 3_000, within: Patience);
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
            SecondsUntilAsync(async () => (status = await night.StatusAsync()).Exit >= fault.Exit && fault.IsNamedIn(status.Output)),
            SecondsUntilAsync(async () => fault.IsNamedIn(screen = await page.InnerTextAsync("main"))),
            SecondsUntilAsync(async () => (await AlertsAsync()).Any(alert => Regex.IsMatch(alert, fault.Alert))));
        var said = (await night.StatusAsync()).Output.Split('\n').Single(line => line.Contains(" | problems=", StringComparison.Ordinal));
        began = Stopwatch.GetTimestamp();
        await fault.RepairAsync();
        var ended = await SecondsUntilAsync(async () => (status = await night.StatusAsync()).Exit == 0);
        var clear = await SecondsUntilAsync(async () => (await AlertsAsync()).Count == 0 && (status = await night.StatusAsync()).Exit == 0
            && (screen = await page.InnerTextAsync("main")).Contains("No problem found", StringComparison.Ordinal));
        output.WriteLine(
            $"{fault.Name}: status {seconds[0]} s, console {seconds[1]} s, alert {seconds[2]} s. After the repair: status {ended} s, all {clear} s. "
            + $"{said.Split(" | ")[0]}."
            + (others.Count == 0 ? "" : $" Other alerts: {string.Join(", ", others)}."));
        return (seconds[0], ended);
    }
}
