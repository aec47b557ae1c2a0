using System.Text;
using MailProxy.Dev.Agent;
using MailProxy.Routing.Consul;
using MailProxy.Routing.Consul.Client;
using MailProxy.Routing.Consul.Registration;
using MailProxy.Store.Engine;
using MailProxy.Store.Engine.Database;
using MailProxy.Store.Mime;
using Microsoft.Extensions.Time.Testing;

namespace MailProxy.Operations.Tests;

/// <summary>Tests the problems that reach a proxy through Consul, with a real engine, registration and routing.</summary>
public sealed class ConsulProblemsTests : IAsyncLifetime
{
    private readonly TempDirectory _folder = new();
    private readonly HeldPort _port = new();
    private EmbeddedConsulAgent? _agent;
    private ConsulOptions _consul = null!;
    private WatchedProxy _proxy = null!;

    private static CancellationToken None => CancellationToken.None;

    public async ValueTask InitializeAsync()
    {
        _agent = await EmbeddedConsulAgent.StartAsync(new() { Port = HeldPort.Take() }, NullLogger.Instance, new FakeTimeProvider(), None);
        _consul = new() { Address = _agent.Address };
        _proxy = new(new RoutingService(_consul, NullLoggerFactory.Instance, TimeProvider.System));
    }

    public async ValueTask DisposeAsync()
    {
        await _proxy.DisposeAsync();
        if (_agent is not null)
        {
            await _agent.DisposeAsync();
        }

        _port.Dispose();
        _folder.Dispose();
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_store_whose_database_has_failed_is_critical_before_any_delivery(bool isFolderGone)
    {
        await using var engine = await OpenAsync(minFree: 0);
        await Assert.ThrowsAsync<StoreFaultException>(
            () => engine.Parts.Committer.SubmitAsync<int>(_ => throw new DatabaseException("broken", null, DatabaseFault.Broken), None));
        if (isFolderGone)
        {
            System.IO.Directory.Move(_folder.File("data"), _folder.File("gone"));
        }

        await using var registration = await RegisterAsync(() => [engine.Examine()!]);
        var problem = await OnlyProblemAsync();

        Assert.Equal((Severity.Critical, "store-1 takes no mail"), (problem.Severity, problem.What));
        Assert.StartsWith("The store's database failed", problem.Detail, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_store_without_room_is_full()
    {
        await using var engine = await OpenAsync(minFree: 1L << 60);
        await using var registration = await RegisterAsync(() => [engine.Examine()!]);
        Assert.Equal("store_full", (await OnlyProblemAsync()).Kind);
    }

    [Theory]
    [InlineData("stores/store-1", "offline", "store_offline")]
    [InlineData("slots", "nonsense", "routing_warns")]
    public async Task What_an_operator_has_written_is_found(string key, string value, string kind)
    {
        await using var registration = await RegisterAsync(() => []);
        await PutAsync(key, value);
        _proxy.Node.Routing.Start();
        await Eventually.TrueAsync(() => _proxy.Kinds() == kind, _proxy.Kinds);
    }

    [Theory]
    [InlineData("users/bob@example.org", "store1", "the pin of bob@example.org")]
    [InlineData("users/bob@example.org", """{"store":"store1","state":"held"}""", "the pin of bob@example.org")]
    [InlineData("domains/example.org", "store1", "the key of example.org")]
    [InlineData("slots", """{"count":2,"ranges":[{"from":0,"to":0,"store":"store-1"},{"from":1,"to":1,"store":"store1"}]}""", "the slot table")]
    public async Task A_route_to_a_store_that_is_not_listed_is_a_problem_before_any_login(string key, string value, string route)
    {
        await using var registration = await RegisterAsync(() => []);
        await PutAsync("users/alice@example.org", "store-1");
        await PutAsync(key, value);
        var problem = await OnlyProblemAsync();
        Assert.Equal("routing_warns", problem.Kind);
        Assert.StartsWith($"{route} names store1, which is not listed", problem.Detail, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_routes_of_a_stopped_store_are_one_problem_until_it_registers()
    {
        await PutAsync("users/bob@example.org", "store-1");
        await PutAsync("users/alice@example.org", "store-1");
        Assert.Equal(
            "the pin of alice@example.org names store-1, which is not listed: if that store exists, start it, and leave its routes",
            (await OnlyProblemAsync()).Detail);

        await using var registration = await RegisterAsync(() => []);
        await Eventually.TrueAsync(() => _proxy.Kinds() == "", _proxy.Kinds);
    }

    [Fact]
    public async Task A_hold_is_a_problem_after_75_seconds()
    {
        await using var registration = await RegisterAsync(() => []);
        await PutAsync("users/alice@example.org", """{"store":"store-1","state":"held"}""");
        await LoadAsync();
        Assert.Equal("", _proxy.Kinds());
        _proxy.Pass(75);
        Assert.Equal("", _proxy.Kinds());
        _proxy.Pass(1);
        Assert.Equal([new("users_held", "", "alice@example.org", _proxy.Time.Start)], _proxy.Finder.Find());
    }

    [Fact]
    public async Task A_consul_that_has_stopped_is_one_problem_without_a_probe()
    {
        await LoadAsync();
        await _agent!.DisposeAsync();
        _agent = null;
        await Eventually.TrueAsync(() => _proxy.Kinds() == "consul_down", _proxy.Kinds);
    }

    [Fact]
    public async Task A_disk_that_refuses_the_routes_is_the_problem_of_its_proxy()
    {
        await using var registration = await RegisterAsync(() => []);
        await File.WriteAllTextAsync(_folder.File("state"), "a file in the folder's place", None);
        var routing = (RoutingService)_proxy.Node.Routing;
        routing.KeepLastGood(new() { File = _folder.File("state", "routing.json") });
        await LoadAsync();
        await Eventually.TrueAsync(() => Saved() == "routes_not_saved", _proxy.Kinds);
        Assert.Equal("proxy-1", _proxy.Finder.Find()[0].Subject);

        File.Delete(_folder.File("state"));
        Assert.Equal("", Saved());

        string Saved()
        {
            routing.SaveLocks();
            return _proxy.Kinds();
        }
    }

    [Fact]
    public async Task Routes_that_do_not_fit_into_memory_are_no_fault_of_consul()
    {
        await using var registration = await RegisterAsync(() => []);
        var routing = (RoutingService)_proxy.Node.Routing;
        await PutAsync("users/bob@example.org", "store-1");
        await LoadAsync();
        routing.Pins.BeforeRemoval(_ => throw new InsufficientMemoryException());
        using var client = ConsulClients.Create(_consul, TimeProvider.System);
        await client.Kv.DeleteAsync($"{_consul.Prefix}/users/bob@example.org", None);
        await Eventually.TrueAsync(() => _proxy.Kinds() == "proxy_out_of_memory", _proxy.Kinds);

        var answer = ProblemListTests.Proxy("proxy-1", [.. _proxy.Finder.Find(), new("proxy_not_ready", "proxy-1", "routing", null)]);
        Assert.Equal("proxy-1 has too little memory", Assert.Single(ProblemListTests.StatusOf([answer]).Problems).What);
    }

    private Task<StoreEngine> OpenAsync(long minFree) => StoreEngine.OpenAsync(
        new() { Data = _folder.File("data"), MinFreeOctets = minFree }, new MimeKitMessageAnalyzer(), NullLogger.Instance,
        TimeProvider.System, None);

    private async Task<StoreRegistration> RegisterAsync(Func<IReadOnlyList<StoreWarning>> warnings)
    {
        var options = new StoreRegistrationOptions
        {
            StoreId = "store-1",
            Address = "127.0.0.1",
            Ports = new Dictionary<StoreService, int> { [StoreService.Imap] = _port.Port },
            Warnings = warnings,
        };
        var registration = new StoreRegistration(_consul, options, NullLoggerFactory.Instance, TimeProvider.System);
        registration.Start();
        await registration.RegisteredAsync(None);
        return registration;
    }

    private async Task PutAsync(string key, string value)
    {
        using var client = ConsulClients.Create(_consul, TimeProvider.System);
        await client.Kv.PutAsync($"{_consul.Prefix}/{key}", Encoding.UTF8.GetBytes(value), None);
    }

    private Task LoadAsync()
    {
        _proxy.Node.Routing.Start();
        return _proxy.Node.Routing.ReadyAsync(None);
    }

    private async Task<ClusterProblem> OnlyProblemAsync()
    {
        await LoadAsync();
        var answer = ProblemListTests.Proxy("proxy-1", [.. _proxy.Finder.Find()]);
        return Assert.Single(ProblemListTests.StatusOf([answer]).Problems);
    }
}
