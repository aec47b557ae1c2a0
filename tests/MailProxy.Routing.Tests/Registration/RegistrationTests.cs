using MailProxy.Dev.Agent;
using MailProxy.Routing.Catalog;
using MailProxy.Routing.Consul;
using MailProxy.Routing.Consul.Client;
using MailProxy.Routing.Consul.Client.Model;
using MailProxy.Routing.Consul.Registration;
using MailProxy.Routing.Tests.Watch;
using MailProxy.Runtime;
using Microsoft.Extensions.Time.Testing;
using Xunit;

namespace MailProxy.Routing.Tests.Registration;

public sealed class RegistrationTests : IDisposable
{
    private static readonly StoreRegistrationOptions Store = new()
    {
        StoreId = "store-1",
        Address = "127.0.0.1",
        Ports = new Dictionary<StoreService, int> { [StoreService.Imap] = 10143, [StoreService.Lmtp] = 10024 },
        Tls = StoreTlsMode.Implicit,
        Login = "external",
        Ttl = TimeSpan.FromSeconds(9),
    };

    private readonly FakeTimeProvider _agentTime = new();
    private readonly PauseWatchingTime _ownTime = new();
    private readonly RecordingLogger _log = new();

    private static CancellationToken None => CancellationToken.None;

    public void Dispose() => _log.Dispose();

    [Fact]
    public async Task A_store_is_passing_while_its_process_lives_and_critical_soon_after()
    {
        await using var agent = await StartAsync();
        using var reader = Client(agent);
        var registration = new StoreRegistration(Client(agent), "mail-store", Store, new ScriptedProbe(), _log, _ownTime, new Random(1));
        registration.Start();
        await registration.RegisteredAsync(None);
        var health = (await HealthAsync(reader))!;
        Assert.Equal("passing", Status(health));
        Assert.Equal([("imap", "10143"), ("lmtp", "10024"), ("login", "external"), ("tls", "implicit")],
            health.Service.Meta!.OrderBy(m => m.Key, StringComparer.Ordinal).Select(m => (m.Key, m.Value)));

        // While the store is alive, it reports to Consul three times per TTL.
        for (var i = 0; i < 6; i++)
        {
            _agentTime.Advance(TimeSpan.FromSeconds(3));
            Assert.Equal(TimeSpan.FromSeconds(3), await _ownTime.PassPauseAsync());
        }

        // Wait until the store's reporting loop pauses, which shows that Consul has answered the report. Do not end the pause, or the loop would send another
        // report.
        await _ownTime.SeePauseAsync();
        Assert.Equal("passing", Status((await HealthAsync(reader))!));

        // Simulate a hung store: Consul's clock advances, but the store's clock does not.
        _agentTime.Advance(TimeSpan.FromSeconds(10));
        Assert.Equal("critical", Status((await HealthAsync(reader))!));

        await registration.DisposeAsync();
        Assert.Null(await HealthAsync(reader));
    }

    [Fact]
    public async Task A_store_with_a_problem_has_a_warning_until_it_is_solved()
    {
        await using var agent = await StartAsync();
        using var reader = Client(agent);
        StoreWarning[] warnings = [];
        await using var registration = new StoreRegistration(
            Client(agent), "mail-store", Store with { Warnings = () => warnings }, new ScriptedProbe(), _log, _ownTime, new Random(1));
        registration.Start();
        await registration.RegisteredAsync(None);
        await _ownTime.SeePauseAsync();
        foreach (var (next, status) in new[] { ("The disk is full.", "warning"), (null, "passing") })
        {
            warnings = next is null ? [] : [new(StoreWarningCode.DiskFull, next)];
            _ownTime.Advance(TimeSpan.FromSeconds(3));
            await _ownTime.SeePauseAsync();
            var health = (await HealthAsync(reader))!;
            Assert.Equal(status, Status(health));
            Assert.Equal(next is null ? "" : $"{next} [codes: disk_full]", health.Checks.Single(check => check.ServiceId == "store-1").Output);
        }
    }

    [Fact]
    public async Task A_store_registers_again_if_the_agent_has_lost_it()
    {
        await using var agent = await StartAsync();
        using var reader = Client(agent);
        await using var registration = new StoreRegistration(Client(agent), "mail-store", Store, new ScriptedProbe(), _log, _ownTime, new Random(1));
        registration.Start();
        await registration.RegisteredAsync(None);

        await reader.Agent.DeregisterServiceAsync("store-1", None);
        await _ownTime.PassPauseAsync();
        await _log.WaitForWarningAsync("cannot be registered with Consul");
        await _ownTime.PassPauseAsync();
        await _log.WaitForInformationAsync("registered with Consul again");
        Assert.Equal("passing", Status((await HealthAsync(reader))!));
    }

    [Fact]
    public async Task A_store_whose_name_is_taken_does_not_register()
    {
        await using var agent = await StartAsync();
        using var reader = Client(agent);
        await reader.Agent.RegisterServiceAsync(RunningCluster.Store("store-1") with { Address = "127.0.0.9" }, None);
        await using (var registration =
            new StoreRegistration(Client(agent), "mail-store", Store, new ScriptedProbe("127.0.0.9:10143"), _log, _ownTime, new Random(1)))
        {
            registration.Start();
            var taken = await Assert.ThrowsAsync<StoreNameTakenException>(() => registration.RegisteredAsync(None));
            Assert.Contains("127.0.0.9:10143", taken.Message, StringComparison.Ordinal);
            await registration.NameTaken;
        }

        // The registration in Consul still belongs to the other store.
        Assert.Equal("127.0.0.9", (await HealthAsync(reader))!.Service.Address);
    }

    [Fact]
    public async Task A_crashed_store_replaces_its_old_registration()
    {
        await using var agent = await StartAsync();
        using var reader = Client(agent);
        await reader.Agent.RegisterServiceAsync(RunningCluster.Store("store-1") with { Address = "127.0.0.9" }, None);
        await using var registration = new StoreRegistration(Client(agent), "mail-store", Store, new ScriptedProbe(), _log, _ownTime, new Random(1));
        registration.Start();
        await registration.RegisteredAsync(None);
        Assert.Equal("127.0.0.1", (await HealthAsync(reader))!.Service.Address);
        Assert.False(registration.NameTaken.IsCompleted);
    }

    [Fact]
    public async Task A_proxy_is_checked_by_its_readiness_and_registered_again_if_lost()
    {
        await using var agent = await StartAsync();
        using var reader = Client(agent);
        var options = new ProxyRegistrationOptions
        {
            NodeId = "proxy-1",
            Address = "127.0.0.1",
            Port = 1143,
            Readiness = new Uri(agent.Address + "/v1/status/leader"),
            Meta = new Dictionary<string, string> { ["version"] = "0.1" },
        };
        var clock = new PauseWatchingTime(TimeSpan.FromMinutes(2));
        await using var registration = new ProxyRegistration(Client(agent), options, _log, clock, new Random(1));
        registration.Start();
        await registration.RegisteredAsync(None);
        Assert.Equal("passing", await NextStatusAsync(reader, "passing"));

        await reader.Agent.DeregisterServiceAsync("proxy-1", None);
        Assert.Equal(TimeSpan.FromMinutes(1), await clock.PassPauseAsync());
        await _log.WaitForWarningAsync("has lost service proxy-1");
        Assert.Equal("passing", await NextStatusAsync(reader, "passing"));
    }

    [Fact]
    public async Task Without_an_agent_a_store_keeps_trying_and_stops_in_time()
    {
        var consul = new ConsulClient(new ConsulOptions { Address = "c.test:1" }, new Feed.AnsweringHandler(_ => (500, "No cluster leader")), _ownTime);
        var registration = new StoreRegistration(consul, "mail-store", Store, new ScriptedProbe(), _log, _ownTime, new Random(1));
        registration.Start();
        var pauses = new List<TimeSpan>();
        for (var i = 0; i < 6; i++)
        {
            pauses.Add(await _ownTime.PassPauseAsync());
        }

        Assert.All(pauses, p => Assert.InRange(p, TimeSpan.FromMilliseconds(250), TimeSpan.FromSeconds(5)));
        Assert.Single(_log.Warnings);
        await registration.DisposeAsync();
        await _log.WaitForWarningAsync("could not be deregistered");
    }

    [Theory]
    [InlineData("", "127.0.0.1", 143)]
    [InlineData("a/../b", "127.0.0.1", 143)]
    [InlineData("s", "not a host", 143)]
    [InlineData("s", "127.0.0.1", 0)]
    [InlineData("s", "127.0.0.1", 65536)]
    public void Invalid_options_are_refused_before_registration(string id, string address, int port)
    {
        var options = Store with { StoreId = id, Address = address, Ports = new Dictionary<StoreService, int> { [StoreService.Imap] = port } };
        Assert.Throws<ArgumentException>(() => new StoreRegistration(new ConsulOptions(), options, _log, _ownTime));
    }

    private static ConsulClient Client(EmbeddedConsulAgent agent) => new(new ConsulOptions { Address = agent.Address }, null, TimeProvider.System);

    private static string Status(ServiceHealth health) => health.Checks.Single(c => c.ServiceId.Length != 0).Status;

    private static async Task<ServiceHealth?> HealthAsync(ConsulClient consul) =>
        (await consul.Health.ServiceAsync("mail-store", default, None)).Value.SingleOrDefault();

    private static async Task<string> NextStatusAsync(ConsulClient consul, string wanted)
    {
        ulong index = 0;
        for (var reads = 0; reads < 20; reads++)
        {
            var answer = await consul.Health.ServiceAsync("mail-proxy", new ConsulQuery(index, TimeSpan.FromSeconds(5)), None);
            if (answer.Value.Count == 1 && Status(answer.Value[0]) == wanted)
            {
                return wanted;
            }

            index = answer.Index;
        }

        return "never " + wanted;
    }

    private Task<EmbeddedConsulAgent> StartAsync() =>
        EmbeddedConsulAgent.StartAsync(new EmbeddedAgentOptions { Port = 0 }, new RecordingLogger(), _agentTime, None);
}
