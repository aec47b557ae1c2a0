using System.Net;
using MailProxy.Routing.Consul.Client;
using MailProxy.Routing.Consul.Membership;
using MailProxy.Testing;
using Xunit;

namespace MailProxy.Routing.Tests.Membership;

/// <summary>The keys by which a cluster knows its proxy, from the proxy's start to its departure.</summary>
public sealed class ProxyKeysTests
{
    private const string Folder = "mailproxy/proxies/";

    private static readonly string[] All = [$"{Folder}.copies/proxy-1", $"{Folder}.known/proxy-1", $"{Folder}proxy-1"];

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData($"{Folder}proxy-1")]
    [InlineData($"{Folder}.known/proxy-1")]
    [InlineData(Folder)]
    public async Task A_deleted_key_is_written_again(string key)
    {
        await using var cluster = await RunningCluster.StartAsync();
        await using var proxy = await StartAsync(cluster);

        await (key == Folder ? cluster.Consul.Kv.DeleteTreeAsync(key, Stop) : cluster.Consul.Kv.DeleteAsync(key, Stop));

        await Eventually.TrueAsync(async () => (await KeysAsync(cluster)).SequenceEqual(All));
    }

    [Fact]
    public async Task One_departure_removes_all_keys()
    {
        await using var cluster = await RunningCluster.StartAsync();
        var proxy = await StartAsync(cluster);
        Assert.Equal(All, await KeysAsync(cluster));

        await proxy.DisposeAsync();

        Assert.Empty(await KeysAsync(cluster));
    }

    [Fact]
    public async Task A_departure_leaves_the_keys_of_a_successor_with_the_same_name()
    {
        await using var cluster = await RunningCluster.StartAsync();
        var lasting = new LastingKeys(cluster.Consul, new("mailproxy"), new("proxy-1", "1"), DateTimeOffset.UnixEpoch, TimeProvider.System);
        await lasting.WriteAsync(serves: true, Stop);
        await using var successor = await StartAsync(cluster);
        var known = (await cluster.Consul.Kv.GetAsync(lasting.KnownKey, default, Stop)).Value!;

        await lasting.LeaveAsync(Stop);

        Assert.Equal(known.ModifyIndex, (await cluster.Consul.Kv.GetAsync(lasting.KnownKey, default, Stop)).Value?.ModifyIndex);
    }

    [Fact]
    public async Task Forgetting_deletes_no_key_of_a_proxy_that_has_written_one_since()
    {
        await using var cluster = await RunningCluster.StartAsync();
        await cluster.PutAsync(All[0], "1");
        await cluster.PutAsync(All[1], "{}");
        using var admin = new ClusterAdmin(cluster.Options, TimeProvider.System);
        var silent = Assert.Single(await admin.Proxies.KnownAsync(Stop));

        await cluster.PutAsync(All[1], """{"version":"2"}""");

        Assert.False(await admin.Proxies.TryForgetAsync(silent, Stop));
        Assert.Equal(All[..2], await KeysAsync(cluster));
    }

    [Fact]
    public async Task A_proxy_is_not_ready_until_consul_lists_it()
    {
        await using var cluster = await RunningCluster.StartAsync();
        using var guard = new SessionGuard();
        var consul = new ConsulClient(cluster.Options, guard, TimeProvider.System);
        await using var proxy = new RoutingService(cluster.Options, consul, cluster.Log, TimeProvider.System, Random.Shared, new());
        proxy.TakePart(new("proxy-1", "1"), new ScriptedPresence());
        proxy.Start();
        var ready = proxy.ReadyAsync(Stop);

        await cluster.Log.WaitForWarningAsync("it does not load the routes");
        Assert.False(ready.IsCompleted);
        Assert.Contains("cannot keep mailproxy/proxies/proxy-1", proxy.Isolation, StringComparison.Ordinal);

        guard.IsOpen = true;
        await ready;
        Assert.Null(proxy.Isolation);
    }

    private static async Task<RoutingService> StartAsync(RunningCluster cluster)
    {
        var proxy = new RoutingService(cluster.Options, cluster.Log, TimeProvider.System);
        proxy.TakePart(new("proxy-1", "1") { HasOwnUsers = () => true }, new ScriptedPresence());
        proxy.Start();
        await proxy.ReadyAsync(Stop);
        return proxy;
    }

    private static async Task<IEnumerable<string>> KeysAsync(RunningCluster cluster) =>
        (await cluster.Consul.Kv.KeysAsync(Folder, default, Stop)).Value.Where(key => key.EndsWith("/proxy-1", StringComparison.Ordinal));

    private sealed class SessionGuard() : DelegatingHandler(new SocketsHttpHandler())
    {
        public bool IsOpen { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken) =>
            IsOpen || request.RequestUri!.AbsolutePath != "/v1/session/create"
                ? base.SendAsync(request, cancellationToken)
                : Task.FromResult(new HttpResponseMessage(HttpStatusCode.Forbidden) { Content = new StringContent("Permission denied") });
    }
}
