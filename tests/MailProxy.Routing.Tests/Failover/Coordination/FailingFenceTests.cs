using MailProxy.Routing.Failover.Places;
using MailProxy.Routing.Tests.Failover.Places;
using MailProxy.Testing;
using Xunit;

namespace MailProxy.Routing.Tests.Failover.Coordination;

/// <summary>The server mail-1 has failed, and its fence never succeeds, as when its site has lost power.</summary>
public sealed class FailingFenceTests : IDisposable
{
    private const string Store = ServerCluster.Store;

    private readonly TempDirectory _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData(SwitchOrder.None, true, false)]
    [InlineData(SwitchOrder.Planned, true, false)]
    [InlineData(SwitchOrder.Forced, true, true)]
    [InlineData(SwitchOrder.Forced, false, false)]
    public void Only_a_forced_switch_goes_on_with_sessions_left_at_the_silent_server(SwitchOrder order, bool isSilent, bool isSettled) =>
        Assert.Equal(isSettled, PlaceSettlement.IsSettled(Failover(ServerSpread.Standby, order), "mail-1", _ => 1, isSilent));

    [Theory]
    [InlineData(ServerSpread.Standby, $"To go on without it, run: mailproxy servers switch {Store} mail-2 --force")]
    [InlineData(ServerSpread.One, "Repair the fence or the server")]
    public void The_advice_names_the_fence_and_no_running_proxy(ServerSpread spread, string advice)
    {
        var wait = Assert.Single(FailoverWait.Of(Store, Failover(spread), [new("proxy-1", IsRunning: true)]));

        Assert.Equal($"has failed, and its fence has not succeeded; the proxies' log says why. {advice}", wait.Why);
    }

    [Fact]
    public void Silent_proxies_must_still_be_isolated()
    {
        UnconfirmedProxy[] unconfirmed = [new("proxy-1", IsRunning: true), new("proxy-2", IsRunning: false)];

        var wait = Assert.Single(FailoverWait.Of(Store, Failover(ServerSpread.Standby), unconfirmed));

        Assert.Contains("waits for these proxies: proxy-2. A site that is cut off", wait.Why, StringComparison.Ordinal);
    }

    [Fact]
    public void No_proxy_is_named_while_another_that_must_be_isolated_still_has_its_session()
    {
        var table = Failover(ServerSpread.Standby, SwitchOrder.Forced);
        var silent = new UnconfirmedProxy("proxy-1", IsRunning: false);
        var cutOff = new UnconfirmedProxy("proxy-2", IsRunning: true);

        Assert.Empty(FailoverWait.Of(Store, table, [silent, cutOff with { IsOverdue = false }]));
        Assert.Contains("proxies: proxy-1, proxy-2.", Assert.Single(FailoverWait.Of(Store, table, [silent, cutOff])).Why, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_fence_is_not_tried_again_once_the_users_have_left()
    {
        Assert.SkipWhen(OperatingSystem.IsWindows(), "needs a shell");
        var (cluster, proxy) = await ServerCluster.StartWithStandbyAsync(await WriteFailingFenceAsync());
        await using var running = cluster;
        await ServerCluster.ServerOfAsync(proxy, "alice@example.org");
        await cluster.Cluster.PutAsync("mailproxy/members/gone-1", """{"knowsSpreads":true}""");
        cluster.Probe.Silence("mail-1");
        proxy.Router.ServerFailed(proxy.Router.Route("alice@example.org", Store).Store!);
        await Eventually.TrueAsync(() => CallsOf("fence") > 0);

        await cluster.Admin.Proxies.ForgetAsync("gone-1", CancellationToken.None);
        await cluster.TableAsync(table => table.Serving!.Name == "mail-2");

        // Both commands are retried after 1, 2 and 4 s. One fence may have been starting when the table changed.
        var fences = CallsOf("fence");
        await Eventually.TrueAsync(() => CallsOf("lift") >= 4);
        Assert.InRange(CallsOf("fence"), fences, fences + 1);
    }

    private static PlaceTable Failover(ServerSpread spread, SwitchOrder order = SwitchOrder.None)
    {
        var servers = PlaceTables.Rest(2, _ => 0).Servers;
        PlaceServer[] failed = [servers[0] with { State = ServerState.Leaving, Fence = 8 }, servers[1] with { Switch = order }];
        return new(8, "proxy-1", failed, [0], [1]) { Spread = spread };
    }

    private async Task<string> WriteFailingFenceAsync()
    {
        var program = _folder.File("fence");
        await File.WriteAllTextAsync(program, "#!/bin/sh\necho \"$1\" >>\"$0.calls\"\nexit 1\n");
        await File.WriteAllTextAsync($"{program}.calls", "");
        if (!OperatingSystem.IsWindows())
        {
            File.SetUnixFileMode(program, UnixFileMode.UserRead | UnixFileMode.UserExecute);
        }

        return program;
    }

    private int CallsOf(string what) => File.ReadLines(_folder.File("fence.calls")).Count(line => line == what);
}
