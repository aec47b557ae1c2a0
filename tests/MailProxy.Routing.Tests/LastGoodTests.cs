using MailProxy.Routing.Catalog;
using MailProxy.Routing.Consul.Snapshot;
using MailProxy.Routing.Rules;
using Xunit;

namespace MailProxy.Routing.Tests;

/// <summary>A node that starts while Consul is down.</summary>
public sealed class LastGoodTests : IDisposable
{
    private const int Pins = 6;

    private readonly string _folder = System.IO.Directory.CreateTempSubdirectory("mailproxy-last-good").FullName;

    private string FilePath => Path.Combine(_folder, "state", "routing.json");

    public void Dispose() => System.IO.Directory.Delete(_folder, recursive: true);

    [Fact]
    public async Task Saved_routes_are_used_and_reported()
    {
        await using var cluster = await RunningCluster.StartAsync();
        await KeepAsync(cluster);
        await cluster.StopAgentAsync();

        var log = new RecordingLogger();
        await using var service = Starting(cluster, log);
        await service.ReadyAsync(CancellationToken.None).WaitAsync(TimeSpan.FromSeconds(20));

        Assert.Equal("store-2", service.Router.Route("user-1@example.org", null).StoreId);
        Assert.Equal(RouteReason.Domain, service.Router.Route("x@example.com", null).Reason);
        Assert.Equal(RouteReason.Slot, service.Router.Route("x@example.net", null).Reason);
        Assert.Equal(RouteOutcome.StoreOffline, service.Router.Route("x@example.com", null).Outcome);
        Assert.Equal(RouteOutcome.Held, service.Router.Route("held@example.org", null).Outcome);
        Assert.Equal(10143, service.Router.Route("user-1@example.org", null).Store!.Ports[StoreService.Imap]);
        Assert.Null(service.Router.Unreadiness);
        Assert.Contains(
            service.Problems,
            problem => problem.Contains("until Consul answers", StringComparison.Ordinal) && problem.Contains(FilePath, StringComparison.Ordinal));
        Assert.True(service.Router.ViewAge > TimeSpan.Zero);
        await log.WaitForWarningAsync("using saved routes that are");
    }

    [Fact]
    public async Task A_confirmed_lock_outlasts_a_crash_while_consul_is_down()
    {
        await using var cluster = await RunningCluster.StartAsync();
        await KeepAsync(cluster);
        await using var running = Starting(cluster, new RecordingLogger(), after: TimeSpan.FromMinutes(5), isProxy: true);
        await running.Router.WaitUntilAsync(() => running.Router.Unreadiness is null);
        await cluster.PutAsync("mailproxy/locks/alice@example.org", "stolen");
        await running.Router.WaitUntilAsync(() => running.Router.Locks.Count > 0);
        running.SaveLocks();
        await cluster.StopAgentAsync();

        await using var restarted = Starting(cluster, new RecordingLogger(), isProxy: true);
        await restarted.ReadyAsync(CancellationToken.None).WaitAsync(TimeSpan.FromSeconds(20));
        Assert.True(restarted.Router.Locks.ContainsKey("alice@example.org"));
    }

    [Fact]
    public async Task Consuls_answers_replace_saved_routes_except_empty_ones()
    {
        await using var cluster = await RunningCluster.StartAsync();
        await KeepAsync(cluster);
        await cluster.StopAgentAsync();
        await using var service = Starting(cluster, new RecordingLogger());
        await service.ReadyAsync(CancellationToken.None).WaitAsync(TimeSpan.FromSeconds(20));

        // A fresh agent at the old address knows no per-user routes and no stores.
        await cluster.StartAgentAgainAsync();
        await cluster.PutAsync("mailproxy/domains/example.com", "store-2");
        await service.Router.WaitForAsync("x@example.com", d => d.StoreId == "store-2");
        Assert.Equal("store-2", service.Router.Route("user-1@example.org", null).StoreId);
        Assert.Equal(RouteOutcome.Routed, service.Router.Route("user-1@example.org", null).Outcome);

        await cluster.RegisterStoresAsync();
        await cluster.PutAsync("mailproxy/users/user-1@example.org", "store-1");
        await service.Router.WaitForAsync("user-1@example.org", d => d.StoreId == "store-1");
    }

    [Fact]
    public async Task Saved_routes_are_not_used_if_Consul_answers()
    {
        await using var cluster = await RunningCluster.StartAsync();
        await KeepAsync(cluster);
        await cluster.PutAsync("mailproxy/users/user-1@example.org", "store-1");
        await using var service = Starting(cluster, new RecordingLogger(), after: TimeSpan.FromMinutes(5));
        await service.ReadyAsync(CancellationToken.None).WaitAsync(TimeSpan.FromSeconds(20));
        Assert.Equal("store-1", service.Router.Route("user-1@example.org", null).StoreId);
        Assert.Empty(service.Problems);
    }

    [Theory]
    [InlineData("{", "The saved routes in")]
    [InlineData("null", "it is empty")]
    [InlineData("""{"Layout":2}""", "its layout is 2")]
    [InlineData("""{"Layout":1,"Prefix":"other","StoreService":"mail-store","ConfirmedAt":"2999-01-01T00:00:00Z"}""", "they are for other and mail-store")]
    [InlineData(
        """{"Layout":1,"Prefix":"mailproxy","StoreService":"mail-store","ConfirmedAt":"2020-01-01T00:00:00Z"}""", "Routing:LastGood:Limit is 7.00:00:00")]
    public async Task An_unusable_file_is_ignored_with_a_warning(string content, string reason)
    {
        await using var cluster = await RunningCluster.StartAsync();
        System.IO.Directory.CreateDirectory(Path.GetDirectoryName(FilePath)!);
        await File.WriteAllTextAsync(FilePath, content, TestContext.Current.CancellationToken);
        await cluster.StopAgentAsync();
        var log = new RecordingLogger();
        await using var service = Starting(cluster, log);
        await log.WaitForWarningAsync(reason);
        Assert.False(service.ReadyAsync(CancellationToken.None).IsCompleted);
        Assert.Equal(RouteOutcome.NotLoaded, service.Router.Route("user-1@example.org", null).Outcome);
    }

    [Fact]
    public async Task Only_the_owner_may_read_the_file_and_write_errors_are_reported()
    {
        await using var cluster = await RunningCluster.StartAsync();
        await KeepAsync(cluster);
        if (!OperatingSystem.IsWindows())
        {
            Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, File.GetUnixFileMode(FilePath));
        }

        var log = new RecordingLogger();
        var service = new RoutingService(cluster.Options, log, TimeProvider.System);
        service.KeepLastGood(new RoutingSnapshotOptions { File = Path.Combine(FilePath, "below-a-file") });
        service.Start();
        await service.ReadyAsync(CancellationToken.None).WaitAsync(TimeSpan.FromSeconds(20));
        await service.DisposeAsync();
        await log.WaitForWarningAsync("cannot be saved");
        Assert.Contains(service.Problems, problem => problem.StartsWith("the routes cannot be saved", StringComparison.Ordinal));
    }

    private static async Task FillAsync(RunningCluster cluster)
    {
        for (var i = 0; i < Pins; i++)
        {
            await cluster.PutAsync($"mailproxy/users/user-{i}@example.org", "store-2");
        }

        await cluster.PutAsync("mailproxy/users/held@example.org", """{"store":"store-1","state":"held","moving":"store-2","move":"m1"}""");
        await cluster.PutAsync("mailproxy/domains/example.com", "store-1");
        await cluster.PutAsync("mailproxy/stores/store-1", "offline");
        await cluster.PutAsync("mailproxy/slots", """{"count":16,"ranges":[{"from":0,"to":15,"store":"store-2"}]}""");
    }

    // Starts a node, lets it load all routes, and stops it. The routes are then saved on disk.
    private async Task KeepAsync(RunningCluster cluster)
    {
        await FillAsync(cluster);
        await using var service = Starting(cluster, new RecordingLogger());
        await service.Router.WaitUntilAsync(() => service.Router.Unreadiness is null);
    }

    private RoutingService Starting(RunningCluster cluster, RecordingLogger log, TimeSpan after = default, bool isProxy = false)
    {
        var service = new RoutingService(cluster.Options, log, TimeProvider.System);
        if (isProxy)
        {
            service.TakePart(new MoveParticipation("proxy-1", "1"), new Membership.ScriptedPresence());
        }

        service.KeepLastGood(new RoutingSnapshotOptions { File = FilePath, After = after });
        service.Start();
        return service;
    }
}
