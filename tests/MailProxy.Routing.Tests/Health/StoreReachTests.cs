using System.Text.Json;
using MailProxy.Routing.Catalog;
using MailProxy.Routing.Consul;
using MailProxy.Routing.Consul.Membership;
using MailProxy.Routing.Health;
using MailProxy.Routing.Tests.Membership;
using MailProxy.Testing;
using Microsoft.Extensions.Time.Testing;
using Xunit;

namespace MailProxy.Routing.Tests.Health;

/// <summary>Consul calls both stores healthy in all these tests, as it does if they have no checks, or if the checks lag.</summary>
public sealed class StoreReachTests : IAsyncLifetime
{
    private readonly List<Proxy> _proxies = [];
    private RunningCluster _cluster = null!;

    public async ValueTask InitializeAsync() => _cluster = await RunningCluster.StartAsync();

    public async ValueTask DisposeAsync()
    {
        foreach (var proxy in _proxies)
        {
            await proxy.DisposeAsync();
        }

        await _cluster.DisposeAsync();
    }

    [Fact]
    public async Task A_proxy_that_alone_reaches_no_store_is_not_ready_until_it_reaches_one()
    {
        var (cut, other) = await OneCutOffAsync();
        Assert.Contains("reaches no store, but proxy-2 does", cut.Service.Isolation, StringComparison.Ordinal);
        Assert.Null(other.Service.Isolation);

        cut.Reaches = ["store-2"];
        await RoundsAsync();

        Assert.All(_proxies, proxy => Assert.Equal((null, null), (proxy.Service.Isolation, proxy.Service.Reach!.Report)));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    public async Task Dead_stores_make_no_proxy_unready(int proxies)
    {
        for (var i = 0; i < proxies; i++)
        {
            (await StartAsync()).Lose();
        }

        await RoundsAsync();

        Assert.All(_proxies, proxy => Assert.Equal((null, true), (proxy.Service.Isolation, proxy.Service.Reach!.Report?.Question is not null)));
    }

    [Fact]
    public async Task A_proxy_without_traffic_tests_the_stores_before_it_answers()
    {
        (await StartAsync()).Lose();
        (await StartAsync()).Reaches = [];

        await RoundsAsync();

        Assert.All(_proxies, proxy => Assert.Null(proxy.Service.Isolation));
    }

    [Theory]
    [InlineData("the stores die")]
    [InlineData("the other drains")]
    [InlineData("the other stops")]
    public async Task A_cut_off_proxy_is_ready_again_when_no_other_can_serve_its_users(string change)
    {
        var (cut, other) = await OneCutOffAsync();
        Assert.NotNull(cut.Service.Isolation);
        (other.Reaches, other.IsServing) = (change == "the stores die" ? [] : other.Reaches, change != "the other drains");
        if (change == "the other stops")
        {
            _proxies.Remove(other);
            await other.DisposeAsync();
        }

        await RoundsAsync();

        Assert.All(_proxies, proxy => Assert.Null(proxy.Service.Isolation));
    }

    [Fact]
    public async Task Without_Consul_a_proxy_is_ready_only_if_it_reaches_a_store()
    {
        var (cut, other) = (await StartAsync(), await StartAsync());
        cut.Reaches = [];
        await _cluster.StopAgentAsync();

        await cut.Service.Reach!.TurnAsync(CancellationToken.None);
        await other.Service.Reach!.TurnAsync(CancellationToken.None);

        Assert.Contains("neither Consul nor", cut.Service.Isolation, StringComparison.Ordinal);
        Assert.Null(other.Service.Isolation);
        await _cluster.StartAgentAgainAsync();
    }

    [Fact]
    public async Task A_proxy_without_Consul_is_ready_as_soon_as_Consul_names_another_server()
    {
        var proxy = await StartAsync();
        proxy.Reaches = [];
        await _cluster.StopAgentAsync();
        await proxy.Service.Reach!.TurnAsync(CancellationToken.None);
        Assert.NotNull(proxy.Service.Isolation);

        await _cluster.StartAgentAgainAsync();
        await _cluster.Consul.Agent.RegisterServiceAsync(RunningCluster.Store("store-1") with { Address = "127.0.0.2" }, CancellationToken.None);

        await Eventually.TrueAsync(() => proxy.Service.Isolation is null);
    }

    [Fact]
    public async Task A_proxy_stays_ready_if_Consul_returns_while_the_stores_are_tested()
    {
        var proxy = await StartAsync();
        proxy.Reaches = [];
        await _cluster.StopAgentAsync();
        var restart = new Lazy<Task>(_cluster.StartAgentAgainAsync);
        proxy.WhileProbing = () => restart.Value;

        await proxy.Service.Reach!.TurnAsync(CancellationToken.None);

        Assert.Equal((true, null), (restart.IsValueCreated, proxy.Service.Isolation));
    }

    [Fact]
    public async Task A_proxy_is_ready_when_Consul_answers_again_before_the_stores_are_tested()
    {
        var proxy = await StartAsync();
        proxy.Reaches = [];
        await _cluster.StopAgentAsync();
        await proxy.Service.Reach!.TurnAsync(CancellationToken.None);
        Assert.NotNull(proxy.Service.Isolation);
        await _cluster.StartAgentAgainAsync();
        var meanwhile = "no store was tested";
        proxy.WhileProbing = () => Task.FromResult(meanwhile = proxy.Service.Isolation);

        await proxy.Service.Reach!.TurnAsync(CancellationToken.None);

        Assert.Null(meanwhile);
    }

    [Fact]
    public async Task An_answer_from_an_earlier_outage_does_not_count()
    {
        var (cut, _) = await OneCutOffAsync();
        cut.Reaches = ["store-1"];
        await TurnAsync(cut);
        cut.Lose();

        await TurnAsync(cut);
        await TurnAsync(cut);

        Assert.Null(cut.Service.Isolation);
    }

    private async Task<(Proxy Cut, Proxy Other)> OneCutOffAsync()
    {
        var (cut, other) = (await StartAsync(), await StartAsync());
        cut.Lose();
        await RoundsAsync();
        return (cut, other);
    }

    private async Task<Proxy> StartAsync()
    {
        var proxy = new Proxy($"proxy-{_proxies.Count + 1}", _cluster);
        _proxies.Add(proxy);
        await proxy.Service.ReadyAsync(CancellationToken.None).WaitAsync(TimeSpan.FromSeconds(20));
        return proxy;
    }

    // A question, its answer and the reading of the answer take one round each.
    private async Task RoundsAsync()
    {
        for (var round = 0; round < 3; round++)
        {
            await Task.WhenAll(_proxies.Select(TurnAsync));
        }
    }

    // Returns when Consul has the proxy's new report.
    private async Task TurnAsync(Proxy proxy)
    {
        await proxy.Service.Reach!.TurnAsync(CancellationToken.None);
        using var patience = new CancellationTokenSource(TimeSpan.FromSeconds(60));
        await Eventually.TrueAsync(async () => JsonSerializer.Serialize(proxy.Service.Reach.Report)
            == JsonSerializer.Serialize(LiveProxies.Read((await _cluster.Consul.Kv.GetAsync(proxy.Key, default, patience.Token)).Value!)!.Reach));
    }

    private sealed class Proxy : IStoreProbe, IAsyncDisposable
    {
        private readonly StoreHealthMonitor _health;

        public Proxy(string name, RunningCluster cluster)
        {
            Key = new ConsulKeys("mailproxy").Proxy(name);
            var standing = new FakeTimeProvider();
            _health = new StoreHealthMonitor(new StoreHealthOptions { Failures = 1 }, cluster.Log, standing, new Random(1));
            _health.ProbeWith(this);
            Service = new RoutingService(cluster.Options, cluster.Log, TimeProvider.System);
            Service.TakePart(new MoveParticipation(name, "1.2.3"), new ScriptedPresence());

            // The clock of the turns stands still, so only the test takes them.
            Service.CompareReach(name, _health, () => IsServing, standing);
            Service.Start();
        }

        public string Key { get; }

        public RoutingService Service { get; }

        public string[] Reaches { get; set; } = ["store-1", "store-2"];

        public bool IsServing { get; set; } = true;

        public Func<Task> WhileProbing { get; set; } = () => Task.CompletedTask;

        /// <summary>From now on no store answers, and a login has failed at one of them.</summary>
        public void Lose()
        {
            Reaches = [];
            var store = Service.Router.Stores.First();
            _health.Failed(store, StoreService.Imap, store.Candidates[0].For(StoreService.Imap)!, "no connection");
        }

        public async Task<ProbeProblem?> ProbeAsync(StoreNode store, StoreService service, EndpointHealth endpoint, CancellationToken cancellationToken)
        {
            await WhileProbing();
            return Reaches.Contains(store.Id) ? null : new ProbeProblem("no connection");
        }

        public ValueTask DisposeAsync()
        {
            _health.Dispose();
            return Service.DisposeAsync();
        }
    }
}
