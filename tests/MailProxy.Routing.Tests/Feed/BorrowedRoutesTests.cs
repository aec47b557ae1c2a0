using System.Collections.Concurrent;
using MailProxy.Routing.Consul.Client;
using MailProxy.Routing.Consul.Watch;
using MailProxy.Routing.Tests.Membership;
using MailProxy.Testing;
using Microsoft.Extensions.Time.Testing;
using Xunit;

namespace MailProxy.Routing.Tests.Feed;

/// <summary>A command in a proxy uses the proxy's routes only if loading them would give the same.</summary>
public sealed class BorrowedRoutesTests : IAsyncLifetime
{
    private const string Alice = "alice@example.org";
    private const string Pin = $"mailproxy/users/{Alice}";
    private const string Domain = "mailproxy/domains/example.org";

    // The proxy's watches ask again only when its clock is advanced, so a test decides how far they lag.
    private readonly FakeTimeProvider _proxyClock = new();
    private readonly Line _proxyLine = new();
    private readonly Line _commandLine = new();
    private RunningCluster _cluster = null!;
    private RoutingService _proxy = null!;

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    public async ValueTask InitializeAsync()
    {
        _cluster = await RunningCluster.StartAsync();
        await _cluster.PutAsync(Domain, "store-2");
        await _cluster.PutAsync(Pin, "store-1");
        _proxy = Create(_proxyLine, _proxyClock);
        _proxy.Start();
        await _proxy.ReadyAsync(Stop);
    }

    public async ValueTask DisposeAsync()
    {
        await _proxy.DisposeAsync();
        await _cluster.DisposeAsync();
        _proxyLine.Dispose();
        _commandLine.Dispose();
    }

    [Fact]
    public async Task Current_routes_and_their_changes_come_from_the_proxy()
    {
        await using var command = await StartCommandAsync();
        Assert.Equal("store-1", StoreAt(command));

        await _cluster.PutAsync(Pin, "store-2");
        await LetProxyWatchAsync(() => StoreAt(command) == "store-2");

        Assert.Equal(0, _commandLine.Loads);
    }

    [Fact]
    public async Task A_command_waits_for_a_change_that_is_on_its_way_to_the_proxy()
    {
        await _cluster.PutAsync(Pin, "store-2");

        var starting = StartCommandAsync(new FakeTimeProvider());
        await Eventually.TrueAsync(() => _commandLine.Requests.Any(one => one.Contains("users?keys", StringComparison.Ordinal)));
        Assert.False(starting.IsCompleted);
        await LetProxyWatchAsync(() => starting.IsCompleted);

        await using var command = await starting;
        Assert.Equal(("store-2", 0), (StoreAt(command), _commandLine.Loads));
    }

    [Theory]
    [InlineData(Pin, "store-2", Alice, "store-2")]
    [InlineData(Pin, null, Alice, "store-2")]
    [InlineData(Domain, "store-1", "bob@example.org", "store-1")]
    public async Task A_folder_whose_watch_hangs_is_loaded(string key, string? value, string user, string store)
    {
        await (value is null ? _cluster.Consul.Kv.DeleteAsync(key, Stop) : _cluster.PutAsync(key, value));

        await using var command = await StartCommandAsync();

        Assert.NotEqual(store, StoreAt(_proxy, user));
        Assert.Equal((store, 1), (StoreAt(command, user), _commandLine.Loads));
    }

    [Fact]
    public async Task A_command_watches_by_itself_once_the_proxy_is_cut_off()
    {
        await using var command = await StartCommandAsync();
        _proxyLine.IsCut = true;

        await _cluster.PutAsync(Pin, "store-2");
        await LetProxyWatchAsync(() => StoreAt(command) == "store-2");

        Assert.Equal("store-1", StoreAt(_proxy));
    }

    [Fact]
    public async Task Routes_from_the_last_good_file_are_not_used()
    {
        using var folder = new TempDirectory();
        await RestartProxyAsync(new Line(), proxy => proxy.KeepLastGood(new() { File = folder.File("routes.json") }));
        await Eventually.TrueAsync(() => File.Exists(folder.File("routes.json")), between: () => _proxyClock.Advance(TimeSpan.FromSeconds(1)));
        await RestartProxyAsync(new Line { IsCut = true }, proxy => proxy.KeepLastGood(new() { File = folder.File("routes.json") }));
        await _cluster.PutAsync(Pin, "store-2");

        await using var command = await StartCommandAsync();

        Assert.Equal(("store-1", "store-2"), (StoreAt(_proxy), StoreAt(command)));
    }

    [Fact]
    public async Task A_consul_with_a_lower_index_is_believed()
    {
        await LoseConsulAsync();
        await _cluster.PutAsync(Pin, "store-2");

        await using var command = await StartCommandAsync();

        Assert.Equal(("store-1", "store-2"), (StoreAt(_proxy), StoreAt(command)));
    }

    [Fact]
    public async Task The_same_index_of_another_consul_proves_nothing()
    {
        var index = (await _cluster.Consul.Kv.GetAsync(Pin, default, Stop)).Index;
        await LoseConsulAsync();
        await _cluster.PutAsync("mailproxy/proxies/.origin", "new");
        await _cluster.PutAsync(Pin, "store-2");
        Assert.Equal(index, (await _cluster.Consul.Kv.GetAsync(Pin, default, Stop)).Index);

        await using var command = await StartCommandAsync();

        Assert.Equal(("store-1", "store-2"), (StoreAt(_proxy), StoreAt(command)));
    }

    [Fact]
    public async Task A_listed_proxy_lends_its_routes_until_consul_has_lost_them()
    {
        await _proxy.DisposeAsync();
        _proxy = Create(new Line(), TimeProvider.System);
        _proxy.TakePart(new("proxy-1", "test"), new ScriptedPresence());
        _proxy.Start();
        await Eventually.TrueAsync(async () =>
        {
            using var line = new Line();
            await using var early = await StartCommandAsync(line: line);
            return line.Loads == 0 && (await _cluster.Consul.Kv.GetAsync("mailproxy/proxies/.origin", default, Stop)).Found;
        });

        await _cluster.Consul.Kv.DeleteTreeAsync("mailproxy/", Stop);
        await Eventually.TrueAsync(() => _proxy.LostSince is not null);
        await using var command = await StartCommandAsync();

        Assert.Equal(("store-1", null), (StoreAt(_proxy), StoreAt(command)));
    }

    [Fact]
    public async Task The_last_good_value_of_a_key_is_not_used()
    {
        await _cluster.PutAsync(Domain, "no store!");
        await LetProxyWatchAsync(() => _proxy.Problems.Count > 0);

        await using var command = await StartCommandAsync();

        Assert.Equal(("store-2", null), (StoreAt(_proxy, "bob@example.org"), StoreAt(command, "bob@example.org")));
    }

    [Fact]
    public async Task Homes_and_stores_that_only_the_proxy_remembers_are_not_used()
    {
        _proxy.Pins.Confirm("bob@example.org", "store-2", "store-2");
        await _cluster.Consul.Agent.DeregisterServiceAsync("store-2", Stop);

        await using var command = await StartCommandAsync();

        Assert.Equal("store-2", _proxy.Router.Route("bob@example.org", "store-1").StoreId);
        Assert.Equal("store-1", command.Router.Route("bob@example.org", "store-1").StoreId);
        Assert.Equal("store-1", Assert.Single(command.Router.Stores).Id);
    }

    private static string? StoreAt(RoutingService routes, string user = Alice) => routes.Router.Route(user, null).StoreId;

    private RoutingService Create(Line line, TimeProvider time) =>
        new(_cluster.Options, new ConsulClient(_cluster.Options, line, TimeProvider.System), _cluster.Log, time, new(1), new WatchOptions());

    private async Task<RoutingService> StartCommandAsync(TimeProvider? time = null, Line? line = null)
    {
        var command = Create(line ?? _commandLine, time ?? TimeProvider.System);
        command.Borrow(_proxy);
        command.Start();
        await command.ReadyAsync(Stop).WaitAsync(TimeSpan.FromMinutes(1), Stop);
        return command;
    }

    private Task LetProxyWatchAsync(Func<bool> until) =>
        Eventually.TrueAsync(until, between: () => _proxyClock.Advance(TimeSpan.FromMilliseconds(200)));

    private async Task RestartProxyAsync(Line line, Action<RoutingService> prepare)
    {
        await _proxy.DisposeAsync();
        _proxy = Create(line, _proxyClock);
        prepare(_proxy);
        _proxy.Start();
        await LetProxyWatchAsync(() => _proxy.Router.Unreadiness is null);
    }

    private async Task LoseConsulAsync()
    {
        await _cluster.StopAgentAsync();
        await _cluster.StartAgentAgainAsync();
        await _cluster.RegisterStoresAsync();
    }

    private sealed class Line() : DelegatingHandler(new SocketsHttpHandler())
    {
        public ConcurrentQueue<string> Requests { get; } = new();

        public int Loads => Requests.Count(request => request.EndsWith("?recurse", StringComparison.Ordinal));

        public bool IsCut { get; set; }

        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            Requests.Enqueue(request.RequestUri!.PathAndQuery);
            return IsCut ? throw new HttpRequestException("The line is cut.") : base.SendAsync(request, cancellationToken);
        }
    }
}
