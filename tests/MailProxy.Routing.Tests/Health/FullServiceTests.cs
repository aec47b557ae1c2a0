using System.Collections.Frozen;
using MailProxy.Routing.Catalog;
using MailProxy.Routing.Health;
using MailProxy.Testing;
using Microsoft.Extensions.Time.Testing;
using Xunit;
using static MailProxy.Routing.Tests.Health.SimulatedServer;

namespace MailProxy.Routing.Tests.Health;

/// <summary>How one proxy tells a full server from a frozen, a killed and a broken one.</summary>
public sealed class FullServiceTests : IDisposable
{
    private static readonly StoreService[] Services =
        [StoreService.Imap, StoreService.Pop3, StoreService.Lmtp, StoreService.Sieve, StoreService.Submission];

    private readonly FakeTimeProvider _time = new();
    private readonly SimulatedServer _server = new();
    private readonly StoreHealthMonitor _monitor;
    private readonly StoreNode _store;

    public FullServiceTests()
    {
        _monitor = new(new() { Failures = 1, SilentUsers = 2, LoginsAtOnce = 1 }, new RecordingLogger(), _time, new Random(1)) { Sessions = _server };
        _monitor.ProbeWith(_server);
        var ports = Services.ToFrozenDictionary(service => service, service => 100 + (int)service);
        var health = new StoreHealth();
        _store = new StoreNode("shared", Address, ports, StoreTlsMode.None, null, StoreState.Online)
            .With(health, [new(Address, ports, health, server: "mail-1"), new("10.0.0.2", ports, health, server: "mail-2")]);
    }

    public static TheoryData<StoreService> All => [.. Services];

    private StoreCandidate First => _store.Candidates[0];

    private EndpointHealth Imap => First.For(StoreService.Imap)!;

    [Theory, MemberData(nameof(All))]
    public async Task A_service_that_does_not_greet_is_full_from_ten_connections_of_all_proxies(StoreService service)
    {
        var endpoint = Fail(service, Port.Drops);
        endpoint.Load.Others = new(Sessions: 0, Busy: 9, 9, 0);
        Assert.Equal(new ServiceFault(service, Greets: false), (await JudgeAsync()).Fault);

        endpoint.Load.Greeted(_time.GetTimestamp());
        Assert.Null((await JudgeAsync()).Fault);
        Assert.Equal(new FullService(service, Greets: false, 10), endpoint.Load.Full);
    }

    [Fact]
    public async Task A_living_server_that_greets_when_it_gets_more_time_is_not_faulty()
    {
        var late = new ServerProblem(StoreService.Imap, "no greeting within 1.5 s", IsAlive: true);
        Assert.Null((await _monitor.Servers.JudgeAsync(_store, First, late, CancellationToken.None)).Fault);
    }

    [Fact]
    public async Task A_proxy_that_cannot_try_a_service_neither_blames_it_nor_agrees_with_others()
    {
        Fail(StoreService.Pop3, Port.Untried);

        Assert.Null((await JudgeAsync()).Fault);
        Assert.False(await _monitor.Servers.AgreesAsync(_store, First, new(StoreService.Pop3, Greets: false), CancellationToken.None));
    }

    [Fact]
    public async Task A_closed_port_is_a_fault_under_any_load()
    {
        Open(Fail(StoreService.Imap, Port.Drops), 100);
        Open(Fail(StoreService.Pop3, Port.Refuses), 100);
        Assert.Equal(StoreService.Pop3, (await JudgeAsync()).Fault?.Service);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_service_stays_full_only_if_it_lets_somebody_in_as_sessions_end(bool letsIn)
    {
        Open(Fail(StoreService.Imap, Port.Drops), 100);
        Assert.True((await JudgeAsync()).IsFull);
        Imap.Load.SessionEnded();
        Imap.Load.SessionEnded();
        Assert.Null((await JudgeAsync()).Fault);

        Imap.Load.Others = new(0, 0, Greetings: letsIn ? 1 : 0, 0);
        _time.Advance(TimeSpan.FromSeconds(5));
        var verdict = await JudgeAsync();
        Assert.Equal((letsIn, letsIn), (verdict.IsFull, verdict.Fault is null));
    }

    [Theory]
    [InlineData(9, 10, false)]
    [InlineData(10, 10, true)]
    [InlineData(49, 0, false)]
    [InlineData(50, 0, true)]
    public async Task Many_sessions_explain_logins_that_fail_after_the_greeting(int sessions, int secondsWaited, bool isFull)
    {
        Open(Imap, sessions);
        var verdict = await KeepFailingAsync(secondsWaited, Imap);
        Assert.Equal((isFull, isFull), (verdict.IsFull, verdict.Fault is null));
    }

    [Fact]
    public async Task Only_logins_that_fail_after_sessions_have_ended_show_that_the_server_is_broken()
    {
        Open(Imap, 100);
        Assert.True((await KeepFailingAsync(0, Imap)).IsFull);
        Imap.Load.SessionEnded();
        Imap.Load.SessionEnded();
        Assert.Null((await JudgeAsync()).Fault);
        _time.Advance(TimeSpan.FromSeconds(30));
        Assert.Null((await JudgeAsync()).Fault);

        Assert.Equal(new ServiceFault(StoreService.Imap, Greets: true), (await KeepFailingAsync(0, Imap)).Fault);
    }

    // Dovecot's stats process serves 1,000 others, of whatever service: https://github.com/chatmail/relay/issues/228
    [Fact]
    public async Task Sessions_that_use_up_a_common_limit_explain_the_failures_of_other_services()
    {
        var lmtp = First.For(StoreService.Lmtp)!;
        Open(Imap, 1_000);
        Assert.Null((await KeepFailingAsync(10, Imap, lmtp)).Fault);

        Imap.Work.Served(_time.GetTimestamp());
        Assert.Null((await JudgeAsync()).Fault);
        Assert.Equal(StoreService.Lmtp, (await KeepFailingAsync(10, lmtp)).Fault?.Service);
    }

    [Theory]
    [InlineData(true, false, false, true, 0)]
    [InlineData(false, true, false, true, 0)]
    [InlineData(false, false, true, true, 1)]
    [InlineData(false, false, false, false, 1)]
    public async Task Only_an_answer_shows_that_a_silent_server_is_alive(bool lmtpGreets, bool answers, bool closes, bool isAlive, int ended)
    {
        Array.ForEach(Services, service => _server.Ports[service] = Port.Hangs);
        _server.Ports[StoreService.Lmtp] = lmtpGreets ? Port.Greets : Port.Hangs;
        (_server.AnswersSessions, _server.ClosesSessions) = (answers, closes);
        Open(Imap, 1_000);

        var probing = _monitor.Servers.ProbeAsync(_store, First, CancellationToken.None);
        await Eventually.TrueAsync(() => probing.IsCompleted, between: () => _time.Advance(TimeSpan.FromMilliseconds(50)));
        Assert.Equal((isAlive, ended), ((await probing)!.IsAlive, _server.EndedSessions));
    }

    [Theory]
    [InlineData(StoreService.Lmtp, true)]
    [InlineData(StoreService.Imap, false)]
    public async Task A_burst_of_mail_explains_ten_seconds_of_silence(StoreService queued, bool isExplained)
    {
        Array.ForEach(Services, service => _server.Ports[service] = Port.Drops);
        var queue = _monitor.Queues.Of(First.For(queued)!);
        for (var waiter = 0; waiter < 100; waiter++)
        {
            _ = queue.WaitAsync(TimeSpan.FromMinutes(1), () => false, CancellationToken.None);
        }

        Assert.Equal(isExplained, (await _monitor.Servers.ProbeAsync(_store, First, CancellationToken.None))!.IsAlive);
        _time.Advance(TimeSpan.FromSeconds(10));
        Assert.False((await _monitor.Servers.ProbeAsync(_store, First, CancellationToken.None))!.IsAlive);
    }

    [Fact]
    public async Task A_killed_server_is_found_without_any_wait()
    {
        Array.ForEach(Services, service => _server.Ports[service] = Port.Refuses);
        Open(Imap, 1_000);
        _server.HasLostSessions = true;
        Assert.True((await _monitor.Servers.ProbeAsync(_store, First, CancellationToken.None))!.IsDefinite);
        Assert.False(await _monitor.Servers.LivesAsync(_store, First, StoreService.Imap, CancellationToken.None));
    }

    [Theory]
    [InlineData(9, false, false)]
    [InlineData(10, false, true)]
    [InlineData(10, true, false)]
    public async Task An_operator_learns_of_a_full_service_in_any_store(int sessions, bool isClosed, bool isFull)
    {
        Open(Fail(StoreService.Imap, isClosed ? Port.Refuses : Port.Drops), sessions);
        Assert.Equal(isFull, await _monitor.Fullness.RunAsync(_store, First, StoreService.Imap, CancellationToken.None) is not null);
    }

    [Fact]
    public async Task A_proxy_without_local_ports_calls_no_service_full()
    {
        Open(Fail(StoreService.Imap, Port.Untried), 10);
        Assert.Null(await _monitor.Fullness.RunAsync(_store, First, StoreService.Imap, CancellationToken.None));
    }

    public void Dispose() => _monitor.Dispose();

    private EndpointHealth Fail(StoreService service, Port how)
    {
        _server.Ports[service] = how;
        _monitor.Failed(_store, service, First.For(service)!, "no greeting");
        return First.For(service)!;
    }

    private Task<ServiceVerdict> JudgeAsync() => _monitor.Servers.JudgeAsync(_store, First, null, CancellationToken.None);

    private async Task<ServiceVerdict> KeepFailingAsync(int secondsWaited, params EndpointHealth[] endpoints)
    {
        for (var user = 0; user < 5; user++)
        {
            _time.Advance(TimeSpan.FromSeconds(11));
            var began = _time.GetTimestamp() - (secondsWaited * _time.TimestampFrequency);
            Array.ForEach(endpoints, endpoint => _monitor.NotServed(endpoint, $"user{user}", "unavailable", began));
        }

        return await JudgeAsync();
    }
}
