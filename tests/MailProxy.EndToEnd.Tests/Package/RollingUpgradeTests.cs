using System.Diagnostics;
using System.Globalization;
using MailProxy.EndToEnd.Tests.Rig;
using MailProxy.Testing;
using Xunit;

namespace MailProxy.EndToEnd.Tests.Package;

/// <summary>deploy/rolling-upgrade with three proxies behind HAProxy, under load.</summary>
[Trait(Tier.Name, Tier.Alone)]
public sealed class RollingUpgradeTests(DevClusterFixture cluster) : IClassFixture<DevClusterFixture>
{
    private readonly string[] _users = [.. Enumerable.Range(0, 41).Select(number => cluster.TakeUser(number % 2 == 0 ? "store-1" : "store-2"))];

    [Fact]
    public async Task No_login_fails_and_sessions_end_with_a_goodbye()
    {
        ForeignProgram.Require("haproxy", "python3");
        var package = await BuiltPackage.FileAsync();
        await using var nodes = new RollingCluster(cluster);
        await nodes.StartAsync(package);
        await using var load = new UpgradeLoad(nodes.Port, _users) { Pause = 200 };
        await load.SeeAsync(20);

        // Give the last node a setting that only a later version would know.
        await nodes.Machines[2].RunAsync("""cp /etc/mailproxy/proxy.json .; sed -i 's/^{/{"Later":1,/' /etc/mailproxy/proxy.json""");
        var refused = (await nodes.UpgradeAsync(package, 3, "--again")).Expect(1);
        Assert.Matches("(?s)node-3: version .* would not start.*Later: there is no such setting.*Nothing was changed", refused.Errors);
        Assert.Equal(0, load.Goodbyes);

        await nodes.Machines[2].RunAsync("cp proxy.json /etc/mailproxy");
        var done = (await nodes.UpgradeAsync(package, 3, "--again", "--deadline", "8")).Expect(0);
        await load.SeeAsync(20);
        Assert.Matches("(?s)node-1 drained.*node-1: ready.*node-2 drained.*node-2: ready.*node-3 drained.*node-3: ready", done.Output);
        Assert.Empty(load.Faults);
        Assert.InRange(load.Goodbyes, 12, int.MaxValue);
    }

    /// <summary>tests/deployment/mixed-versions runs this test.</summary>
    [Fact]
    public async Task Two_versions_run_mixed_with_moves_and_the_cluster_goes_forward_and_back()
    {
        var older = Environment.GetEnvironmentVariable("OLDER_PACKAGE");
        Assert.SkipWhen(older is null, "takes more than an hour: run tests/deployment/mixed-versions");
        var newer = await BuiltPackage.FileAsync();
        await using var nodes = new RollingCluster(cluster);
        await nodes.StartAsync(older);
        await using var load = new UpgradeLoad(nodes.Port, _users) { Pause = 200 };
        (await nodes.UpgradeAsync(newer, 1, "--deadline", "10")).Expect(0);

        var (began, moves) = (Stopwatch.GetTimestamp(), 0);
        while (Stopwatch.GetElapsedTime(began).TotalMinutes < Number("MIXED_MINUTES") && load.Faults.Count == 0)
        {
            await MoveAsync(nodes.Machines[moves % 3], moves++);
            Tell($"{Stopwatch.GetElapsedTime(began).TotalMinutes:0} min mixed: {moves} moves", load);
            await Pace.PauseAsync(20_000);
        }

        var (mixed, rounds) = (load.Logins, 0);
        load.Pause = 1;
        while ((rounds < 2 || load.Logins - mixed < Number("UPGRADE_LOGINS")) && load.Faults.Count == 0)
        {
            (await nodes.UpgradeAsync(rounds++ % 2 == 0 ? newer : older, 3, "--deadline", "10")).Expect(0);
            await MoveAsync(nodes.Machines[moves % 3], moves++);
            Tell($"{rounds} rolling upgrades, forward and back in turn, with {load.Logins - mixed} logins", load);
        }

        Assert.Empty(load.Faults);
    }

    private static int Number(string variable) => int.Parse(Environment.GetEnvironmentVariable(variable)!, CultureInfo.InvariantCulture);

    private static void Tell(string text, UpgradeLoad load) =>
        TestContext.Current.TestOutputHelper!.WriteLine($"{text}; in all {load.Logins} logins, {load.Goodbyes} goodbyes, {load.Faults.Count} faults");

    // Moves each user to the other store, and back in the next round.
    private Task<string> MoveAsync(Machine machine, int number)
    {
        var (round, index) = Math.DivRem(number, _users.Length);
        return machine.RunAsync($"mailproxy user move {_users[index]} store-{((round + index) % 2 == 0 ? 2 : 1)}");
    }
}
