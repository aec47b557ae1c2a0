using MailProxy.Moves.Ledger;
using MailProxy.Routing;
using MailProxy.Routing.Consul;
using MailProxy.Routing.Consul.Client;
using MailProxy.Routing.Consul.Membership;
using MailProxy.Routing.Rules;
using MailProxy.Routing.Tests;
using MailProxy.Routing.Tests.Contract;
using MailProxy.Routing.Tests.Membership;

namespace MailProxy.Moves.Tests.Plans;

/// <summary>If the token lacks a right, or a value in Consul is invalid, no route changes.</summary>
public sealed class DeniedWritesTests(ConsulTargets targets) : IClassFixture<ConsulTargets>
{
    private const string Alice = "alice@example.org";

    private readonly string _prefix = ConsulTargets.NewPrefix().TrimEnd('/');

    public static TheoryData<ConsulTarget> Targets => ConsulTargets.All;

    private static CancellationToken None => CancellationToken.None;

    [Theory, MemberData(nameof(Targets))]
    public async Task Without_the_right_to_write_pins_the_error_names_the_missing_right(ConsulTarget target)
    {
        var consul = await targets.ClientAsync(target, $$"""
            key_prefix "{{_prefix}}/" { policy = "write" }
            key_prefix "{{_prefix}}/users/" { policy = "read" }
            """);
        using var ledgers = new RouteLedgers(new RetryingConsul(consul, _prefix, TimeProvider.System));
        var refused = await Assert.ThrowsAsync<MoveException>(() => ledgers.Pins.PlanAsync([new PlannedUser(Alice, "store-1", "store-2")], None));
        Assert.Contains($$"""key_prefix "{{_prefix}}/users/" { policy = "write" }""", refused.Message, StringComparison.Ordinal);
    }

    [Theory, MemberData(nameof(Targets))]
    public async Task An_invalid_pin_stops_the_plan(ConsulTarget target)
    {
        using var ledgers = new RouteLedgers(new RetryingConsul(targets.Client(target), _prefix, TimeProvider.System));
        using var root = targets.Client(target);
        await root.Kv.PutAsync($"{_prefix}/users/{Alice}", "store-1,"u8.ToArray(), None);
        var refused = await Assert.ThrowsAsync<MoveException>(
            () => ledgers.Pins.PlanAsync([new PlannedUser("bob@example.org", "store-1", "store-2"), new PlannedUser(Alice, "store-1", "store-2")], None));
        Assert.Contains($"{Alice} has no valid pin", refused.Message, StringComparison.Ordinal);
    }

    [Theory, MemberData(nameof(Targets))]
    public async Task A_proxy_that_may_not_confirm_logs_the_missing_right(ConsulTarget target)
    {
        using var root = targets.Client(target);
        await root.Kv.PutAsync($"{_prefix}/moves/m1", "{}"u8.ToArray(), None);
        using var consul = await targets.ClientAsync(target, $$"""key_prefix "{{_prefix}}/" { policy = "read" }""");
        var log = new RecordingLogger();
        var router = new Router(_prefix, () => TimeSpan.Zero, () => [], log);
        router.Publish(
            view => view with { Pins = new Dictionary<string, Pin> { [Alice] = new("store-1", PinState.Held, "store-2", "m1") } }, RouteChange.Anybody);
        await using var confirmer = new MoveConfirmer(consul, new ConsulKeys(_prefix), "proxy-1", new ScriptedPresence(), router, TimeProvider.System, log);
        await log.WaitForWarningAsync($$"""key_prefix "{{_prefix}}/moves/m1/acks/" { policy = "write" }""");
    }

    [Theory, MemberData(nameof(Targets))]
    public async Task Proxy_keys_without_a_session_are_not_live_proxies(ConsulTarget target)
    {
        using var root = targets.Client(target);
        using var admin = new ClusterAdmin(targets.Client(target), _prefix, "mail-store");
        await root.Kv.PutAsync($"{_prefix}/proxies/proxy-of-yesterday", """{"version":"1"}"""u8.ToArray(), None);
        Assert.Empty(await admin.Proxies.ListAsync(None));

        var session = await root.Session.CreateAsync(new() { Name = "proxy-1", Behavior = "delete" }, None);
        Assert.True(await root.Kv.AcquireAsync($"{_prefix}/proxies/proxy-1", """{"version":"1"}"""u8.ToArray(), session, None));
        Assert.Equal("proxy-1", Assert.Single(await admin.Proxies.ListAsync(None)).Node);
        await root.Session.DestroyAsync(session, None);
    }
}
