using MailProxy.Routing.Consul.Client;
using MailProxy.Routing.Consul.Watch;
using MailProxy.Routing.Rules;
using MailProxy.Routing.Tests.Membership;
using MailProxy.Testing;
using Xunit;

namespace MailProxy.Routing.Tests.Feed;

/// <summary>A proxy never routes by a part of what Consul has.</summary>
public sealed class FailedLoadTests : IAsyncLifetime
{
    private const string Alice = "alice@example.org";
    private const string Pin = $"mailproxy/users/{Alice}";
    private const string Pins = "/kv/mailproxy/users/";

    private static readonly WatchOptions Quick = new()
    {
        Wait = TimeSpan.FromMilliseconds(200),
        MinInterval = TimeSpan.FromMilliseconds(10),
        FirstBackoff = TimeSpan.FromMilliseconds(10),
        MaxBackoff = TimeSpan.FromMilliseconds(50),
    };

    private readonly TempDirectory _folder = new();
    private readonly Line _line = new();
    private RunningCluster _cluster = null!;

    public async ValueTask InitializeAsync()
    {
        _cluster = await RunningCluster.StartAsync();
        await _cluster.PutAsync("mailproxy/domains/example.org", "store-1");
    }

    public async ValueTask DisposeAsync()
    {
        await _cluster.DisposeAsync();
        _line.Dispose();
        _folder.Dispose();
    }

    [Theory]
    [InlineData(Pins)]
    [InlineData("/kv/mailproxy/domains/")]
    [InlineData("/kv/mailproxy/stores/")]
    [InlineData("/kv/mailproxy/locks/")]
    [InlineData("/kv/mailproxy/slots")]
    [InlineData("/health/service/mail-store")]
    public async Task A_proxy_routes_nobody_until_the_part_has_loaded(string path)
    {
        await using var proxy = await StartReadyAsync();
        _line.Fail(path, new InsufficientMemoryException());
        await Eventually.TrueAsync(() => proxy.IsSuspended);
        Assert.Equal((RouteOutcome.NotLoaded, null), (proxy.Router.Route(Alice, null).Outcome, proxy.Router.Route(Alice, null).StoreId));
        Assert.Contains("this proxy has run out of memory", proxy.Router.Unreadiness, StringComparison.Ordinal);
        Assert.Equal(RoutingProblemCode.OutOfMemory, Assert.Single(proxy.CodedProblems).Code);

        _line.Repair();
        await Eventually.TrueAsync(() => proxy.Router.Unreadiness is null && proxy.Problems.Count == 0);
        Assert.Equal("store-1", proxy.Router.Route(Alice, null).StoreId);
    }

    [Theory]
    [InlineData("memory inside", RoutingProblemCode.OutOfMemory, true)]
    [InlineData("bug", RoutingProblemCode.NotLoaded, true)]
    [InlineData("too large", RoutingProblemCode.Other, true)]
    [InlineData("cut", RoutingProblemCode.ConsulSilent, false)]
    public async Task Only_an_outage_of_consul_leaves_the_old_routes_in_use(string failure, RoutingProblemCode code, bool isSuspended)
    {
        await using var proxy = await StartReadyAsync();
        _line.Fail(Pins, failure switch
        {
            "memory inside" => new IOException("The decryption failed.", new InsufficientMemoryException()),
            "bug" => new InvalidOperationException(),
            "too large" => new HttpRequestException(HttpRequestError.ConfigurationLimitExceeded),
            _ => new HttpRequestException("The line is cut."),
        });
        await Eventually.TrueAsync(() => proxy.CodedProblems.Count > 0);
        Assert.Equal(code, Assert.Single(proxy.CodedProblems).Code);
        await Eventually.TrueAsync(() => proxy.IsSuspended == isSuspended);
        Assert.Equal(isSuspended ? RouteOutcome.NotLoaded : RouteOutcome.Routed, proxy.Router.Route(Alice, null).Outcome);
    }

    [Fact]
    public async Task A_change_that_has_failed_half_way_is_applied_by_the_next_try()
    {
        await _cluster.PutAsync(Pin, "store-2");
        await using var proxy = await StartReadyAsync();
        var failures = 1;
        proxy.Pins.BeforeRemoval(_ =>
        {
            if (failures-- > 0)
            {
                throw new InsufficientMemoryException();
            }
        });
        await _cluster.Consul.Kv.DeleteAsync(Pin, CancellationToken.None);
        await Eventually.TrueAsync(() => proxy.Router.Route(Alice, null).StoreId == "store-1");
        Assert.Equal(-1, failures);
    }

    [Fact]
    public async Task Saved_routes_do_not_stand_in_for_those_that_do_not_load()
    {
        await (await StartReadyAsync()).DisposeAsync();
        Assert.True(File.Exists(_folder.File("routing.json")));
        await _cluster.PutAsync(Pin, "store-2");

        using var line = new Line();
        line.Fail(Pins, new InsufficientMemoryException());
        await using var proxy = Start(line);
        await Eventually.TrueAsync(() => proxy.IsSuspended);
        Assert.NotNull(proxy.Router.Unreadiness);
        Assert.Equal(RouteOutcome.NotLoaded, proxy.Router.Route(Alice, null).Outcome);

        line.Repair();
        await Eventually.TrueAsync(() => proxy.Router.Route(Alice, null).StoreId == "store-2");
    }

    [Fact]
    public async Task Sessions_go_on_unless_their_user_moves_and_no_move_is_confirmed()
    {
        await using var proxy = await StartReadyAsync();
        var session = proxy.Router.Route(Alice, null);
        _line.Fail("/kv/mailproxy/domains/", new InsufficientMemoryException());
        await Eventually.TrueAsync(() => proxy.IsSuspended);
        Assert.False(RouteDrift.HasMoved(proxy.Router.Route(Alice, null), session));

        await _cluster.PutAsync("mailproxy/moves/m1", "{}");
        await _cluster.PutAsync(Pin, """{"store":"store-1","state":"held","moving":"store-2","move":"m1"}""");
        await Eventually.TrueAsync(() => RouteDrift.HasMoved(proxy.Router.Route(Alice, null), session));
        var failures = _line.Failures;
        await Eventually.TrueAsync(() => _line.Failures > failures + 5);
        Assert.False(await IsConfirmedAsync());

        _line.Repair();
        await Eventually.TrueAsync(IsConfirmedAsync);
    }

    [Theory]
    [InlineData("\"pins\":", "\"other\":", "the pins are missing")]
    [InlineData("\"example.org\":\"store-1\"", "\"example.org\":null", "example.org is damaged")]
    [InlineData("\"example.org\":\"store-1\"", "\"example.org\":\"\"", "example.org is damaged")]
    public async Task A_saved_file_that_lacks_a_part_is_not_used(string good, string damaged, string reason)
    {
        await (await StartReadyAsync()).DisposeAsync();
        var (file, stop) = (_folder.File("routing.json"), TestContext.Current.CancellationToken);
        await File.WriteAllTextAsync(file, (await File.ReadAllTextAsync(file, stop)).Replace(good, damaged, StringComparison.Ordinal), stop);

        using var line = new Line();
        line.Fail("/", new HttpRequestException("The line is cut."));
        await using var proxy = Start(line);
        await _cluster.Log.WaitForWarningAsync(reason);
        Assert.Equal(RouteOutcome.NotLoaded, proxy.Router.Route(Alice, null).Outcome);
    }

    private async Task<bool> IsConfirmedAsync() =>
        (await _cluster.Consul.Kv.GetAsync("mailproxy/moves/m1/acks/proxy-1", default, CancellationToken.None)).Found;

    private async Task<RoutingService> StartReadyAsync()
    {
        var proxy = Start(_line);
        await Eventually.TrueAsync(() =>
        {
            // The file is written once Consul has confirmed each part.
            proxy.SaveLocks();
            return File.Exists(_folder.File("routing.json"));
        });
        return proxy;
    }

    private RoutingService Start(Line line)
    {
        var consul = new ConsulClient(_cluster.Options, line, TimeProvider.System);
        var proxy = new RoutingService(_cluster.Options, consul, _cluster.Log, TimeProvider.System, new(1), Quick);
        proxy.TakePart(new MoveParticipation("proxy-1", "1"), new ScriptedPresence());
        proxy.KeepLastGood(new() { File = _folder.File("routing.json"), After = TimeSpan.Zero });
        proxy.Start();
        return proxy;
    }

    private sealed class Line() : DelegatingHandler(new SocketsHttpHandler())
    {
        private volatile Tuple<string, Exception>? _fault;
        private int _failures;

        public int Failures => Volatile.Read(ref _failures);

        public void Fail(string path, Exception failure) => _fault = new(path, failure);

        public void Repair() => _fault = null;

        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            if (_fault is var (path, failure) && request.RequestUri!.AbsolutePath.Contains(path, StringComparison.Ordinal))
            {
                Interlocked.Increment(ref _failures);
                throw failure;
            }

            return base.SendAsync(request, cancellationToken);
        }
    }
}
