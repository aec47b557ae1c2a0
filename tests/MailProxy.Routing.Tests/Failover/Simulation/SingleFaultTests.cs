using MailProxy.Routing.Catalog;
using MailProxy.Routing.Failover.Places;
using Xunit;

namespace MailProxy.Routing.Tests.Failover.Simulation;

/// <summary>Each rule of docs/rules-failover.md, on a simulated cluster with three proxies.</summary>
public sealed class SingleFaultTests
{
    private const double Long = 1000;

    private Night _night = null!;
    private NightFaults _faults = null!;

    private SimulatedServer First => _night.Servers[0];

    private string? Call => _night.Proxies[0].Places.Stopped.FirstOrDefault()?.Why;

    [Theory]
    [InlineData("Killed", false, null, 0, 6)]
    [InlineData("Killed", false, 8, 8, 14)]
    [InlineData("Killed", true, null, 15, 22)]
    [InlineData("Frozen", false, null, 15, 24)]
    [InlineData("Frozen", true, null, 15, 24)]
    [InlineData("Frozen", false, 0, 2, 12)]
    [InlineData("PoweredOff", false, null, 15, 22)]
    [InlineData("MountHangs", false, null, 35, 75)]
    [InlineData("MountHangs", true, null, 35, 75)]
    public void A_dead_or_stuck_server_is_fenced_and_replaced_after_its_delay(string fault, bool hasStandby, int? delay, int least, int most)
    {
        Begin(hasStandby, delay: delay);
        _faults.Hit(First, Enum.Parse<ServerFault>(fault), Long);
        Assert.InRange(SecondsUntil(() => !_night.HasUsers(First)), least, most);
        Assert.Equal(1, _night.Promises.Fences);
    }

    [Theory]
    [InlineData("Slow", Long, true)]
    [InlineData("Full", Long, true)]
    [InlineData("Full", Long, false)]
    [InlineData("Frozen", 12, true)]
    [InlineData("Frozen", 12, false)]
    [InlineData("Killed", 10, true)]
    public void Slowness_a_limit_a_stall_and_a_restart_move_nobody_to_a_standby(string fault, double seconds, bool isBusy)
    {
        Begin(hasStandby: true, isBusy: isBusy);
        _faults.Hit(First, Enum.Parse<ServerFault>(fault), seconds);
        AssertNobodyMoves();
    }

    [Theory, InlineData("Frozen"), InlineData("PoweredOff"), InlineData("MountHangs")]
    public void On_shared_storage_without_a_fence_an_operator_decides(string fault)
    {
        Begin(hasFence: false);
        _faults.Hit(First, Enum.Parse<ServerFault>(fault), Long);
        _night.Run(100);
        Assert.True(_night.HasUsers(First), _night.Story);
        Assert.EndsWith("Or switch the server off, and then give its users to other servers: mailproxy servers drain mail mail-1", Call, StringComparison.Ordinal);

        First.Suffer(ServerFault.PoweredOff);
        _night.Order(First.Name, server => server with { IsDrained = true });
        Assert.InRange(SecondsUntil(() => !_night.HasUsers(First)), 0, 30);
    }

    [Theory, InlineData(true), InlineData(false)]
    public void Without_a_fence_a_standby_takes_over_and_so_does_a_site_that_accepts_the_risk(bool hasStandby)
    {
        Begin(hasStandby, hasFence: false, acceptsRisk: !hasStandby);
        _faults.Hit(First, ServerFault.Frozen, Long);
        Assert.InRange(SecondsUntil(() => !_night.HasUsers(First)), 15, 25);
    }

    [Theory]
    [InlineData("FailsService", StoreService.Lmtp, false)]
    [InlineData("FailsService", StoreService.Lmtp, true)]
    [InlineData("FailsService", StoreService.Imap, false)]
    [InlineData("ClosesService", StoreService.Lmtp, false)]
    [InlineData("ClosesService", StoreService.Imap, true)]
    public void The_users_of_an_impaired_server_leave_in_order_and_it_is_not_fenced(string fault, StoreService service, bool hasStandby)
    {
        Begin(hasStandby);
        _faults.Hit(First, Enum.Parse<ServerFault>(fault), Long, service);
        Assert.InRange(SecondsUntil(() => !_night.HasUsers(First)), 15, 90);
        _night.Run(60);
        Assert.Equal((0, false), (_night.Promises.Fences, _night.HasUsers(First)));
    }

    [Theory, InlineData(false), InlineData(true)]
    public void Logins_that_all_hang_move_the_users_without_a_fence(bool hasStandby)
    {
        Begin(hasStandby);
        First.FailsByHanging = true;
        _faults.Hit(First, ServerFault.FailsService, Long, StoreService.Imap);
        Assert.InRange(SecondsUntil(() => !_night.HasUsers(First)), 50, 150);
        Assert.Equal(0, _night.Promises.Fences);
    }

    [Fact]
    public void A_trial_that_the_failing_server_passes_too_is_no_proof_for_the_standby()
    {
        Begin(hasStandby: true);
        foreach (var server in _night.Servers)
        {
            server.PassesTrials = true;
            _faults.Hit(server, ServerFault.FailsService, Long, StoreService.Lmtp);
        }

        AssertNobodyMoves();
        Assert.Contains("lmtp is not known to work at another server", Call, StringComparison.Ordinal);
    }

    [Fact]
    public void A_server_that_has_failed_its_users_becomes_the_standby_without_a_pause()
    {
        Begin(hasStandby: true);
        _faults.Hit(First, ServerFault.FailsService, 60, StoreService.Lmtp);
        SecondsUntil(() => !_night.HasUsers(First));
        Assert.InRange(SecondsUntil(() => _night.EntryOf(First).State == ServerState.Up), 0, 20);
    }

    [Fact]
    public void An_impaired_server_gets_its_users_back_if_a_proxy_does_not_confirm_their_leaving()
    {
        Begin();
        _faults.CutFromConsul(_night.Proxies[2], Long);
        _faults.Hit(First, ServerFault.ClosesService, Long, StoreService.Lmtp);
        SecondsUntil(() => _night.EntryOf(First).State == ServerState.Leaving);
        Assert.InRange(SecondsUntil(() => _night.EntryOf(First).State == ServerState.Up), 20, 26);
        _night.Run(120);
        Assert.Equal((1, 0), (_night.Promises.Failovers.Count, _night.Promises.Fences));
        Assert.Contains("moved too recently", Call, StringComparison.Ordinal);
    }

    [Theory, InlineData("FailsService"), InlineData("ClosesService")]
    public void A_fault_of_pop3_alone_moves_nobody(string fault)
    {
        Begin();
        _faults.Hit(First, Enum.Parse<ServerFault>(fault), Long, StoreService.Pop3);
        AssertNobodyMoves();
    }

    [Theory]
    [InlineData("Frozen", false)]
    [InlineData("Frozen", true)]
    [InlineData("MountHangs", false)]
    [InlineData("MountHangs", true)]
    [InlineData("FailsService", false)]
    [InlineData("FailsService", true)]
    [InlineData("ClosesService", false)]
    [InlineData("ClosesService", true)]
    public void A_fault_that_all_servers_have_moves_nobody(string fault, bool hasStandby)
    {
        Begin(hasStandby);
        _night.Servers.ForEach(server => _faults.Hit(server, Enum.Parse<ServerFault>(fault), 100, StoreService.Lmtp));
        AssertNobodyMoves();
    }

    [Fact]
    public void A_standby_that_dies_during_the_delay_gets_no_users()
    {
        Begin(hasStandby: true);
        _faults.Hit(First, ServerFault.PoweredOff, Long);
        _night.Run(10);
        _faults.Hit(_night.Servers[1], ServerFault.PoweredOff, Long);
        AssertNobodyMoves();
    }

    [Fact]
    public void Starved_or_paused_proxies_blame_no_server()
    {
        Begin();
        _night.Proxies.ForEach(proxy => _faults.Starve(proxy, 60));
        _faults.Hit(First, ServerFault.Slow, 100);
        _night.Run(60);
        _night.Proxies.ForEach(proxy => _faults.Pause(proxy, 18));
        AssertNobodyMoves();
    }

    [Fact]
    public void A_server_that_one_proxy_still_uses_is_not_fenced_and_an_operator_is_called()
    {
        Begin();
        _night.Proxies[..2].ForEach(proxy => _faults.Cut(proxy, First, Long));
        AssertNobodyMoves();
        Assert.Contains("most proxies cannot reach it, but it answers others", Call, StringComparison.Ordinal);
    }

    [Fact]
    public void A_critical_check_of_the_mount_brings_the_fence_if_commands_hang()
    {
        Begin();
        _faults.Hit(First, ServerFault.MountHangs, Long, hasCheck: true);
        Assert.InRange(SecondsUntil(() => !_night.HasUsers(First)), 0, 60);
    }

    [Fact]
    public void A_server_that_fails_again_soon_after_its_return_waits_longer_each_time()
    {
        Begin();
        var waits = new List<double>();
        for (var round = 0; round < 3; round++)
        {
            _faults.Hit(First, ServerFault.Killed, 8);
            SecondsUntil(() => !_night.HasUsers(First));
            waits.Add(SecondsUntil(() => _night.HasUsers(First)));
            _night.Run(10);
        }

        Assert.InRange(waits[0], 0, 20);
        Assert.InRange(waits[1], 55, 70);
        Assert.InRange(waits[2], 115, 130);
    }

    private void Begin(bool hasStandby = false, bool hasFence = true, bool isBusy = true, bool acceptsRisk = false, int? delay = null)
    {
        _night = new(seed: 1)
        {
            HasStandby = hasStandby,
            HasFence = hasFence,
            HasCatchUp = false,
            FailsOverWithoutFence = acceptsRisk,
            FailoverDelay = delay is { } seconds ? TimeSpan.FromSeconds(seconds) : null,
            ProxyCount = 3,
            ServerCount = 3,
            IsBusy = isBusy,
        };
        _night.Begin();
        _faults = new(_night);
    }

    private double SecondsUntil(Func<bool> isTrue)
    {
        var began = _night.Loop.Now;
        _night.Loop.RunFor(150, () => isTrue() || _night.Promises.Broken is not null);
        Assert.True(isTrue() && _night.Promises.Broken is null, _night.Story);
        return _night.Loop.SecondsSince(began);
    }

    private void AssertNobodyMoves()
    {
        _night.Run(150);
        Assert.True(_night.Promises is { Broken: null, Failovers: [], Fences: 0 }, _night.Story);
    }
}
